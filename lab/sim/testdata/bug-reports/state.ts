/** Mutants based on public bug reports in which a node's state does not match its log. */
import type { Configuration } from '@raft-lab/node/core/configuration.ts';
import type { Effects, Input } from '@raft-lab/node/core/effects.ts';
import type { Entry, Snapshot } from '@raft-lab/node/core/entry.ts';
import type { LogIndex } from '@raft-lab/node/core/ids.ts';
import type { Outgoing } from '@raft-lab/node/core/messages.ts';
import { Raft } from '@raft-lab/node/core/raft.ts';
import type { RaftOptions } from '@raft-lab/node/core/state.ts';
import type { Mutations } from '@raft-lab/node/mutants/mutant.ts';
import { withCore, withMessages } from '@raft-lab/node/mutants/interceptors.ts';
import { Registers } from '@raft-lab/node/registers/registers.ts';
import { ExtensibleRaft } from './extensible-raft.ts';

/**
 * A faulty leader that responds to ReadIndex requests with its persisted commit index, which can be outdated.
 * It does so until that index covers an entry of the leader's own term.
 */
class ReadsSavedCommit extends Raft {
  #saved: LogIndex;
  #firstOfTerm = 0;

  constructor(options: RaftOptions) {
    super(options);
    this.#saved = options.recovered.hardState.commit;
  }

  override takeEffects(): Effects {
    const effects = super.takeEffects();
    const { append } = effects;
    const first = append?.entries.find(({ payload }) => payload.kind === 'no-op');
    if (first !== undefined && this.status.role === 'leader') this.#firstOfTerm = first.index;
    const index = this.#saved;
    this.#saved = append?.hardState?.commit ?? index;
    if (index >= this.#firstOfTerm) return effects;
    return withMessages(effects, ({ to, message }) => ({
      to,
      message: message.kind === 'read-index-answer' ? { ...message, index } : message,
    }));
  }
}

/**
 * A faulty node that reuses the configuration of its first snapshot in all later snapshots, instead of the
 * current configuration.
 */
class KeepsFirstConfiguration extends Raft {
  #noted: Configuration | null;

  constructor(options: RaftOptions) {
    super(options);
    this.#noted = options.recovered.snapshot?.configuration ?? null;
  }

  override get snapshotPoint(): Omit<Snapshot, 'data'> {
    const { base, configuration } = super.snapshotPoint;
    this.#noted ??= configuration;
    return { base, configuration: this.#noted };
  }

  override step(input: Input, nowMs?: number): void {
    if (input.kind === 'snapshot-stored') this.#noted = input.snapshot.configuration;
    super.step(input, nowMs);
  }
}

/**
 * A faulty node that activates the last configuration in its log at startup, even if that entry is
 * uncommitted. The node never reverts to an earlier configuration.
 */
class BeginsWithLastConfiguration extends Raft {
  constructor(options: RaftOptions) {
    const { recovered, rules } = options;
    const [last] = recovered.entries.flatMap(configurationIn).slice(-1);
    super({
      ...options,
      recovered: { ...recovered, configuration: last ?? recovered.configuration },
      rules: {
        ...rules,
        mayFollow: (previous, next) => next.index > previous.index && rules.mayFollow(previous, next),
      },
    });
  }
}

function configurationIn({ index, payload }: Entry): Configuration[] {
  return payload.kind === 'configuration' ? [{ ...payload.configuration, index }] : [];
}

/**
 * A faulty node that keeps using an uncommitted configuration after a snapshot has replaced the
 * configuration's log entry.
 */
class KeepsReplacedConfiguration extends ExtensibleRaft {
  override step(input: Input, nowMs?: number): void {
    const { log, configuration: before } = this.state;
    const latest = log
      .slice(log.base.index + 1, log.lastIndex, Infinity)
      .flatMap(configurationIn)
      .at(-1);
    super.step(input, nowMs);
    if (input.kind !== 'snapshot-stored' || this.state.configuration === before || latest === undefined)
      return;
    if (latest.index <= input.snapshot.base.index) this.state.configuration = latest;
  }
}

/**
 * A faulty node that reacts to TimeoutNow with a pre-vote instead of an election. Its term does not increase,
 * so a message from the old leader can still cancel the leadership transfer.
 */
class PreVotesOnTransfer extends Raft {
  readonly #electionTicksMax: number;
  #takesOver = false;
  #votes: Outgoing[] = [];

  constructor(options: RaftOptions) {
    super(options);
    this.#electionTicksMax = options.timing.electionTicksMax;
  }

  override step(input: Input, nowMs?: number): void {
    const { role, term, lastLogIndex } = this.status;
    const message = input.kind === 'message' ? input.message : null;
    if (message?.kind === 'timeout-now' && message.term === term && role === 'follower') {
      this.#takesOver = true;
      for (let left = this.#electionTicksMax; left > 0 && this.status.role === 'follower'; left -= 1) {
        super.step({ kind: 'tick', missed: 0 }, nowMs);
      }
    } else if (
      input.kind === 'message' &&
      message?.kind === 'vote-request' &&
      message.pre &&
      message.transfer &&
      message.term > term &&
      message.last.index >= lastLogIndex
    ) {
      // Voters grant the pre-vote despite having a live leader, because the leader requested the transfer.
      const committed = this.snapshotPoint.base;
      this.#votes.push({
        to: input.from,
        message: { kind: 'vote', term: message.term, voterTerm: term, pre: true, granted: true, committed },
      });
    } else super.step(input, nowMs);
  }

  override takeEffects(): Effects {
    const effects = super.takeEffects();
    if (this.status.role !== 'candidate') this.#takesOver = false;
    const votes = this.#votes;
    this.#votes = [];
    const transfer = this.#takesOver;
    const sent = withMessages(effects, ({ to, message }) => ({
      to,
      message: message.kind === 'vote-request' && transfer ? { ...message, transfer } : message,
    }));
    return { ...sent, send: [...sent.send, ...votes] };
  }
}

/**
 * A faulty state machine: installing a received snapshot advances its applied index, but leaves its registers
 * unchanged.
 */
class InstallsIndexAlone extends Registers {
  override restore(bytes: Uint8Array): void {
    if (this.appliedIndex === 0) {
      super.restore(bytes);
      return;
    }
    const state = this.snapshot().slice();
    // The applied index is the first six bytes of a snapshot.
    state.set(bytes.subarray(0, 6));
    super.restore(state);
  }
}

export const state: Mutations = {
  // A new leader serves followers' reads at its persisted commit index, which can lag behind its real commit
  // index (tikv#9208). It does so until the persisted index covers an entry of the leader's own term.
  'reads-with-the-saved-commit': {
    parts: withCore(ReadsSavedCommit),
  },
  // Snapshot metadata gets a new index but keeps the old members (pikiwidb-raft#385). A node that starts from
  // the snapshot misses the membership changes in between.
  'snapshots-with-old-members': {
    rules: { isFor: () => true },
    parts: withCore(KeepsFirstConfiguration),
  },
  // Installing a snapshot advances the commit and applied indexes without loading the data (nodedb#162), so
  // the registers keep their old values.
  'installs-the-index-alone': {
    parts: () => ({ createRegisters: () => new InstallsIndexAlone() }),
  },
  // At startup, a node activates the last configuration entry in its log, even if the entry is uncommitted.
  // If the entry is later truncated, the node cannot revert to the previous configuration
  // (canonical/raft#250).
  'begins-with-an-uncommitted-configuration': {
    parts: withCore(BeginsWithLastConfiguration),
  },
  // A snapshot replaces a log that contains an uncommitted configuration, but the node keeps using that
  // configuration (databendlabs/openraft#1808).
  'keeps-a-replaced-configuration': {
    parts: withCore(KeepsReplacedConfiguration),
  },
  // The target of a leadership transfer requests pre-votes instead of starting a new term. A heartbeat from
  // the old leader then turns the target back into a follower (canonical/raft#203).
  'pre-votes-on-transfer': {
    parts: withCore(PreVotesOnTransfer),
  },
};
