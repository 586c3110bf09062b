import { redact } from './secrets.ts';

/** Returns the start of a text as one line that is safe to print, without credentials. */
export function excerpt(whole: string, charactersMax = 300): string {
  const text = redact(whole);
  const line = text
    .slice(0, charactersMax)
    .replaceAll(/\p{Cc}+/gu, ' ')
    .trim();
  return text.length > charactersMax ? `${line}…` : line;
}
