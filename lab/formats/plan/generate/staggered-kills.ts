import type { FaultTemplate } from './fault-template.ts';

/**
 * Tests that a node with a shorter log is not elected (Raft §5.4.1). Two followers are killed one after the other
 * while clients write, and then the remaining nodes. They restart in the same order, so the node with the shortest
 * log is already campaigning when a majority is up again.
 */
export const staggeredKills: FaultTemplate = {
  lane: 'hard',
  combination: { name: 'staggered kills', reports: ['jgroups-extras/jgroups-raft#251, 2024'] },
  kinds: ['kill'],
  nodesMin: 3,
  deposes: true,
  gapMs: 400,
  generate: () => [
    { afterMs: 0, forMs: 1_000, fault: { kind: 'kill', target: 'followers:1' } },
    { afterMs: 400, forMs: 1_100, fault: { kind: 'kill', target: 'followers:1' } },
    { afterMs: 800, forMs: 1_900, fault: { kind: 'kill', target: 'all' } },
  ],
};
