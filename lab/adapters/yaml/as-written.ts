/** Undoes YAML's conversion of texts such as `01`, `3.10` and `True`, wherever a store receives or sends them. */

const textFields = ['env', 'vars', 'files', 'headers'];
const numberFields = ['port', 'peerPort', 'nodes', 'electionMs'];

/**
 * @param typed a YAML adapter, as YAML's core schema reads it
 * @param written the same document with every scalar as a string
 */
export function asWritten(typed: unknown, written: unknown, path: readonly string[] = []): unknown {
  // The name of this field was converted, as in `01: a`.
  if (typed === undefined) return written;
  if (typed === null || numberFields.includes(path[0] ?? '')) return typed;
  if (Array.isArray(typed) && Array.isArray(written))
    return written.map((item, at) => asWritten(typed[at], item, path));
  if (typeof typed === 'object' && typeof written === 'object' && written !== null)
    return Object.fromEntries(
      Object.entries(written).map(([name, item]) => [
        name,
        asWritten((typed as Record<string, unknown>)[name], item, [...path, name]),
      ]),
    );
  if (typeof typed === 'number') return String(typed) === written ? typed : written;
  return path.some((name) => textFields.includes(name)) && path[2] !== 'spares' ? written : typed;
}

/** Whether a document has more than `countMax` values. An alias may make it circular. */
export function hasMoreValues(document: unknown, countMax: number): boolean {
  const values = [document];
  for (const value of values) {
    if (values.length > countMax) return true;
    if (typeof value === 'object' && value !== null)
      values.push(...(Object.values(value) as unknown[]).slice(0, countMax));
  }
  return false;
}
