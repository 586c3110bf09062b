/** Below the timeline: each node at the cursor, by its latest status and, if it prints traces, by these. */
import { logAt, nodeAt } from './node-at.mjs';
import { unpackedRows } from './rows.mjs';

const columns = ['state', 'term', 'leader', 'vote', 'commit', 'applied', 'last', 'snapshot', 'voters', 'log'];

export function createNodes({ element, data, traces, theme }) {
  const { nodes, bands, configurations } = data;
  const statuses = data.statuses.map(unpackedRows);
  const rowIn = (part, tag, name, texts) => {
    const row = element.querySelector(part).insertRow();
    const cells = ['node', ...columns].map((column, at) => {
      const cell = row.appendChild(document.createElement(at === 0 ? 'th' : tag));
      cell.className = column;
      cell.textContent = at === 0 ? name : (texts[at - 1] ?? '');
      return cell;
    });
    return { row, cells: cells.slice(1) };
  };
  const head = rowIn('thead', 'th', 'node', columns);
  const rows = nodes.map((node) => rowIn('tbody', 'td', node, []));

  return {
    show(us, momentText) {
      element.querySelector('b').textContent = momentText;
      if (!element.open) return;
      const logs = traces.map((trace) => logAt(trace, us));
      const found = nodes.map((_, node) => {
        const { term, ...log } = logs[node] ?? {};
        return { term, ...nodeAt(bands[node], statuses[node], us), ...log };
      });
      const told = new Set(found.map(({ configuration = -1 }) => configuration).filter((at) => at >= 0));
      // The voters are shown only if nodes disagree about them.
      const hidden = [...(told.size < 2 ? ['voters'] : []), ...(traces.length === 0 ? ['vote', 'log'] : [])];
      for (const { cells } of [head, ...rows])
        for (const cell of cells) cell.hidden = hidden.includes(cell.className);
      const scale = stripScale(
        Math.max(...logs.map((log) => log?.last ?? 0)),
        rows[0].cells.at(-1).clientWidth,
      );
      const { term: colourOf } = theme();
      found.forEach((status, node) => {
        const { row, cells } = rows[node];
        const texts = {
          ...status,
          leader: nodes[status.leader],
          vote: nodes[status.vote],
          voters: configurations[status.configuration],
        };
        row.className = status.state;
        for (const [at, cell] of cells.slice(0, -1).entries()) {
          const text = texts[columns[at]] ?? -1;
          cell.textContent = text === -1 ? '' : text;
        }
        const pieces = logs[node] === undefined ? [] : stripPieces(logs[node], scale, colourOf);
        cells.at(-1).replaceChildren(...pieces);
      });
    },
  };
}

/** Entries this far from the end are half as wide as the last one. */
const halfWidthEntries = 24;
const letterPx = 7;
/** How strong the colour of a term is, so that its name can be read on it. */
const strengths = { committed: 0.5, open: 0.18 };

/** The place of the end of an entry in a strip. The longest log ends at the right, and older entries are narrower. */
function stripScale(longest, widthPx) {
  const depth = (index) => Math.log1p((longest - index) / halfWidthEntries);
  return (index) => widthPx * (1 - depth(index) / depth(0));
}

/** The snapshot, the committed entries, and those not known to be committed. */
function stripPieces({ runs, last: end, snapshot, commit }, scale, colourOf) {
  const between = (kind, from, to) =>
    runs
      .map((run) => ({ ...run, kind, first: Math.max(run.first, from + 1), last: Math.min(run.last, to) }))
      .filter(({ first, last }) => first <= last);
  return [
    ...(snapshot > 0 ? [{ kind: 'snapshot', first: 1, last: Math.min(snapshot, end) }] : []),
    ...between('committed', snapshot, commit),
    ...between('open', commit, Infinity),
  ].map((piece) => pieceElement(piece, scale, colourOf));
}

function pieceElement({ kind, first, last, term }, scale, colourOf) {
  const piece = document.createElement('i');
  const left = scale(first - 1);
  const wide = scale(last) - left;
  const label = term === undefined ? kind : `t${term}`;
  piece.className = kind;
  piece.style.left = `${left}px`;
  piece.style.width = `${wide}px`;
  // A snapshot has no one colour.
  if (term !== undefined) piece.style.background = colourOf(term, strengths[kind]);
  if ((label.length + 1) * letterPx < wide) piece.textContent = label;
  return piece;
}
