/** Cuts long texts for a sentence: a value of megabytes explains nothing. */

/** Shorter texts stay whole. */
const longestWhole = 80;
/**
 * The characters that are kept of a longer one: of its beginning, before the place of the difference, and
 * after it.
 */
const head = 12;
const before = 20;
const after = 40;

/**
 * The text, if it is short, and else the part in which it begins to differ from the most similar of the others.
 * @param others the texts beside which it is read, perhaps itself among them.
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

/** How many characters two texts begin with alike. */
export function sharedLength(a: string, b: string): number {
  const most = Math.min(a.length, b.length);
  let shared = 0;
  while (shared < most && a.charCodeAt(shared) === b.charCodeAt(shared)) shared++;
  return shared;
}
