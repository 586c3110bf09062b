/** The table below the timeline, which shows each node's latest status at the cursor. */
import type { TimelineData } from '../timeline-data.ts';

type Band = TimelineData['bands'][number][number];
type NodeRow = Partial<TimelineData['statuses'][number][number]> & {
  readonly state: Band[0] | 'no response';
};

const columns = [
  'node',
  'state',
  'term',
  'leader',
  'commit',
  'applied',
  'last',
  'snapshot',
  'voters',
] as const;

/**
 * Returns the interval (band) that holds a node's role and term at time `us`, or undefined if the node was
 * not responding then.
 */
export function bandAt({ bands }: TimelineData, node: number, us: number): Band | undefined {
  return bands[node]?.findLast(([, , from, to]) => us >= from && us <= to);
}

/** Returns a node's state and latest status. The status is omitted if the node is down or not responding. */
export function nodeAt(data: TimelineData, node: number, us: number): NodeRow {
  const state = bandAt(data, node, us)?.[0] ?? 'no response';
  if (state === 'down' || state === 'no response') return { state };
  return { state, ...data.statuses[node]?.findLast((status) => status.us <= us) };
}

export function showNodes(table: HTMLTableElement, data: TimelineData, us: number): void {
  const rows = data.nodes.map((node, at) => ({ node, ...nodeAt(data, at, us) }));
  // The voters column is shown only if the nodes report different configurations.
  const isAgreed = new Set(rows.flatMap(({ voters }) => voters ?? [])).size < 2;
  const names = isAgreed ? columns.slice(0, -1) : columns;
  const addRow = (part: HTMLTableSectionElement, tag: 'th' | 'td', texts: readonly string[]): HTMLElement => {
    const row = part.insertRow();
    for (const [at, text] of texts.entries())
      row.appendChild(document.createElement(at === 0 ? 'th' : tag)).textContent = text;
    return row;
  };
  table.replaceChildren();
  addRow(table.createTHead(), 'th', names);
  const body = table.createTBody();
  for (const row of rows) {
    const texts = names.map((name) => String(row[name] ?? ''));
    addRow(body, 'td', texts).className = row.state;
  }
}
