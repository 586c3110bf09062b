/** Mutants based on public bug reports in which a lagging node never catches up. */
import { isMember, isVoter } from '@raft-lab/node/core/configuration.ts';
import type { Effects, Input } from '@raft-lab/node/core/effects.ts';
import type { LogIndex } from '@raft-lab/node/core/ids.ts';
import type { Progress } from '@raft-lab/node/core/progress.ts';
import type { Mutations } from '@raft-lab/node/mutants/mutant.ts';
import { rewriteIncoming, withCore, withMessages } from '@raft-lab/node/mutants/interceptors.ts';
import { ExtensibleRaft } from './extensible-raft.ts';

class DiesOfMiddleChunks extends ExtensibleRaft {
  #hasBegun = false;

  override step(input: Input, nowMs?: number): void {
    if (input.kind === 'message' && input.message.kind === 'snapshot-chunk') {
      this.#hasBegun ||= input.message.offset === 0;
      if (!this.#hasBegun) throw new Error('The first chunk of this snapshot is missing.');
    }
    super.step(input, nowMs);
  }
}

class TakesOldConfigurationForRemoval extends ExtensibleRaft {
  #hasLeft = false;

  override takeEffects(): Effects {
    const effects = super.takeEffects();
    this.#hasLeft ||= effects.apply.some(
      ({ payload }) => payload.kind === 'configuration' && !isMember(payload.configuration, this.state.id),
    );
    return this.#hasLeft ? withMessages(effects, () => null) : effects;
  }
}

class JamsItsPipeline extends ExtensibleRaft {
  /**
   * For each peer, the `prevLogIndex` of the latest non-empty append that was sent to it. The key is the
   * peer's `Progress` object, which is replaced at each election, so values from earlier terms are dropped.
   */
  readonly #latest = new WeakMap<Progress, LogIndex>();
  readonly #jammed = new WeakSet<Progress>();

  override step(input: Input, nowMs?: number): void {
    const { role, term } = this.state;
    if (input.kind === 'message' && input.message.kind === 'append-reject' && role.kind === 'leader') {
      const { rejected } = input.message;
      const progress = role.progress.get(input.from);
      if (input.message.term === term && progress?.state === 'replicate' && rejected > progress.match) {
        if ((this.#latest.get(progress) ?? 0) > rejected) this.#jammed.add(progress);
      }
    }
    super.step(input, nowMs);
  }

  override takeEffects(): Effects {
    return withMessages(super.takeEffects(), (outgoing) => {
      const { role } = this.state;
      const { to, message } = outgoing;
      const progress = role.kind === 'leader' ? role.progress.get(to) : undefined;
      if (progress === undefined) return outgoing;
      if (message.kind === 'append' && message.entries.length > 0) {
        this.#latest.set(progress, message.previous.index);
      }
      const replicates = message.kind === 'append' || message.kind === 'snapshot-chunk';
      return replicates && this.#jammed.has(progress) ? null : outgoing;
    });
  }
}

class StaysCandidateInSnapshot extends ExtensibleRaft {
  override step(input: Input, nowMs?: number): void {
    const { role, incoming, term } = this.state;
    const isStuck = role.kind === 'pre-candidate' && incoming !== null;
    if (!isStuck || input.kind !== 'message' || input.message.term > term) super.step(input, nowMs);
  }
}

export const laggingNodeBugs: Mutations = {
  /**
   * A leader stops replicating to a follower that rejects one of several pipelined appends
   * (hashicorp/raft#612).
   */
  'jams-its-pipeline-at-a-rejection': { parts: withCore(JamsItsPipeline) },
  /**
   * A follower that times out between two snapshot chunks ignores its leader from then on
   * (vesoft-inc/nebula#1769).
   */
  'stays-candidate-in-a-snapshot': { parts: withCore(StaysCandidateInSnapshot) },
  /**
   * A pre-vote rejection carries a higher term, but the node does not adopt that term
   * (databendlabs/openraft#1796). The bug shows when there is no leader from which the node could learn the
   * term.
   */
  'learns-no-term-from-refused-pre-votes': {
    parts: rewriteIncoming((message, { status }) =>
      message.kind === 'stale' && status.role !== 'leader' ? null : message,
    ),
  },
  /**
   * A node crashes if the first snapshot chunk that it receives is from the middle of the snapshot
   * (logcabin/logcabin#174). This happens when the node restarts during the snapshot transfer.
   */
  'dies-of-a-resumed-snapshot': { parts: withCore(DiesOfMiddleChunks) },
  /**
   * A voter ignores a snapshot if the snapshot's configuration demotes the voter to a learner
   * (etcd-io/etcd#10864). The bug shows when the voter has missed the log entry with the demotion.
   */
  'refuses-snapshots-that-demote-it': {
    parts: rewriteIncoming((message, { status }) =>
      message.kind === 'snapshot-chunk' && !isVoter(message.configuration, status.id) ? null : message,
    ),
  },
  /**
   * A new node applies a configuration entry from before it joined. That configuration does not list the
   * node, so the node concludes that it was removed (eBay/NuRaft#78).
   */
  'takes-an-old-configuration-for-its-removal': { parts: withCore(TakesOldConfigurationForRemoval) },
};
