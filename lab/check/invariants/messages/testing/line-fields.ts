import type { Position } from '../../term-log.ts';

/** The words of one line of a transcript: `name=value`, flags, and groups in brackets. Each can be read once. */
export class LineFields {
  readonly #words: string[];

  private constructor(text: string) {
    this.#words = text.match(/\[.*?\](?= |$)|\S+/g) ?? [];
  }

  /** Throws if `read` leaves a word unread, so that a misspelled field cannot go unnoticed. */
  static parse<T>(text: string, read: (fields: LineFields) => T): T {
    const fields = new LineFields(text);
    const value = read(fields);
    if (fields.#words.length > 0) throw new Error(`unexpected "${fields.#words.join(' ')}"`);
    return value;
  }

  has(name: string): boolean {
    return this.#words.some((word) => word.startsWith(`${name}=`));
  }

  /** Without a name, this and the following methods read the next word. */
  text(name?: string): string {
    const prefix = name === undefined ? '' : `${name}=`;
    const found = this.#take((word) => word.startsWith(prefix));
    if (found === undefined) throw new Error(`expected ${prefix || 'another word'}`);
    return found.slice(prefix.length);
  }

  list(name?: string): string[] {
    return this.text(name).split(',');
  }

  number(name: string): number {
    return Number(this.#matching(name, /^\d+$/, 'a number')[0]);
  }

  timeNs(name: string): number {
    return Number(this.#matching(name, /^(\d+)ms$/, 'a time such as 5ms')[1]) * 1e6;
  }

  position(name?: string): Position {
    const [, index, term] = this.#matching(name, /^(\d+)@(\d+)$/, 'INDEX@TERM');
    return { index: Number(index), term: Number(term) };
  }

  flag(name: string): boolean {
    return this.#take((word) => word === name) !== undefined;
  }

  oneOf<const Name extends string>(...names: readonly Name[]): Name {
    const found = names.find((name) => this.flag(name));
    if (found === undefined) throw new Error(`expected one of ${names.join(', ')}`);
    return found;
  }

  groups<T>(read: (fields: LineFields, offset: number) => T): T[] {
    const groups = this.#words.filter((word) => /^\[.*\]$/.test(word));
    for (const group of groups) this.flag(group);
    return groups.map((group, offset) =>
      LineFields.parse(group.slice(1, -1), (inner) => read(inner, offset)),
    );
  }

  #matching(name: string | undefined, pattern: RegExp, expected: string): RegExpExecArray {
    const text = this.text(name);
    const match = pattern.exec(text);
    if (match === null) throw new Error(`expected ${expected}, but found "${text}"`);
    return match;
  }

  #take(matches: (word: string) => boolean): string | undefined {
    const at = this.#words.findIndex(matches);
    return at < 0 ? undefined : this.#words.splice(at, 1)[0];
  }
}
