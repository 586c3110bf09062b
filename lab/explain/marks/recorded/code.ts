/** Reads TypeScript and Python roughly, by indentation and words. That is enough to choose a mark. */
import type { SourceLine } from '../../../formats/recording/recording.ts';
import { codeAt, declarationsIn, functionAt, nameOf, type Sources } from '../source-lines.ts';

const memberName = /(?<=\.)#?[\w$]+|(?<=\[["'])\w+/g;
const ownName = /(?<=\b(?:this|self)\.#?)[\w$]+|(?<![.\w$#])[\w$]+(?=\()/g;

export class Code {
  readonly #sources: Sources;
  /** The text of each function, by its name. */
  readonly #functions = new Map<string, string>();
  readonly #names = new Map<string, string | undefined>();

  constructor(sources: Sources) {
    this.#sources = sources;
    for (const at of declarationsIn(sources))
      this.#functions.set(this.functionName(at) ?? '', this.between(at, this.functionEnd(at)));
  }

  between({ file, line }: SourceLine, lastLine: number): string {
    return Array.from({ length: lastLine - line + 1 }, (_, at) =>
      codeAt(this.#sources, { file, line: line + at }),
    ).join('\n');
  }

  /** Returns a statement without the blocks in it. */
  statement(at: SourceLine): string {
    const text = this.between(at, this.blockEnd(at));
    return text.slice(0, /(?:(?<=\)|=>|else) \{|:)$/m.exec(text)?.index);
  }

  /** Cuts off what follows a condition on its line. */
  condition(at: SourceLine): string {
    return this.statement(at).replace(at.file.endsWith('.py') ? /: .*/s : /(?<=\)) [\w{].*/s, '');
  }

  /** Whether a statement calls a method of the node, and does not use its result. */
  isOwnCall(at: SourceLine): boolean {
    return /(?:^|^(?:if|for)\b.*(?:\)|:) |^else )(?:this|self)\.#?\w+\(.*\);?$/s.test(this.statement(at));
  }

  functionName(at: SourceLine | undefined): string | undefined {
    if (at === undefined) return undefined;
    if (!this.#names.has(nameOf(at))) this.#names.set(nameOf(at), functionAt(this.#sources, at)?.name);
    return this.#names.get(nameOf(at));
  }

  /** Returns the last of the lines that are indented below a line. */
  blockEnd({ file, line }: SourceLine): number {
    const lines = this.#sources.get(file) ?? [];
    const indentation = lines[line - 1]?.search(/\S/) ?? 0;
    const after = lines.findIndex(
      (text, at) => at >= line && /^\s*[^\s)]/.test(text) && text.search(/\S/) <= indentation,
    );
    return after < 0 ? lines.length : after;
  }

  /** Returns the number of words in a function's code. */
  lengthOf(name: string): number {
    return this.#functions.get(name)?.match(/\w+/g)?.length ?? 0;
  }

  functionEnd(at: SourceLine): number {
    return functionAt(this.#sources, at)?.lastLine ?? at.line;
  }

  /** Adds the functions that a text uses, those that they use, and so on. */
  withCallees(text: string, depthMax = 4, except: ReadonlySet<string | undefined> = new Set()): string {
    const texts = new Set([text]);
    for (let depth = 0; depth < depthMax; depth++)
      for (const name of [...texts].join('\n').match(ownName) ?? [])
        if (!except.has(name)) texts.add(this.#functions.get(name) ?? '');
    return [...texts].join('\n');
  }

  /** Returns the names of the fields from which the node computes a value of `GET /status`. */
  behindStatus(...keys: readonly string[]): string[] {
    const status = this.#functions.get('status') ?? '';
    const expressions = keys.map(
      (key) => new RegExp(`\\b${key}["']?[:=] ?([^,\\n]*)`).exec(status)?.[1] ?? '',
    );
    return expressions
      .flatMap((text) => membersIn(this.withCallees(text)))
      .filter((name) => name !== 'length');
  }
}

/** Returns the names of fields and keys in a text, such as `log` and `term` for `self.log[-1]["term"]`. */
export function membersIn(text: string): string[] {
  return [...new Set(text.match(memberName))];
}

function changeTo(name: string): RegExp {
  const field = `\\.(?:${name})\\b`;
  return new RegExp(
    `${field}(?:(?:\\.\\w+|\\[.*\\])? ?[-+]?=(?!=)|\\+\\+|\\.(?:push|append|extend|splice|set|add)\\()|(?:\\+\\+|del )\\w+${field}`,
  );
}

export const anyChange: RegExp = changeTo('#?\\w+');

/** Matches code that changes one of these fields. */
export function changeOf(names: readonly string[]): RegExp {
  return changeTo(['(?!)', ...names.map((name) => name.replaceAll(/[^\w#]/g, '.'))].join('|'));
}
