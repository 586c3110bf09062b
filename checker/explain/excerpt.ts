/** Truncates long values for use in an explanation. */

/** Strings up to this length are not truncated. */
const longestWhole = 80;
/**
 * An excerpt keeps the first `head` characters of a long string. It also keeps the text around the first
 * difference from a similar string: `before` characters before the difference, and `after` characters after.
 */
const head = 12;
const before = 20;
const after = 40;

/**
 * Shortens a long string, and returns a short one unchanged. The excerpt shows where `text` starts to differ
 * from the most similar string in `others`.
 * @param others the other strings in the same explanation. The list may include `text` itself.
 */
export function excerpt(text: string, others: Iterable<string> = []): string {
  if (text.length <= longestWhole) return text;
  let differs = 0;
  for (const other of others) if (other !== text) differs = Math.max(differs, sharedLength(text, other));
  const from = Math.min(Math.max(head, differs - before), text.length - before - after);
  const to = from + before + after;
  const gap = from > head ? '…' : '';
  return `${text.slice(0, head)}${gap}${text.slice(from, to)}${to < text.length ? '…' : ''} (${text.length} characters)`;
}

/** Returns the length of the common prefix of two strings. */
export function sharedLength(a: string, b: string): number {
  const most = Math.min(a.length, b.length);
  let shared = 0;
  while (shared < most && a.charCodeAt(shared) === b.charCodeAt(shared)) shared++;
  return shared;
}
