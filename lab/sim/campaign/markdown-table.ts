/** Writes the pages of measurements in `docs/`. */
type Row = readonly (string | number | undefined)[];

/** A heading, a paragraph or a table, as its line or lines. */
export type Block = string | readonly string[];

/** A table in Markdown, aligned as the repository's formatter wants it. */
export function markdownTable(head: Row, rows: readonly Row[]): string[] {
  const cells = [head, ...rows].map((row) => row.map((cell) => String(cell ?? '').replaceAll('|', '\\|')));
  const widths = head.map((_, column) => Math.max(3, ...cells.map((row) => (row[column] ?? '').length)));
  const line = (row: readonly string[]): string =>
    `| ${widths.map((width, column) => (row[column] ?? '').padEnd(width)).join(' | ')} |`;
  const [first = [], ...rest] = cells;
  return [line(first), `| ${widths.map((width) => '-'.repeat(width)).join(' | ')} |`, ...rest.map(line)];
}

export function markdownPage(...blocks: readonly Block[]): string {
  return `${blocks.map((block) => [block].flat().join('\n')).join('\n\n')}\n`;
}
