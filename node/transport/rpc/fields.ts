/** Reads and validates the fields of an untrusted JSON object from another node. */
import { MalformedBytes, maxUint48 } from '../../encoding/bytes.ts';

/** Thrown for a line that does not conform to `docs/reference/rpc.md`. */
export class MalformedLine extends MalformedBytes {
  override readonly name = 'MalformedLine';
}

/** Wraps one object. The accessors throw `MalformedLine` if the field is missing or has the wrong type. */
export class Fields {
  readonly #fields: Readonly<Record<string, unknown>>;

  constructor(value: unknown) {
    if (typeof value !== 'object' || value === null || Array.isArray(value)) {
      throw new MalformedLine(`expected a JSON object, saw ${summarize(value)}`);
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

  /** Reads a non-negative integer, such as an index, a term or a length. */
  count(name: string, max = maxUint48): number {
    const value = this.number(name);
    return Number.isInteger(value) && value >= 0 && value <= max
      ? value
      : this.#wrong(name, `an integer from 0 to ${max}`);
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
    throw new MalformedLine(`expected ${name} to be ${expected}, saw ${summarize(this.#fields[name])}`);
  }
}

const shownCharacters = 40;

function summarize(value: unknown): string {
  if (typeof value === 'object' && value !== null) return Array.isArray(value) ? 'a list' : 'an object';
  return value === undefined ? 'nothing' : JSON.stringify(value).slice(0, shownCharacters);
}
