/** Reads the words of one line of a scenario, from left to right. */
import { parseJson } from '../../../support/parse-json.ts';
import { intendedName } from '../../../support/similar-names.ts';
import { durationMsMax } from '../plan.ts';

/** What is wrong with a line. The compiler adds its number. */
export class LineError extends Error {}

/** The words that end a list of nodes. */
export const keywords = ['->', '=', 'as', 'at', 'by', 'except', 'from', 'of', 'to', 'within'];

const token = /"(?:[^"\\]|\\.)*"|\/(?:[^/\\]|\\.)+\/|#.*|->|=|(?:(?!->)[^\s=,])+/g;

interface Scope {
  /** Everything that can stand for nodes on this line. */
  readonly names: () => readonly string[];
  /** The nodes' longest election timeout. */
  readonly timeoutMs: number;
}

export class Line {
  readonly #words: string[];
  readonly #scope: Scope;

  constructor(text: string, scope: Scope) {
    this.#words = (text.match(token) ?? []).filter((word) => !word.startsWith('#'));
    this.#scope = scope;
  }

  peek(ahead = 0): string | undefined {
    return this.#words[ahead];
  }

  /** Takes the next word if it is one of these. */
  accept<Word extends string>(...words: readonly Word[]): Word | undefined {
    const found = words.find((word) => word === this.peek());
    if (found !== undefined) this.#words.shift();
    return found;
  }

  has(word: string): boolean {
    return this.accept(word) !== undefined;
  }

  oneOf<Word extends string>(words: readonly Word[], what = words.join(' or ')): Word {
    const found = this.accept(...words);
    if (found === undefined) throw this.#unexpected(what, words);
    return found;
  }

  match(pattern: RegExp, what: string): RegExpExecArray {
    const found = pattern.exec(this.peek() ?? '');
    if (found === null) throw this.#unexpected(what);
    this.#words.shift();
    return found;
  }

  /** Takes one or more nodes, up to a keyword, a field or one of the words in `before`. */
  nodes(before: readonly string[] = []): string {
    const names = this.#scope.names();
    const found = new Set<string>();
    const isEnd = (word = 'as'): boolean => [...keywords, ...before].includes(word) || this.peek(1) === '=';
    do {
      const name = this.accept(...names);
      const what = `a node (${names.join(', ')})${before.length > 0 ? ' or an event' : ''}`;
      if (name === undefined) throw this.#unexpected(what, [...names, ...before]);
      found.add(name);
    } while (!isEnd(this.peek()));
    return [...found].join('+');
  }

  get startsWithNumber(): boolean {
    return /^\d/.test(this.peek() ?? '');
  }

  count(max: number): number {
    const what = `a number from 1 to ${max}`;
    if (Number(this.peek()) > max) throw this.#unexpected(what);
    return Number(this.match(/^[1-9]\d*$/, what)[0]);
  }

  durationMs(): number {
    const { timeoutMs } = this.#scope;
    const units = { ms: 1, s: 1_000, timeout: timeoutMs, timeouts: timeoutMs };
    const ms = this.#quantity(units, 'a time such as 200ms, 2s or 1.5 timeouts');
    if (ms > durationMsMax) throw new LineError('a time is at most a day');
    return ms;
  }

  bytes(): number {
    return this.#quantity({ B: 1, kB: 1_000 }, 'a size such as 100B or 20kB');
  }

  /** Takes a word, or a string in the quotes of JSON. */
  text(what: string): string {
    const [word] = this.match(/^.+/, what);
    const text = word.startsWith('"') ? parseJson(word) : word;
    if (typeof text !== 'string') throw new LineError(`${word} is not a valid string; quote it as in JSON`);
    return text;
  }

  requireEnd(): void {
    if (this.peek() !== undefined) throw this.#unexpected('the end of the line');
  }

  #quantity(units: Readonly<Record<string, number>>, what: string): number {
    const names = Object.keys(units);
    const [, amount, attached] = this.match(
      new RegExp(String.raw`^(\d{1,9}(?:\.\d+)?)(${names.join('|')})?$`),
      what,
    );
    const unit = attached ?? this.oneOf(names, `the unit of ${what}`);
    return Math.max(1, Math.round(Number(amount) * (units[unit] ?? 1)));
  }

  #unexpected(what: string, known: readonly string[] = []): LineError {
    const word = this.peek();
    if (word === undefined) return new LineError(`expected ${what}, but the line ends`);
    const intended = intendedName(word, known);
    return new LineError(
      `expected ${what}, but found "${word}"${intended === undefined ? '' : `; did you mean ${intended}?`}`,
    );
  }
}
