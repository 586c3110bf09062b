/** Truncates long values for use in an explanation. */

/** Strings up to this length are not truncated. */
const longestWhole = 80;
/** Characters kept of a longer string: from its start, before the first difference, and after it. */
const head = 12;
const before = 20;
const after = 40;

/**
 * Returns a short string unchanged. For a long one, returns the part where it starts to differ from the most
 * similar of `others`.
 * @param others the strings that it is shown with. May include `text` itself.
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
