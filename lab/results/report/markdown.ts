/** Helpers for `summary.md`. */

/** Escapes a text, which may come from a node, so that Markdown shows it literally on one line. */
export function markdownText(text: string): string {
  return text.replaceAll(/[\s\p{Cc}]+/gu, ' ').replaceAll(/[\\`*_[\]<>|~&$]/g, '\\$&');
}

export function codeBlock(command: string): string {
  return command.replaceAll(/^/gm, '    ');
}

/** Joins blocks with blank lines, and leaves out the empty ones. */
export function markdownDocument(blocks: readonly string[]): string {
  return `${blocks.filter((block) => block !== '').join('\n\n')}\n`;
}
