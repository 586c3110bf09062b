/** Finds lines in a key-value service by what they do. The only names that it knows are those of the course's skeleton. */
import {
  codeAt,
  declarationsIn,
  functionAt,
  isSignificant,
  type Sources,
} from '../../../explain/marks/source-lines.ts';
import type { SourceLine } from '../../../formats/recording/recording.ts';

export interface CodeLine extends SourceLine {
  readonly text: string;
  readonly owner: ServiceFunction;
}

export interface ServiceFunction {
  readonly name: string;
  readonly declaration: string;
  /** Without the lines that only print, lock or close a block. */
  readonly lines: CodeLine[];
}

/** A longer function does more than lock or print. */
const helperLinesMax = 12;

/** Has no function of the Raft, and none that only locks or prints. So no line that it returns is in one. */
export class ServiceCode {
  readonly functions: readonly ServiceFunction[];
  readonly #lines = new Map<string, CodeLine>();

  /** @param sources the files of the service and its clerk */
  constructor(sources: Sources) {
    this.functions = declarationsIn(sources).flatMap((declared) => {
      const { name = '', lastLine = 0 } = functionAt(sources, declared) ?? {};
      const owner: ServiceFunction = { name, declaration: codeAt(sources, declared), lines: [] };
      const all = Array.from({ length: Math.max(1, lastLine - declared.line + 1) }, (_, offset): CodeLine => {
        const at = { file: declared.file, line: declared.line + offset };
        return { ...at, text: codeAt(sources, at), owner };
      });
      // A function may be written on one line.
      const body = owner.declaration.endsWith('}') ? all.slice(0, 1) : all.slice(1);
      owner.lines.push(...body.filter(({ text }) => isSignificant(text)));
      if (isHelper(owner, body)) return [];
      for (const line of body) this.#lines.set(`${line.file}:${line.line}`, line);
      return owner;
    });
  }

  /** Returns those of the lines that are in the service. */
  own(lines: readonly (SourceLine | undefined)[]): CodeLine[] {
    return lines.flatMap((at) => this.#lines.get(`${at?.file}:${at?.line}`) ?? []);
  }

  /** Like `own`, but without the lines that only print or lock. */
  significant(lines: readonly SourceLine[]): CodeLine[] {
    return this.own(lines).filter(({ text }) => isSignificant(text));
  }

  matching(pattern: RegExp): CodeLine[] {
    return this.functions.flatMap(({ lines }) => lines.filter(({ text }) => pattern.test(text)));
  }

  /** @param type of a request, such as `KVServer.Get` */
  handlerOf(type: string): ServiceFunction | undefined {
    const [receiver, method] = type.split('.');
    return this.functions.find(
      ({ name, declaration }) => name === method && declaration.includes(`${receiver})`),
    );
  }

  /** Returns the functions that a line may call, directly or not. The nearest come first. */
  calledBy(lines: readonly CodeLine[]): Set<ServiceFunction> {
    const open = new Set(lines);
    const called = new Set<ServiceFunction>();
    for (const line of open)
      for (const callee of this.functions.filter((each) => calls(line, each))) {
        called.add(callee);
        for (const inner of callee.lines) open.add(inner);
      }
    return called;
  }

  /** Returns the function, and all that it calls. */
  within(outer: ServiceFunction | undefined): Set<ServiceFunction> {
    return new Set(outer === undefined ? [] : [outer, ...this.calledBy(outer.lines)]);
  }
}

export function calls({ text }: CodeLine, { name }: ServiceFunction): boolean {
  return text.includes(`${name}(`) && new RegExp(String.raw`(?<!\w)${name}\(`).test(text);
}

export function mentions({ text }: CodeLine, field: string | undefined): boolean {
  return field !== undefined && text.split(/[^\p{L}\p{N}_]+/u).includes(field);
}

function isHelper({ declaration, lines }: ServiceFunction, body: readonly CodeLine[]): boolean {
  const has = (pattern: RegExp): boolean => body.some(({ text }) => pattern.test(text));
  const onlyLocks = has(/\.R?Lock\(\)/) !== has(/\.R?Unlock\(\)/) && !has(/<-|\.Start\(/);
  const formats = /\.\.\. ?(?:any|interface)|\) String\(\) string/.test(declaration);
  return formats || (onlyLocks && lines.length <= helperLinesMax && !has(/\[|\breturn\b/));
}

/** The fields of the course's `ApplyMsg`, which only an applier reads. */
export const readsApplyMsg = /\.(?:Command(?:Valid|Index)\b|Command\.\(|SnapshotValid\b)/;
export const waits = /(?:^|[=(]|case|return) ?<-|\.Wait\(\)|\bSleep\(/;
export const sends = /^(?:case )?[^=<]*[\w)\]] ?<-(?<!case ?<-)/;
export const encodes = /\.(?:Encode|Marshal)\w*\(/;
export const decodes = /\.(?:Decode|Unmarshal)\(/;

export function isApplier({ lines }: ServiceFunction): boolean {
  return lines.some(({ text }) => readsApplyMsg.test(text));
}
