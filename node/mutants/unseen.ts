/**
 * Held-out mutants for a blind test. They were written without knowledge of how the lab identifies the
 * violated rule, so the lab was not tuned to them.
 */
import type { Effects, Input } from '../core/effects.ts';
import type { Entry } from '../core/entry.ts';
import type { LogIndex } from '../core/ids.ts';
import type { Append, AppendAck, Outgoing } from '../core/messages.ts';
import { quorumValue } from '../core/quorum.ts';
import { Raft } from '../core/raft.ts';
import type { RaftOptions } from '../core/state.ts';
import { decodeCommand } from '../registers/command.ts';
import type { AppliedCommand } from '../registers/registers.ts';
import { Registers } from '../registers/registers.ts';
import { recoversWith } from './durability.ts';
import type { Mutations } from './mutant.ts';
import { inEachHalf, majorityOf } from './quorums.ts';
import { rewriteEffects, overrideRules, rewriteIncoming, withCore } from './interceptors.ts';

/** A leader that, after it is deposed, resends its last appends labelled with the new term. */
class SendsLate extends Raft {
  #last: readonly Outgoing[] = [];
  #ledTerm = 0;

  override takeEffects(): Effects {
    const effects = super.takeEffects();
    const { role, term } = this.status;
    if (role === 'leader') {
      const appends = effects.send.filter(({ message }) => message.kind === 'append');
      if (appends.length > 0) this.#last = appends;
      this.#ledTerm = term;
      return effects;
    }
    if (term === this.#ledTerm) return effects;
    const late = this.#last.map(({ to, message }) => ({ to, message: { ...message, term } }));
    this.#last = [];
    return { ...effects, send: [...effects.send, ...late] };
  }
}

/** A faulty leader that keeps its new entries only in memory, and persists them when it steps down. */
class SavesAsFollower extends Raft {
  #unsaved: readonly Entry[] = [];

  override takeEffects(): Effects {
    const effects = super.takeEffects();
    const { append } = effects;
    if (!append?.hardState) return effects;
    const { truncateFrom, hardState } = append;
    const kept = this.#unsaved.filter(({ index }) => index < (truncateFrom ?? Infinity));
    const entries = [...kept, ...append.entries];
    const isLeader = this.status.role === 'leader';
    this.#unsaved = isLeader ? entries : [];
    const [first] = this.#unsaved;
    if (first === undefined) return { ...effects, append: { ...append, entries } };
    // The persisted commit index must not exceed the last persisted entry.
    const commit = Math.min(hardState.commit, first.index - 1);
    return { ...effects, append: { ...append, entries: [], hardState: { ...hardState, commit } } };
  }
}

/** After a restart, does not reapply the entries that were already committed. */
class BeginsApplied extends Raft {
  #hasBegun = false;

  override takeEffects(): Effects {
    const effects = super.takeEffects();
    const apply = this.#hasBegun ? effects.apply : [];
    this.#hasBegun = true;
    return { ...effects, apply };
  }
}

/** As a follower, appends its clients' commands to its own log as if the leader had sent them. */
class AppendsAsFollower extends Raft {
  override step(input: Input, nowMs?: number): void {
    const { leader, role, term, lastLogIndex } = this.status;
    if (input.kind === 'propose' && role === 'follower' && leader !== null) {
      const { command } = input;
      const entry: Entry = { index: lastLogIndex + 1, term, payload: { kind: 'command', command } };
      const previous = { index: 0, term: 0 };
      const append: Append = { kind: 'append', term, previous, entries: [entry], commit: 0 };
      super.step({ kind: 'message', from: leader, message: append }, nowMs);
    }
    super.step(input, nowMs);
  }
}

/** Counts acknowledgements instead of distinct voters, so one follower can make up a quorum. */
class CountsAcks extends Raft {
  readonly #acks: AppendAck[];

  constructor(options: RaftOptions) {
    const acks: AppendAck[] = [];
    const replicatedIndex = inEachHalf((voters, matchOf) => {
      const held: LogIndex[] = [matchOf(options.id), ...acks.map(({ matched }) => matched)];
      return held.sort((a, b) => b - a)[majorityOf(voters) - 1] ?? 0;
    });
    super({ ...options, rules: { ...options.rules, replicatedIndex } });
    this.#acks = acks;
  }

  override step(input: Input, nowMs?: number): void {
    if (input.kind === 'message' && input.message.kind === 'append-ack') {
      if (this.#acks[0]?.term !== input.message.term) this.#acks.length = 0;
      this.#acks.push(input.message);
    }
    super.step(input, nowMs);
  }
}

/**
 * Correctly skips a retried compare-and-set, but recomputes the response from the register's current value
 * instead of returning the cached response.
 */
class RecomputesResults extends Registers {
  override apply(entry: Entry): AppliedCommand | null {
    if (entry.payload.kind !== 'command') return super.apply(entry);
    const { operation } = decodeCommand(entry.payload.command);
    const value = this.read(operation.key);
    const applied = super.apply(entry);
    const isRepeated =
      operation.kind === 'cas' && applied?.answer.kind === 'swapped' && value !== operation.from;
    return isRepeated ? { ...applied, answer: { kind: 'not-swapped', value } } : applied;
  }
}

export const unseen: Mutations = {
  // Elections

  'compares-last-terms-only': { rules: { isUpToDate: (candidate, voter) => candidate.term >= voter.term } },
  'breaks-ties-by-name': {
    rules: { mayVote: (votedFor, candidate) => votedFor === null || candidate >= votedFor },
  },
  'sends-late-in-new-term': { parts: withCore(SendsLate) },

  // Persistence

  'saves-as-follower-only': { parts: withCore(SavesAsFollower) },
  'begins-as-if-applied': { parts: withCore(BeginsApplied) },
  'forgets-no-ops': {
    parts: recoversWith(({ entries: held, hardState, ...recovered }) => {
      const { index } = recovered.base;
      const entries = held
        .filter(({ payload }) => payload.kind !== 'no-op')
        .map((entry, offset) => ({ ...entry, index: index + 1 + offset }));
      const commit = Math.min(hardState.commit, index + entries.length);
      return { ...recovered, entries, hardState: { ...hardState, commit } };
    }),
  },

  // Replication

  'appends-as-follower': { parts: withCore(AppendsAsFollower) },
  'appends-at-its-end': {
    parts: rewriteIncoming((message, { status: { lastLogIndex } }) => {
      if (message.kind !== 'append') return message;
      const entries = message.entries.map((entry, offset) => ({
        ...entry,
        index: lastLogIndex + 1 + offset,
      }));
      return { ...message, entries };
    }),
  },
  'leaves-gaps': { rules: { agrees: (held, sent) => held === undefined || held === sent } },

  // Commitment

  'counts-answers-not-voters': { parts: withCore(CountsAcks) },
  'commits-all-that-follows': {
    parts: overrideRules((_, self) => ({
      replicatedIndex: (configuration, matchOf) => {
        const { commitIndex, lastLogIndex } = self().status;
        const index = quorumValue(configuration, matchOf);
        return index > commitIndex ? lastLogIndex : index;
      },
    })),
  },
  'applies-last-only': {
    parts: rewriteEffects((effects) => ({ ...effects, apply: effects.apply.slice(-1) })),
  },

  // Reads

  'outlives-its-lease': {
    parts: () => ({ createRaft: (options) => new Raft({ ...options, leaseMs: 2_000 }) }),
  },

  // Snapshots

  'installs-without-restoring': {
    parts: rewriteEffects((effects, { status }) =>
      status.snapshotsInstalled > 0 ? { ...effects, restore: null } : effects,
    ),
  },

  // Clients

  'answers-repetitions-anew': { parts: () => ({ createRegisters: () => new RecomputesResults() }) },

  // Membership

  'begins-with-first-configuration': {
    parts: recoversWith((recovered, { firstConfiguration }) => ({
      ...recovered,
      configuration: firstConfiguration,
    })),
  },
};
