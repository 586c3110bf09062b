/** Mutants based on public bug reports about leadership transfer. */
import type { Input } from '@raft-lab/node/core/effects.ts';
import type { Mutations } from '@raft-lab/node/mutants/mutant.ts';
import { rewriteIncoming, withCore } from '@raft-lab/node/mutants/interceptors.ts';
import { ExtensibleRaft } from './extensible-raft.ts';

class WritesWhileHandingOver extends ExtensibleRaft {
  override step(input: Input, nowMs?: number): void {
    const { role } = this.state;
    const isWrite =
      input.kind === 'propose' || (input.kind === 'message' && input.message.kind === 'forward');
    const transfer = role.kind === 'leader' && isWrite ? role.transfer : null;
    if (role.kind === 'leader' && transfer !== null) role.transfer = null;
    super.step(input, nowMs);
    if (role.kind === 'leader' && transfer !== null) role.transfer = transfer;
  }
}

class JoinsOpenRound extends ExtensibleRaft {
  override step(input: Input, nowMs?: number): void {
    const { role } = this.state;
    if (input.kind === 'read' && role.kind === 'leader' && role.transfer !== null) {
      const open = role.rounds.pop();
      if (open !== undefined) {
        role.rounds.push({
          ...open,
          readers: [...open.readers, { kind: 'local', requests: [input.request] }],
        });
        return;
      }
    }
    super.step(input, nowMs);
  }
}

export const transferBugs: Mutations = {
  /**
   * During a transfer, the leader confirms a read with a heartbeat round that it sent before the read arrived
   * (tikv/tikv#4680). Triggered when the responses to that round are delayed.
   */
  'shares-an-open-round-while-handing-over': { parts: withCore(JoinsOpenRound) },
  /**
   * The leader keeps appending writes during a leadership transfer (hashicorp/raft#487). If a client writes
   * at that moment, the target's log falls behind, and the target loses the election.
   */
  'writes-while-handing-over': { parts: withCore(WritesWhileHandingOver) },
  /**
   * The leader does not vote for the target of its own transfer (canonical/raft#139). Triggered when the
   * target needs that vote for a majority.
   */
  'refuses-its-successor': {
    parts: rewriteIncoming((message, { status }) =>
      message.kind === 'vote-request' && status.role === 'leader' ? { ...message, transfer: false } : message,
    ),
  },
};
