/**
 * Serializes plain data to a canonical string: two values get the same key iff they are structurally equal.
 */

/** Thrown for a value that is not plain data: a function, a symbol, or an instance of a class. */
export class NotPlainDataError extends Error {
  override readonly name = 'NotPlainDataError';
}

/**
 * Returns a string that identifies the value by its content. This includes the content of objects, arrays,
 * maps and sets. As in a `Map`, `NaN` equals itself and `0` equals `-0`. Different values never get the same
 * string, because strings are quoted and each type has its own syntax.
 * @throws NotPlainDataError for functions, symbols and class instances.
 */
export function structuralKey(value: unknown): string {
  switch (typeof value) {
    case 'string':
      return JSON.stringify(value);
    case 'number':
      return value === 0 ? '0' : String(value);
    case 'bigint':
      return `${value}n`;
    case 'boolean':
    case 'undefined':
      return String(value);
    case 'object':
      return value === null ? 'null' : objectKey(value);
    case 'function':
    case 'symbol':
      throw new NotPlainDataError(`A ${typeof value} is not plain data.`);
  }
}

function objectKey(value: object): string {
  if (Array.isArray(value)) return `[${value.map(structuralKey).join(',')}]`;
  const prototype: unknown = Object.getPrototypeOf(value);
  // Fast path for the common case, an object literal.
  if (prototype === Object.prototype) return entriesKey(value);
  if (isMap(value)) {
    const entries = [...value].map(([key, held]) => `${structuralKey(key)}:${structuralKey(held)}`);
    return `Map{${entries.sort().join(',')}}`;
  }
  if (isSet(value)) return `Set{${[...value].map(structuralKey).sort().join(',')}}`;
  if (prototype !== null && Object.getPrototypeOf(prototype) !== null) {
    throw new NotPlainDataError(`An instance of ${value.constructor.name} is not plain data.`);
  }
  return entriesKey(value);
}

function entriesKey(value: object): string {
  const entries: string[] = [];
  for (const [key, held] of Object.entries(value))
    entries.push(`${JSON.stringify(key)}:${structuralKey(held)}`);
  if (entries.length > 1) entries.sort();
  return `{${entries.join(',')}}`;
}

// Also checks the `toString` tag, because `instanceof` fails for a `Map` from another JavaScript realm.
export function isMap(value: object): value is ReadonlyMap<unknown, unknown> {
  return value instanceof Map || (!(value instanceof Set) && tagOf(value) === '[object Map]');
}

export function isSet(value: object): value is ReadonlySet<unknown> {
  return value instanceof Set || (!(value instanceof Map) && tagOf(value) === '[object Set]');
}

function tagOf(value: object): string {
  return Object.prototype.toString.call(value);
}
