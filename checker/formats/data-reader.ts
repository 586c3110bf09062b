/**
 * A streaming parser for a sequence of values in JSON or in EDN, Clojure's data notation
 * (https://github.com/edn-format/edn).
 *
 * Both yield the same plain data as `JSON.parse`, with three differences: keywords become strings, sets
 * become arrays, and numbers that do not fit a `number` keep all their digits.
 */
import { HistoryError } from '../operation.ts';
import { structuralKey } from '../search/structural-key.ts';
import { exactNumber, isExact } from './exact-number.ts';
import { cutOff, type Records, type Take } from './records.ts';

/** Maximum nesting depth. Values in real histories are two or three levels deep. */
export const deepest = 200;
/** A value with more characters than this is assumed to be missing its closing bracket. */
const longestValue = 1 << 26;

const closers: Readonly<Record<string, string>> = { '(': ')', '[': ']', '{': '}' };
const namedCharacters: Readonly<Record<string, string>> = {
  newline: '\n',
  space: ' ',
  tab: '\t',
  return: '\r',
};
const constants = new Map<string, unknown>([
  ['nil', null],
  ['null', null],
  ['true', true],
  ['false', false],
  ['##NaN', NaN],
  ['##Inf', Infinity],
  ['##-Inf', -Infinity],
]);

/** Indexed by character code: 1 for whitespace, 2 for any other character that ends a token. */
const ends = new Uint8Array(128);
for (const blank of ' \t\r\n\f,') ends[blank.charCodeAt(0)] = 1;
for (const delimiter of '()[]{}";') ends[delimiter.charCodeAt(0)] = 2;
const [colon, quote, hash, semicolon, backslash] = [':', '"', '#', ';', '\\'].map((each) =>
  each.charCodeAt(0),
);

/** The input ended in the middle of a value, which the next chunk may complete. */
class TooShort extends HistoryError {}

/** Parses all values of a complete text. @throws HistoryError if the syntax is invalid. */
export function valuesIn(text: string, notation: 'edn' | 'json'): unknown[] {
  const values: unknown[] = [];
  const take = (value: unknown) => values.push(value);
  const reader = new DataReader(notation);
  // The reader strips an outermost list. Add one, so that a list in the text is kept.
  reader.add(`[${text}\n]`, take);
  if (reader.end(take) === undefined) return values;
  throw new HistoryError('bad-format', `invalid ${notation.toUpperCase()}: unterminated value.`);
}

export class DataReader implements Records {
  readonly #isJson: boolean;
  #text = '';
  #at = 0;
  #depth = 0;
  /** The closing bracket of the outermost list, while the reader is inside one. */
  #around: string | undefined;
  /**
   * Whether a JSON value has been read outside any outermost list, which shows that the input is JSON Lines.
   * A later top-level list is then one value, not a list of events.
   */
  #isLines = false;
  /** The offset of the value that is being parsed. */
  #from = 0;
  #linesBefore = 0;

  constructor(notation: 'edn' | 'json') {
    this.#isJson = notation === 'json';
  }

  /** The line on which the last value began. */
  get line(): number {
    return this.#linesBefore + this.#text.slice(0, this.#from).split('\n').length;
  }

  /**
   * Parses a chunk and passes each complete value to `take`. An incomplete last value is buffered until the
   * next chunk. If the input is one outermost list, its elements are passed one by one.
   */
  add(chunk: string, take: Take): void {
    const rest = this.#text.slice(this.#from);
    if (rest.length > longestValue)
      throw this.#fail(`a value is not terminated within ${longestValue} characters`);
    this.#linesBefore = this.line - 1;
    this.#text = rest + chunk;
    this.#at = this.#from = this.#depth = 0;
    try {
      while (this.#next()) {
        this.#isLines ||= this.#isJson && this.#around === undefined;
        take(this.#line() ?? this.#value());
        this.#from = this.#at;
      }
    } catch (error) {
      if (!(error instanceof TooShort)) throw error;
    }
  }

  end(take: Take): string | undefined {
    const hasEnded = this.#text.endsWith('\n');
    // A newline terminates the last token.
    this.add('\n', take);
    const rest = this.#text.slice(this.#from).trim();
    if (rest === '' && this.#around === undefined) return undefined;
    if (rest.includes('\n') || (rest !== '' && hasEnded)) throw this.#fail('unterminated value');
    return cutOff(this.line);
  }

  /**
   * Advances to the next value, and returns false at the end of the input. Skips the brackets of an outermost
   * list.
   */
  #next(): boolean {
    for (;;) {
      this.#skip();
      this.#from = this.#at;
      const character = this.#text[this.#at];
      if (character === undefined) return false;
      if (this.#around === undefined && !this.#isLines && (character === '[' || character === '(')) {
        this.#around = closers[character];
      } else if (character === this.#around) {
        this.#around = undefined;
      } else {
        return true;
      }
      this.#at++;
    }
  }

  #fail(problem: string, Kind = HistoryError): HistoryError {
    return new Kind('bad-format', `invalid ${this.#isJson ? 'JSON' : 'EDN'}: ${problem}.`);
  }

  /** Skips whitespace, comments and discarded (`#_`) values. */
  #skip(): void {
    for (;;) {
      const code = this.#text.charCodeAt(this.#at);
      if (ends[code] === 1) {
        this.#at++;
      } else if (this.#isJson) {
        return;
      } else if (code === semicolon) {
        const end = this.#text.indexOf('\n', this.#at);
        if (end < 0) throw this.#fail('unterminated comment', TooShort);
        this.#at = end;
      } else if (code === hash && this.#text.startsWith('#_', this.#at)) {
        this.#at += 2;
        this.#skip();
        this.#value();
      } else {
        return;
      }
    }
  }

  /** Fast path: most events are one line of JSON, which `JSON.parse` reads many times faster. */
  #line(): object | undefined {
    const end = this.#isJson && this.#around === undefined ? this.#text.indexOf('\n', this.#at) : -1;
    if (end === -1 || this.#text[this.#at] !== '{') return undefined;
    try {
      const event = JSON.parse(this.#text.slice(this.#at, end)) as Readonly<Record<string, unknown>>;
      // Use the slow parser if `JSON.parse` may have rounded a number. The `time` field is exempt, since an
      // error of a few hundred nanoseconds is harmless.
      for (const name in event) if (name !== 'time' && !isExact(event[name], deepest)) return undefined;
      this.#at = end;
      return event;
    } catch {
      // Fall back to the slow parser, which handles multi-line values and reports the line of a syntax error.
      return undefined;
    }
  }

  #value(): unknown {
    const character = this.#text[this.#at];
    switch (character) {
      case undefined:
        throw this.#fail('the input ends in the middle of a value', TooShort);
      case '"':
        return this.#string();
      case '{':
        return this.#map();
      case '[':
      case '(':
        return this.#sequence(character);
      case '\\':
        return this.#character();
      case '#':
        return this.#tagged();
      default:
        return this.#atom(this.#token());
    }
  }

  #open(): void {
    if (++this.#depth > deepest) throw this.#fail(`values are nested deeper than ${deepest}`);
    this.#at++;
    this.#skip();
  }

  #sequence(opener: string): unknown[] {
    const closer = closers[opener];
    const values: unknown[] = [];
    this.#open();
    while (this.#text[this.#at] !== closer) {
      values.push(this.#value());
      this.#skip();
    }
    this.#at++;
    this.#depth--;
    return values;
  }

  #map(): object {
    const map: Record<string, unknown> = {};
    this.#open();
    while (this.#text[this.#at] !== '}') {
      const key = this.#value();
      this.#skip();
      if (this.#isJson) {
        if (this.#text.charCodeAt(this.#at) === colon) this.#at++;
        else if (this.#at < this.#text.length) throw this.#fail('a property name is not followed by a colon');
        this.#skip();
      }
      if (this.#text[this.#at] === '}') throw this.#fail('a map has a key without a value');
      const name = typeof key === 'string' ? key : structuralKey(key);
      const value = this.#value();
      // A plain assignment to `__proto__` would change the object's prototype.
      if (name === '__proto__') Object.defineProperty(map, name, { value, enumerable: true });
      else map[name] = value;
      this.#skip();
    }
    this.#at++;
    this.#depth--;
    return map;
  }

  /**
   * Parses an EDN value that starts with `#`. `#{…}` is a set. Any other tag only names the type of the value
   * that follows and is ignored, so a Clojure record is read as a map.
   */
  #tagged(): unknown {
    const next = this.#text[this.#at + 1];
    if (next === '{') {
      this.#at++;
      return this.#sequence('{');
    }
    const tag = this.#token();
    if (next === '#') return this.#atom(tag);
    this.#skip();
    return this.#value();
  }

  #string(): string {
    const from = this.#at;
    let isPlain = true;
    for (this.#at++; ; this.#at++) {
      const code = this.#text.charCodeAt(this.#at);
      if (code === quote) break;
      if (code === backslash) this.#at++;
      if (code === backslash || code < 0x20) isPlain = false;
      if (this.#at >= this.#text.length) throw this.#fail('unterminated string', TooShort);
    }
    this.#at++;
    let written = this.#text.slice(from, this.#at);
    if (!isPlain && !this.#isJson) {
      written = written.replaceAll('\n', '\\n').replaceAll('\r', '\\r').replaceAll('\t', '\\t');
    }
    try {
      return String(JSON.parse(written));
    } catch {
      throw this.#fail('a string has an unknown escape');
    }
  }

  #character(): string {
    this.#at++;
    const first = this.#text[this.#at] ?? '';
    const rest = ends[first.charCodeAt(0)] ? '' : this.#token();
    if (rest === '') this.#at++;
    const name = rest === '' ? first : rest;
    const code = /^u([0-9a-fA-F]{4})$/.exec(name)?.[1];
    if (code !== undefined) return String.fromCharCode(parseInt(code, 16));
    return namedCharacters[name] ?? name;
  }

  #token(): string {
    const from = this.#at;
    const { length } = this.#text;
    while (this.#at < length) {
      const code = this.#text.charCodeAt(this.#at);
      if (ends[code] || (this.#isJson && code === colon)) break;
      this.#at++;
    }
    if (this.#at === length) throw this.#fail('the input ends in the middle of a value', TooShort);
    if (this.#at === from) throw this.#fail(`unexpected ${this.#text[this.#at]}`);
    return this.#text.slice(from, this.#at);
  }

  #atom(token: string): unknown {
    const first = token.charCodeAt(0);
    if (first === colon) return token.slice(1);
    const constant = constants.get(token);
    if (constant !== undefined) return constant;
    const number = exactNumber(token);
    if (number !== undefined) return number;
    if (this.#isJson) throw this.#fail(`unexpected ${token}`);
    // EDN symbols do not occur in real histories, so treating them as strings is harmless.
    return token;
  }
}
