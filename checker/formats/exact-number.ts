/**
 * Parses numbers without losing digits. A `number` is exact only up to 2^53, so distinct nanosecond
 * timestamps or 64-bit ids would become equal.
 */

const whole = /^[+-]?\d+N?$/;
const decimal = /^[+-]?\d+(\.\d*)?([eE][+-]?\d+)?M?$/;
/** Integers with fewer digits than this always fit a `number`, and use the fast path. */
const fewDigits = 16;
/** Decimals with more significant digits than this are kept as strings. */
const digitsOfNumber = 17;

/**
 * Parses a number. If a `number` would lose digits, returns a bigint or a string instead. Returns `undefined`
 * if the text is not a number.
 */
export function exactNumber(text: string): number | bigint | string | undefined {
  const first = text.charCodeAt(0);
  // The first character is neither a digit nor a sign.
  if (first > 0x39 || first < 0x2b) return undefined;
  const small = text.length < fewDigits ? smallNumber(text) : undefined;
  if (small !== undefined) return small;
  if (whole.test(text)) {
    const digits = text.replace('N', '').replace('+', '');
    const number = Number(digits);
    return Number.isSafeInteger(number) ? number : BigInt(digits);
  }
  if (!decimal.test(text)) return undefined;
  const written = text.replace('M', '');
  const significant = written
    .replace(/[eE].*/, '')
    .replace(/\D/g, '')
    .replace(/^0+|0+$/g, '');
  const number = Number(written);
  return significant.length <= digitsOfNumber && Number.isFinite(number) ? number : written;
}

/** Fast path for short unsigned integers, which most numbers are. */
function smallNumber(text: string): number | undefined {
  let number = 0;
  for (let at = 0; at < text.length; at++) {
    const digit = text.charCodeAt(at) - 0x30;
    if (digit < 0 || digit > 9) return undefined;
    number = number * 10 + digit;
  }
  return number;
}

/**
 * Whether all numbers in this parsed value are safe integers, so that `JSON.parse` cannot have rounded any.
 * @param depth how many levels of nesting to check. A value that is nested deeper counts as inexact.
 */
export function isExact(value: unknown, depth: number): boolean {
  if (typeof value === 'number') return Number.isSafeInteger(value);
  if (typeof value !== 'object' || value === null) return true;
  return depth > 0 && Object.values(value).every((held) => isExact(held, depth - 1));
}
