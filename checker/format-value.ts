/** Formats any value for a message, including values that JSON cannot represent. */
export function formatValue(value: unknown): string {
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
