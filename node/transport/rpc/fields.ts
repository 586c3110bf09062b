/** Reads the fields of a JSON object that another node sent, and believes nothing of it. */
import { MalformedBytes, maxUint48 } from '../../encoding/bytes.ts';

/** A line that breaks `docs/rpc.md`. */
export class MalformedLine extends MalformedBytes {
  override readonly name = 'MalformedLine';
}

/** Reads one object; every method throws `MalformedLine` if the field is missing or of another type. */
export class Fields {
  readonly #fields: Readonly<Record<string, unknown>>;

  constructor(value: unknown) {
    if (typeof value !== 'object' || value === null || Array.isArray(value)) {
      throw new MalformedLine(`expected a JSON object, saw ${inShort(value)}`);
    }
    this.#fields = value as Readonly<Record<string, unknown>>;
  }

  has(name: string): boolean {
    return (this.#fields[name] ?? null) !== null;
  }

  number(name: string): number {
    const value = this.#fields[name];
    return typeof value === 'number' ? value : this.#wrong(name, 'a number');
  }

  /** A whole number from 0 on: an index, a term, a length. */
  count(name: string, max = maxUint48): number {
    const value = this.number(name);
    return Number.isInteger(value) && value >= 0 && value <= max
      ? value
      : this.#wrong(name, `a whole number from 0 to ${max}`);
  }

  text(name: string): string {
    const value = this.#fields[name];
    return typeof value === 'string' ? value : this.#wrong(name, 'a string');
  }

  flag(name: string): boolean {
    const value = this.#fields[name];
    return typeof value === 'boolean' ? value : this.#wrong(name, 'true or false');
  }

  list<Item>(name: string, read: (value: unknown) => Item): readonly Item[] {
    const value = this.#fields[name];
    return Array.isArray(value) ? value.map(read) : this.#wrong(name, 'a list');
  }

  object(name: string): Fields {
    return new Fields(this.#fields[name]);
  }

  #wrong(name: string, expected: string): never {
    throw new MalformedLine(`expected ${name} to be ${expected}, saw ${inShort(this.#fields[name])}`);
  }
}

const shownCharacters = 40;

function inShort(value: unknown): string {
  if (typeof value === 'object' && value !== null) return Array.isArray(value) ? 'a list' : 'an object';
  return value === undefined ? 'nothing' : JSON.stringify(value).slice(0, shownCharacters);
}
