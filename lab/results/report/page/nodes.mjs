/** The table below the timeline, which shows each node's latest status at the cursor. */

const columns = ['node', 'state', 'term', 'leader', 'commit', 'applied', 'last', 'snapshot', 'voters'];

/**
 * Returns the interval (band) that holds a node's role and term at time `us`, or undefined if the node was
 * not responding then.
 */
export function bandAt(bands, us) {
  return bands.findLast(([, , from, to]) => us >= from && us <= to);
}

/** Returns a node's state and latest status. The status is omitted if the node is down or not responding. */
export function nodeAt(bands, statuses, us) {
  const [state] = bandAt(bands, us) ?? ['no response'];
  if (state === 'down' || state === 'no response') return { state };
  return { state, ...statuses.findLast((status) => status.us <= us) };
}

export function showNodes(table, { nodes, bands, statuses }, us) {
  const rows = nodes.map((node, at) => ({ node, ...nodeAt(bands[at], statuses[at], us) }));
  // The voters column is shown only if the nodes report different configurations.
  const isAgreed = new Set(rows.flatMap(({ voters }) => voters ?? [])).size < 2;
  const names = isAgreed ? columns.slice(0, -1) : columns;
  const addRow = (part, tag, texts) => {
    const row = part.insertRow();
    for (const [at, text] of texts.entries())
      row.appendChild(document.createElement(at === 0 ? 'th' : tag)).textContent = text;
    return row;
  };
  table.replaceChildren();
  addRow(table.createTHead(), 'th', names);
  const body = table.createTBody();
  for (const row of rows) {
    const texts = names.map((name) => row[name] ?? '');
    addRow(body, 'td', texts).className = row.state;
  }
}
