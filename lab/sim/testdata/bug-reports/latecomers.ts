/** Wrong nodes after public bug reports: they have missed something, and never catch up. */
import { isMember, isVoter } from '@raft-lab/node/core/configuration.ts';
import type { Effects, Input } from '@raft-lab/node/core/effects.ts';
import type { Mutations } from '@raft-lab/node/mutants/mutant.ts';
import { hears, withCore, withMessages } from '@raft-lab/node/mutants/wrong-core.ts';
import { OpenRaft } from './open-raft.ts';

class DiesOfMiddleChunks extends OpenRaft {
  #hasBegun = false;

  override step(input: Input, nowMs?: number): void {
    if (input.kind === 'message' && input.message.kind === 'snapshot-chunk') {
      this.#hasBegun ||= input.message.offset === 0;
      if (!this.#hasBegun) throw new Error('The beginning of this snapshot is missing.');
    }
    super.step(input, nowMs);
  }
}

class TakesOldConfigurationForRemoval extends OpenRaft {
  #hasLeft = false;

  override takeEffects(): Effects {
    const effects = super.takeEffects();
    this.#hasLeft ||= effects.apply.some(
      ({ payload }) => payload.kind === 'configuration' && !isMember(payload.configuration, this.state.id),
    );
    return this.#hasLeft ? withMessages(effects, () => null) : effects;
  }
}

export const latecomers: Mutations = {
  /** A refused pre-vote does not tell it the later term (databendlabs/openraft#1796). It shows when nobody leads. */
  'learns-no-term-from-refused-pre-votes': {
    parts: hears((message, { status }) => (message.kind === 'stale' && status.role !== 'leader' ? null : message)),
  },
  /** It ends at a piece from the middle of a snapshot (logcabin/logcabin#174). It shows after a restart. */
  'dies-of-a-resumed-snapshot': { parts: withCore(DiesOfMiddleChunks) },
  /** A voter ignores a snapshot in which it is a learner (etcd-io/etcd#10864). It shows when it missed that change. */
  'refuses-snapshots-that-demote-it': {
    parts: hears((message, { status }) =>
      message.kind === 'snapshot-chunk' && !isVoter(message.configuration, status.id) ? null : message,
    ),
  },
  /** A newcomer takes a configuration from before its time for its removal (eBay/NuRaft#78). */
  'takes-an-old-configuration-for-its-removal': { parts: withCore(TakesOldConfigurationForRemoval) },
};
