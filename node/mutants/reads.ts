/** Mutants that serve reads too early (thesis §6.4). */
import type { Mutations } from './mutant.ts';
import { rewriteIncoming } from './interceptors.ts';

export const reads: Mutations = {
  'stale-reads': { rules: { readsNeedRound: () => false } },
  'reads-too-early': { rules: { knowsCommit: () => true } },
  'reads-by-earlier-round': {
    parts: rewriteIncoming((message) =>
      message.kind === 'heartbeat-ack' ? { ...message, round: message.round + 1 } : message,
    ),
  },
  'reads-before-applying': {
    parts: rewriteIncoming((message) =>
      message.kind === 'read-index-answer' ? { ...message, index: 0 } : message,
    ),
  },
};
