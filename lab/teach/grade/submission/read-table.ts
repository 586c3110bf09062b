/** Reads a CSV file as a spreadsheet saves it, or as a person edits it. */
import { parse } from 'csv-parse/sync';

const delimiters = [',', ';', '\t', '|'];

/** `First Name` and `"first_name"` name the same column. */
function columnName(cell: string): string {
  return cell
    .replaceAll(/["']/g, '')
    .trim()
    .toLowerCase()
    .replaceAll(/[\s-]+/g, '_');
}

/**
 * Returns the rows below the first line that names all of `columns`, or none if there is no such line. A row without
 * a value in the first of them is left out, and so is a repeated header.
 * @throws Error with the line, if a row cannot be split into the header's columns
 */
export function readTable(text: string, columns: readonly [string, ...string[]]): Record<string, string>[] {
  const lines = text.split(/\r\n?|\n/);
  const delimiterOf = (line: string): string | undefined =>
    delimiters.find((each) => columns.every((column) => line.split(each).map(columnName).includes(column)));
  const start = lines.findIndex((line) => delimiterOf(line) !== undefined);
  if (start < 0) return [];
  // Blank lines replace the title, so that errors have the file's line numbers.
  const rows = parse<Record<string, string>>(lines.fill('', 0, start).join('\n'), {
    delimiter: delimiterOf(lines[start] ?? '') ?? ',',
    columns: (header: string[]) => header.map(columnName),
    trim: true,
    skip_empty_lines: true,
    relax_quotes: true,
    relax_column_count_less: true,
  });
  const [key] = columns;
  return rows.filter((row) => !['', key].includes(columnName(row[key] ?? '')));
}
