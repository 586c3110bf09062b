/**
 * Inserts calls of the Go package `bridge/schedule` into a student's files: places where a goroutine can
 * stall, a guard against busy loops, and a counter for each block. Every statement stays on its line.
 */
import { basename } from 'node:path';
import { withImports, withoutComments } from './go-source.ts';
import { endsOperand, parseGo, type Statement, type Token } from './go-statements.ts';
import type { SourceMap } from '../../formats/recording/source-map.ts';
import type { SourceFile } from '../../formats/source-location.ts';

interface Instrumented extends Pick<SourceMap, 'sites' | 'blocks'> {
  readonly files: readonly SourceFile[];
}

type SiteKind = SourceMap['sites'][number]['kind'];

const alias = 'raftLabSchedule';

/**
 * @param paths the import paths of `bridge/schedule`, and of `bridge/sync` if that is to replace `sync`
 * @param countsIterations for a native program. The simulator counts them in the compiled module.
 */
export function instrument(
  files: readonly SourceFile[],
  paths: { readonly schedule: string; readonly sync: string | undefined },
  countsIterations = false,
): Instrumented {
  const map: Pick<SourceMap, 'sites' | 'blocks'> = { sites: [], blocks: [] };
  const started = new Set(files.flatMap(({ text }) => startedFunctions(text)));
  const changed = files.map(({ path, name: file = basename(path), text }) => {
    const insertions = new Insertions(file, map, countsIterations);
    const { packageEnd, functions, lists } = parseGo(text);
    for (const { name = '', followsGo, body } of functions)
      if (followsGo || started.has(name)) insertions.atStartOfGoroutine(body);
    for (const list of lists) insertions.inList(list);
    const own = withImports(insertions.applyTo(text, packageEnd, paths.schedule), (name) =>
      name === 'sync' ? paths.sync : undefined,
    );
    return { path, text: own };
  });
  return { files: changed, ...map };
}

/** Returns the names of the functions and methods that `go` statements call. */
function startedFunctions(text: string): string[] {
  return [...withoutComments(text).matchAll(/\bgo\s+(?:[\w[\]]+\.)*(\w+)\(/g)].map(([, name = '']) => name);
}

const endOf = ({ at, text }: Token): number => at + text.length;

class Insertions {
  readonly #file: string;
  readonly #countsIterations: boolean;
  readonly #map: Pick<SourceMap, 'sites' | 'blocks'>;
  /** Code for one offset is inserted in the order in which it was added. */
  readonly #list: { readonly at: number; readonly code: string }[] = [];

  constructor(file: string, map: Pick<SourceMap, 'sites' | 'blocks'>, countsIterations: boolean) {
    this.#countsIterations = countsIterations;
    this.#file = file;
    this.#map = map;
  }

  atStartOfGoroutine(body: Token): void {
    this.#insert(endOf(body), `${alias}.Point(${this.#site('go', body)});`);
  }

  inList(statements: readonly Statement[]): void {
    let block: SourceMap['blocks'][number] | undefined;
    for (const statement of statements) {
      const { start, tokens, body } = statement;
      const [first = body, last = body] = [tokens[0], tokens.at(-1)];
      if (first === undefined || last === undefined) continue;
      if (block === undefined) {
        block = { file: this.#file, line: first.line, endLine: first.line };
        this.#insert(start, `${alias}.Counters.Blocks[${this.#map.blocks.push(block) - 1}]++;`);
      }
      block.endLine = last.line;
      // The statement's body may return, so the statements after it are another block.
      if (body !== undefined) block = undefined;
      this.#guardLoop(statement, first);
      this.#addStall(statement, first, last);
      if (assignsField(statement)) this.#watchAssignment(statement, first, last);
    }
  }

  applyTo(text: string, packageEnd: number, schedulePath: string): string {
    if (this.#list.length === 0) return text;
    return [{ at: packageEnd, code: `; import ${alias} "${schedulePath}"` }, ...this.#list]
      .toSorted((a, b) => a.at - b.at)
      .reduceRight((changed, { at, code }) => changed.slice(0, at) + code + changed.slice(at), text);
  }

  #watchAssignment({ start, tokens }: Statement, first: Token, last: Token): void {
    // Other goroutines may change fields while this one waits for a channel.
    const line = tokens.some(({ text }) => text === '<-') ? '' : `${this.#file}:${first.line}`;
    this.#insert(start, `${alias}.Assigning();`);
    this.#insert(endOf(last), `;${alias}.Assigned(${JSON.stringify(line)})`);
  }

  #guardLoop({ start, tokens, body }: Statement, first: Token): void {
    if (first.text === 'goto') this.#insert(start, `${alias}.Iterate(${this.#site('loop', first)});`);
    if (first.text !== 'for' || body === undefined) return;
    if (this.#countsIterations) this.#insert(endOf(body), `${alias}.OnIteration();`);
    if (tokens.some(({ text }) => text === 'range') || (this.#countsIterations && onlyCounts(tokens))) return;
    const site = this.#site('loop', first);
    this.#insert(start, `${alias}.EnterLoop(${site});`);
    this.#insert(endOf(body), `${alias}.Iterate(${site});`);
  }

  #addStall({ start, tokens, body, cases }: Statement, first: Token, last: Token): void {
    const code = tokens.map(({ text }) => text).join(' ');
    const before = (call: string, kind: SiteKind, more = ''): void =>
      this.#insert(start, `${call}(${this.#site(kind, first)}${more});`);
    const channel = body === undefined ? channelSentOn(tokens) : undefined;
    if (first.text === 'go') return;
    if (body === undefined && /\. R?Unlock \( \)$/.test(code)) {
      // Deferred calls run in reverse order, so this one runs after the Unlock.
      if (first.text === 'defer') before(`defer ${alias}.Point`, 'unlock');
      else if (isCallOfName(code))
        this.#insert(endOf(last), `;${alias}.Point(${this.#site('unlock', first)})`);
    } else if (first.text === 'defer') return;
    else if (isCallOfName(code) && /\. R?Lock \( \)$/.test(code)) before(`${alias}.BeforeLock`, 'lock');
    else if (channel !== undefined) {
      // The expression is evaluated a second time, so it must have no effects.
      if (/^[\w.]+$/.test(channel)) before(`${alias}.BeforeSend`, 'send', `, ${channel}`);
      else before(`${alias}.Point`, 'send');
    } else if (code.includes('. Call (')) before(`${alias}.Point`, 'call');
    else if (first.text === 'select' && cases.some((clause) => channelSentOn(clause) !== undefined))
      before(`${alias}.Point`, 'send');
  }

  #site(kind: SiteKind, { line }: Token): number {
    return this.#map.sites.push({ file: this.#file, line, kind });
  }

  #insert(at: number, code: string): void {
    this.#list.push({ at, code });
  }
}

/** Whether a loop is like `for i := 0; i < n; i++`. It waits for nothing, so sleeping would only slow it down. */
function onlyCounts(tokens: readonly Token[]): boolean {
  return /;(\w+)[<>][^;&|]+;\1(?:\+\+|--)$/.test(tokens.map(({ text }) => text).join(''));
}

/** Whether the statement is only a call such as `rf.locks[i].Lock()`, and not an assignment or a return. */
function isCallOfName(code: string): boolean {
  return !/^return |=/.test(code);
}

/** Whether the statement is like `rf.term = 1`, `*log = nil`, `rf.term++` or `atomic.StoreInt32(&rf.role, 1)`. */
function assignsField({ tokens, body }: Statement): boolean {
  const code = tokens.map(({ text }) => text).join(' ');
  if (body !== undefined || /^(?:return|panic|go|defer|var|const|type) |:=/.test(code)) return false;
  return /^[^="`]*[.*][^="`]* (?:= |\+\+$|--$)|^[\w. ]+\. (?:Store|AddU?[Ii]nt)\w* \(|^copy \(/.test(code);
}

/** Returns the channel's expression if the tokens are a send statement. */
function channelSentOn(tokens: readonly Token[]): string | undefined {
  const texts = tokens.map(({ text }) => text);
  const arrow = texts.indexOf('<-');
  const channel = texts.slice(0, Math.max(0, arrow));
  const isDeclaration = channel.some((text) => /^(?:var|type|return|=|:=)$/.test(text));
  return endsOperand(channel.at(-1) ?? '') && !isDeclaration ? channel.join('') : undefined;
}
