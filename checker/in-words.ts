/** Any value as text for a person, also one that JSON has no words for. */
export function inWords(value: unknown): string {
  if (value === undefined || typeof value === 'function' || typeof value === 'symbol') return String(value);
  if (typeof value === 'bigint') return String(value);
  try {
    return JSON.stringify(value, (_, held: unknown) => {
      if (typeof held === 'bigint') return `${held}n`;
      if (held instanceof Map) return Object.fromEntries(held) as unknown;
      return held instanceof Set ? [...held] : held;
    });
  } catch {
    // JSON cannot print a value that contains itself.
    return Object.prototype.toString.call(value);
  }
}
