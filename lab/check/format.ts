/** Formats times, lists and counts for the text of evidence. */

const nsPerSecond = 1_000_000_000;
export const nsPerMs = 1_000_000;

/** Formats a time since the start of the run, or a duration, with about three digits: `12.3 s`. */
export function seconds(ns: number): string {
  const value = ns / nsPerSecond;
  if (Number.isInteger(value)) return `${value} s`;
  return `${value.toFixed(value < 1 ? 3 : value < 10 ? 2 : 1)} s`;
}

/** Joins items as an English list: `n1`, `n1 and n2`, or `n1, n2 and n3`. */
export function listed(items: readonly string[]): string {
  const last = items.at(-1);
  if (last === undefined) return 'none';
  const rest = items.slice(0, -1);
  return rest.length === 0 ? last : `${rest.join(', ')} and ${last}`;
}

/** Counts equal items, and returns one string for each distinct item, such as `3 × timeout`. */
export function counted(items: readonly string[]): string[] {
  return [...Map.groupBy(items, (item) => item)].map(([item, all]) => `${all.length} × ${item}`);
}

const [wholeMax, headLength, tailLength] = [40, 16, 8];

/**
 * Formats a key or a value for a sentence. A long one keeps both ends. One that is empty, has spaces or invisible
 * characters, or could be taken for the absent value `∅`, is quoted.
 */
export function legible(text: string | null | undefined): string {
  if (text === null || text === undefined) return '∅';
  const characters = Array.from(text);
  if (characters.length > wholeMax) {
    const ends = [...characters.slice(0, headLength), '…', ...characters.slice(-tailLength)];
    return `${legible(ends.join(''))} (${characters.length} characters)`;
  }
  return /^[^\p{C}\p{Z}"∅]+$/u.test(text) ? text : escapeInvisible(JSON.stringify(text));
}

/** Replaces each invisible character, except the space, with its code point. */
export function escapeInvisible(text: string): string {
  return text.replaceAll(
    /(?! )[\p{C}\p{Z}]/gu,
    (character) => `\\u{${character.codePointAt(0)?.toString(16)}}`,
  );
}

export function firstSentence(text: string): string {
  return text.split(/(?<=[^.]\.) (?=\p{Lu})/u, 1)[0] ?? text;
}
