import type { NemesisView } from '../nemesis.ts';

/**
 * Returns the view of a healthy cluster: all nodes are running voters, and the first node is the leader. No
 * node has reported a status yet.
 */
export function viewOf(nodes: readonly string[], more: Partial<NemesisView> = {}): NemesisView {
  return {
    nodes,
    running: nodes,
    leader: nodes[0] ?? null,
    possible: [{ voters: [...nodes], learners: [] }],
    voters: nodes,
    spares: [],
    temporaryMembers: [],
    targetsOfStep: () => undefined,
    status: () => undefined,
    ...more,
  };
}
