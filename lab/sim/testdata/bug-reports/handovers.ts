/** Wrong nodes after public bug reports: they err when they hand over. */
import type { Input } from '@raft-lab/node/core/effects.ts';
import type { Mutations } from '@raft-lab/node/mutants/mutant.ts';
import { hears, withCore } from '@raft-lab/node/mutants/wrong-core.ts';
import { OpenRaft } from './open-raft.ts';

class WritesWhileHandingOver extends OpenRaft {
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

class JoinsOpenRound extends OpenRaft {
  override step(input: Input, nowMs?: number): void {
    const { role } = this.state;
    if (input.kind === 'read' && role.kind === 'leader' && role.transfer !== null) {
      const open = role.rounds.pop();
      if (open !== undefined) {
        role.rounds.push({ ...open, readers: [...open.readers, { kind: 'local', requests: [input.request] }] });
        return;
      }
    }
    super.step(input, nowMs);
  }
}

export const handovers: Mutations = {
  /**
   * A leader that hands over lets a read share a round of heartbeats that has left already (tikv/tikv#4680). It shows
   * when the answers to that round are late.
   */
  'shares-an-open-round-while-handing-over': { parts: withCore(JoinsOpenRound) },
  /**
   * A leader appends writes while it hands over (hashicorp/raft#487). It shows when a client writes then: the
   * successor's log is too old for the others.
   */
  'writes-while-handing-over': { parts: withCore(WritesWhileHandingOver) },
  /**
   * A leader does not vote for the node that it has told to lead (canonical/raft#139). It shows when that vote
   * is needed for a majority.
   */
  'refuses-its-successor': {
    parts: hears((message, { status }) =>
      message.kind === 'vote-request' && status.role === 'leader' ? { ...message, transfer: false } : message,
    ),
  },
};
