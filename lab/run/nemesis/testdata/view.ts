import type { View } from '../nemesis.ts';

/** A quiet cluster of these voters: all run, the first one leads, and nobody has said more of itself. */
export function viewOf(nodes: readonly string[], more: Partial<View> = {}): View {
  return {
    nodes,
    running: nodes,
    leader: nodes[0] ?? null,
    possible: [{ voters: [...nodes], learners: [] }],
    voters: nodes,
    spares: [],
    guests: [],
    struckBy: () => undefined,
    status: () => undefined,
    ...more,
  };
}
