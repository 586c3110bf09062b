import { redact } from './secrets.ts';

/**
 * Returns the start of a text as one line that is safe to print, without credentials.
 * @param showsLength whether a text that is cut is followed by its full length
 */
export function excerpt(whole: string, charactersMax = 300, showsLength = false): string {
  const text = redact(whole);
  const line = text
    .slice(0, charactersMax)
    // Do not cut a surrogate pair in half.
    .replace(/[\uD800-\uDBFF]$/, '')
    .replaceAll(/\p{Cc}+/gu, ' ')
    .trim();
  if (text.length <= charactersMax) return line;
  return showsLength ? `${line}… (${whole.length} characters)` : `${line}…`;
}
