/** Sorts and filters the table of grades. */
import { find } from '../../../../support/page/elements.ts';

type Order = 'ascending' | 'descending';

/** `onSort` is called with the column and order that the user selected. */
export function createTable(table: HTMLTableElement, onSort: (column: number, order: Order) => void) {
  const body = find('tbody', HTMLTableSectionElement, table);
  const headers = [...find('thead tr', HTMLTableRowElement, table).cells];
  const rows = [...body.rows];
  headers.forEach((header, column) => {
    const button = document.createElement('button');
    const title = find(':first-child', HTMLElement, header);
    button.id = `column-${column}`;
    button.append(...title.childNodes);
    title.append(button);
    button.addEventListener('click', () => onSort(column, nextOrder(header, column)));
  });

  return {
    size: rows.length,
    sort(column: number, order: string): void {
      headers.forEach((header, at) => {
        if (at === column) header.ariaSort = order;
        else header.removeAttribute('aria-sort');
      });
      body.append(...(headers[column] === undefined ? rows : sorted(rows, column, order)));
    },
    /**
     * Hides the rows that do not match the filters, and returns the number of visible rows.
     * @param name text that the submission's id or name must contain
     * @param lost a rubric part or item in which the student must have lost points, or '' for no such filter
     */
    filter(name: string, lost: string): number {
      const wanted = normalize(name);
      for (const row of rows) {
        const isLost = lost === '' || (row.dataset.lost ?? '').split(' ').includes(lost);
        const names = [...(row.cells[0]?.querySelectorAll('a, .name') ?? [])];
        row.hidden = !isLost || !names.some(({ textContent }) => normalize(textContent).includes(wanted));
      }
      return rows.filter((row) => !row.hidden).length;
    },
  };
}

/** The first click sorts names ascending and points descending. Each further click reverses the order. */
function nextOrder({ ariaSort }: Element, column: number): Order {
  const first = column === 0 ? 'ascending' : 'descending';
  if (ariaSort === null) return first;
  return ariaSort === 'ascending' ? 'descending' : 'ascending';
}

/** Sorts the rows by a column. Rows that have no score yet come last, whichever the sort order. */
function sorted(rows: readonly HTMLTableRowElement[], column: number, order: string): HTMLTableRowElement[] {
  const sign = order === 'descending' ? -1 : 1;
  const collator = new Intl.Collator(undefined, { numeric: true });
  const keyed = rows.map((row) => {
    const text = row.cells[column]?.textContent ?? '';
    return { row, text, points: Number.parseFloat(text) };
  });
  const isKnown = ({ points }: { readonly points: number }): boolean => column === 0 || !Number.isNaN(points);
  const withValue = keyed.filter(isKnown);
  withValue.sort((a, b) => sign * (column === 0 ? collator.compare(a.text, b.text) : a.points - b.points));
  return [...withValue, ...keyed.filter((entry) => !isKnown(entry))].map(({ row }) => row);
}

/** Normalizes text for matching by removing case and accents. */
function normalize(text: string): string {
  return text.normalize('NFD').replaceAll(/\p{M}/gu, '').toLowerCase().trim();
}
