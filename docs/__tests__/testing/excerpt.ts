/** Compares an excerpt on a page of the course with the real output of `verify`. */

/** What differs between two runs of any step. For other values that vary, a page has `…`. */
const varying: readonly (readonly [RegExp, string])[] = [
  [/\b\d+(\.\d+)? m?s\b/g, '<time>'],
  [/\b\d{8}T\d{6}/g, '<date>'],
  [/(?<=127\.0\.0\.1:)\d+/g, '<port>'],
];

/** Times change the width of columns, and a page may wrap a long line, so all white space is equal. */
function normalized(text: string): string {
  const spaced = ` ${text} `.replaceAll(/\s+/g, ' ');
  return varying.reduce((result, [pattern, name]) => result.replaceAll(pattern, name), spaced);
}

/**
 * Removes what depends on a starter's language: its name, file extension, line numbers and quoted source, the
 * spelling of its methods and fields, the order in which it sends to its peers, and the gaps between its events. Which
 * method shows a bug must still agree.
 */
export function withoutLanguage(text: string): string {
  return text
    .replaceAll(/starter in \w+/g, 'starter')
    .replaceAll(/^ {16,}(?:> )?\d+(?: {2}.*)?$/gm, '')
    .replaceAll(/^ {2}also check .*/gm, '')
    .replaceAll('⋮', ' ')
    .replaceAll(/\braft\.\w+:\d+/g, '<line>')
    .replaceAll(/(?<=\bin\s+)\w+(?=:|,\s+at\b)/g, (method) => method.replaceAll('_', '').toLowerCase())
    .replaceAll(/(?<=\bchange\s+to\s+)\w+/g, (field) => field.replaceAll('_', '').toLowerCase())
    .replaceAll(/\bn\d(?:, n\d)+/g, (names) => names.split(', ').toSorted().join(', '));
}

function contains(output: string, excerpt: string): boolean {
  let from = 0;
  return normalized(excerpt)
    .split('…')
    .every((part) => {
      const at = output.indexOf(part, from);
      from = at + part.trimEnd().length;
      return at >= 0;
    });
}

/**
 * Returns the first line of the excerpt that the output does not have in its place. An excerpt may start and end
 * anywhere, but must mark every omission in between with `…`.
 */
export function firstMismatch(excerpt: string, output: string): string | undefined {
  const [lines, real] = [excerpt.split('\n'), normalized(output)];
  if (contains(real, excerpt)) return undefined;
  return lines.find((_, at) => !contains(real, lines.slice(0, at + 1).join('\n')));
}
