/** Replication mutants: they keep or commit entries that do not match the leader’s (Raft §5.3, §5.4.2). */
import type { Mutations } from './mutant.ts';
import { rewriteIncoming, rewriteOutgoing } from './interceptors.ts';

export const replication: Mutations = {
  'appends-anything': { rules: { agrees: (held) => held !== undefined } },
  'always-truncates': { rules: { conflicts: () => true } },
  'never-truncates': { rules: { conflicts: () => false } },
  'commits-earlier-terms': { rules: { mayCommit: () => true } },
  'commits-beyond-what-it-knows': {
    rules: { followerCommit: (leaderCommit, _verified, last) => Math.min(leaderCommit, last) },
  },
  'heartbeat-proves-log': {
    parts: rewriteIncoming((message, { status }) =>
      message.kind === 'heartbeat-ack' ? { ...message, matched: status.lastLogIndex } : message,
    ),
  },
  'acknowledges-all-it-has': {
    parts: rewriteOutgoing(({ to, message }, { status }) => {
      const acknowledges = message.kind === 'append-ack' || message.kind === 'heartbeat-ack';
      return { to, message: acknowledges ? { ...message, matched: status.lastLogIndex } : message };
    }),
  },
};
