/** Formats and compares recorded values. */
import { isContainer } from '../../formats/recording/fields.ts';
import type { FieldPath, Value } from '../../formats/recording/recording.ts';

export const isList: (value: Value | undefined) => value is readonly Value[] = Array.isArray;

export function entriesOf(value: Value | undefined): [string, Value][] {
  return isContainer(value) ? Object.entries<Value>(value) : [];
}

/** Formats a value on one line, and cuts it after `lengthMax` characters. */
export function formatValue(value: Value, lengthMax: number): string {
  let text = '';
  for (const token of tokensOf(value)) {
    text += token;
    if (text.length > lengthMax) return `${text.slice(0, lengthMax)}…`;
  }
  return text;
}

function* tokensOf(value: Value): Generator<string> {
  if (typeof value === 'number') yield String(Math.abs(value) < 1 ? value : Number(value.toFixed(3)));
  else if (typeof value !== 'object' || value === null) yield JSON.stringify(value);
  else if (!isList(value) && typeof value.$ === 'string') yield value.$;
  else {
    yield isList(value) ? '[' : '{';
    for (const [at, [key, part]] of Object.entries<Value>(value).entries()) {
      yield `${at === 0 ? '' : ', '}${isList(value) ? '' : `${key}: `}`;
      yield* tokensOf(part);
    }
    yield isList(value) ? ']' : '}';
  }
}

export function formatPath([name = '', ...keys]: FieldPath): string {
  return name + keys.map((key) => (/^[a-z_]\w*$/i.test(key) ? `.${key}` : `[${key}]`)).join('');
}

/** The order of keys does not matter. */
export function isEqual(a: Value | undefined, b: Value | undefined): boolean {
  if (!isContainer(a) || !isContainer(b)) return JSON.stringify(a) === JSON.stringify(b);
  const [own, others] = [entriesOf(a), new Map(entriesOf(b))];
  return own.length === others.size && own.every(([key, part]) => isEqual(part, others.get(key)));
}
