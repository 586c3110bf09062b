/** Reads the words of one line of a scenario, from left to right. */
import { durationUnitsMs, parseQuantity } from '../support/duration.ts';
import { parseJson } from '../support/parse-json.ts';
import { intendedName } from '../support/similar-names.ts';
import { durationMsMax } from './fault.ts';
import { numberedNodes } from './node-ids.ts';

/** What is wrong with a line. The parser adds its number. */
export class LineError extends Error {}

/** Names, roles or node ids, joined by `+` like the target of a fault. */
export type Nodes = string;

/** The words that end a list of nodes. */
export const keywords = ['->', '=', 'as', 'at', 'by', 'except', 'from', 'of', 'to', 'within'];

const token = /"(?:[^"\\]|\\.)*"|\/(?:[^/\\]|\\.)+\/|#.*|->|=|(?:(?!->)[^\s=,])+/g;

const namesShown = 20;

interface Scope {
  /** The roles, and the names that `let` has given. */
  readonly names: ReadonlyMap<string, unknown>;
  /** How many nodes there are, from n1 on. */
  readonly size: number;
  /** The nodes' longest election timeout. */
  readonly timeoutMs: number;
}

export class Line {
  /** The line without its comment. */
  readonly written: string;
  /** The words that are left, the next one last. */
  readonly #words: string[];
  readonly #scope: Scope;

  constructor(text: string, scope: Scope) {
    const words: string[] = text.match(token) ?? [];
    const comment = words.find((word) => word.startsWith('#')) ?? '';
    this.written = text.slice(0, text.length - comment.length).trim();
    this.#words = words.filter((word) => !word.startsWith('#')).toReversed();
    this.#scope = scope;
  }

  peek(ahead = 0): string | undefined {
    return this.#words.at(-1 - ahead);
  }

  /** Takes the next word if it is one of these. */
  accept<Word extends string>(...words: readonly Word[]): Word | undefined {
    const next = this.peek();
    const found = words.find((word) => word === next);
    if (found !== undefined) this.#words.pop();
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
    this.#words.pop();
    return found;
  }

  /** Takes one or more nodes, up to a keyword, a field or one of the words in `before`. */
  nodes(before: readonly string[] = [], orElse = ''): Nodes {
    const { names, size } = this.#scope;
    const ids = numberedNodes(size);
    const found = new Set<string>();
    const isEnd = (word = 'as'): boolean => [...keywords, ...before].includes(word) || this.peek(1) === '=';
    do {
      const name = this.peek() ?? '';
      if (!names.has(name) && !ids.includes(name)) {
        const known = [...names.keys().take(namesShown), ...ids];
        throw this.#unexpected(`a node (${known.join(', ')})${orElse}`, [...known, ...before]);
      }
      this.#words.pop();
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
    const units = { ...durationUnitsMs, timeout: timeoutMs, timeouts: timeoutMs };
    const ms = this.#quantity(units, 'a time such as 200ms, 2s, 5m or 1.5 timeouts');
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
    const word = this.peek() ?? '';
    const isBare = /^\d{1,9}(?:\.\d+)?$/.test(word);
    if (!isBare && parseQuantity(word, units) === undefined) throw this.#unexpected(what);
    this.#words.pop();
    const unit = isBare ? this.oneOf(Object.keys(units), `the unit of ${what}`) : '';
    return Math.max(1, parseQuantity(word + unit, units) ?? 0);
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
