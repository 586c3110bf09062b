/** Below the timeline: each node at the cursor, by its latest status and, if it prints traces, by these. */
import { logAt } from './log-at.mjs';
import { stripPieces, stripScale } from './log-strip.mjs';
import { nodeAt } from './node-at.mjs';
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
