/** Below the timeline: each node at the cursor, by its latest status. */

const columns = ['node', 'state', 'term', 'leader', 'commit', 'applied', 'last', 'snapshot', 'voters'];

/** The part of a node's lane at this moment; undefined if the node did not answer. */
export function bandAt(bands, us) {
  return bands.findLast(([, , from, to]) => us >= from && us <= to);
}

/** Its state alone if its latest status no longer holds. */
export function nodeAt(bands, statuses, us) {
  const [state] = bandAt(bands, us) ?? ['no answer'];
  if (state === 'down' || state === 'no answer') return { state };
  return { state, ...statuses.findLast((status) => status.us <= us) };
}

export function showNodes(table, { nodes, bands, statuses }, us) {
  const rows = nodes.map((node, at) => ({ node, ...nodeAt(bands[at], statuses[at], us) }));
  // The voters are shown only if nodes disagree about them.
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
