/** Markdown helpers for generated pages. */
type Row = readonly (string | number | undefined)[];

/** A heading, paragraph or table, given as one line or a list of lines. */
export type MarkdownBlock = string | readonly string[];

/** Returns the lines of a Markdown table, with the columns aligned as the formatter aligns them. */
export function markdownTable(head: Row, rows: readonly Row[]): string[] {
  const cells = [head, ...rows].map((row) => row.map((cell) => String(cell ?? '').replaceAll('|', '\\|')));
  const widths = head.map((_, column) => Math.max(3, ...cells.map((row) => (row[column] ?? '').length)));
  const line = (row: readonly string[]): string =>
    `| ${widths.map((width, column) => (row[column] ?? '').padEnd(width)).join(' | ')} |`;
  const [first = [], ...rest] = cells;
  return [line(first), `| ${widths.map((width) => '-'.repeat(width)).join(' | ')} |`, ...rest.map(line)];
}

export function markdownPage(...blocks: readonly MarkdownBlock[]): string {
  return `${blocks.map((block) => [block].flat().join('\n')).join('\n\n')}\n`;
}
