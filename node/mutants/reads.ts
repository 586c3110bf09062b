/** Mutants that serve reads too early (thesis §6.4). */
import type { Input } from '../core/effects.ts';
import { Raft } from '../core/raft.ts';
import type { Mutations } from './mutant.ts';
import { rewriteIncoming, withCore } from './interceptors.ts';

/** The response to one ReadIndex request also releases the reads that arrived after that request was sent. */
class SharesReadIndex extends Raft {
  override step(input: Input, nowMs?: number): void {
    const { pendingReadIndexes } = this.state;
    if (
      input.kind !== 'message' ||
      input.message.kind !== 'read-index-answer' ||
      !pendingReadIndexes.has(input.message.attempt)
    ) {
      super.step(input, nowMs);
      return;
    }
    for (const attempt of pendingReadIndexes.keys())
      super.step({ ...input, message: { ...input.message, attempt } }, nowMs);
  }
}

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
  'shares-read-index': { parts: withCore(SharesReadIndex) },
};
