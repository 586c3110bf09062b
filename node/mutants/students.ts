/** Mutants with bugs that are typical of a first Raft implementation. */
import { isMember } from '../core/configuration.ts';
import type { Effects, Input, RequestId } from '../core/effects.ts';
import type { Entry } from '../core/entry.ts';
import type { LogIndex, NodeId, Term } from '../core/ids.ts';
import type { Vote } from '../core/messages.ts';
import { countVotes, quorumValue } from '../core/quorum.ts';
import { Raft } from '../core/raft.ts';
import { ByteReader, ByteWriter } from '../encoding/bytes.ts';
import type { AppliedCommand } from '../registers/registers.ts';
import { Registers } from '../registers/registers.ts';
import { withoutSession } from './clients.ts';
import { recoversWith } from './durability.ts';
import type { Mutations } from './mutant.ts';
import { heldBy, inEachHalf, majorityOf } from './quorums.ts';
import {
  overrideRules,
  rewriteIncoming,
  rewriteHardState,
  rewriteOutgoing,
  withCore,
} from './interceptors.ts';

/** Counts votes from earlier elections as if they were granted in the current term. */
class KeepsVotes extends Raft {
  readonly #votes = new Map<NodeId, Vote>();

  override step(input: Input, nowMs?: number): void {
    super.step(input, nowMs);
    if (input.kind !== 'message' || input.message.kind !== 'vote') return;
    const { from, message } = input;
    if (message.pre || !message.granted) return;
    this.#votes.set(from, message);
    for (const [voter, vote] of this.#votes) {
      super.step({ ...input, from: voter, message: { ...vote, term: message.term } }, nowMs);
    }
  }
}

/** Does not reset its peers' match indexes when it becomes leader again. */
class KeepsMatches extends Raft {
  readonly #matched = new Map<NodeId, LogIndex>();
  #ledTerm: Term = 0;

  override step(input: Input, nowMs?: number): void {
    super.step(input, nowMs);
    if (input.kind === 'message' && input.message.kind === 'append-ack') {
      this.#matched.set(input.from, input.message.matched);
    }
    const { role, term, lastLogIndex } = this.status;
    if (role !== 'leader' || term === this.#ledTerm) return;
    this.#ledTerm = term;
    for (const [from, held] of this.#matched) {
      const matched = Math.min(held, lastLogIndex);
      super.step({ kind: 'message', from, message: { kind: 'append-ack', term, matched } }, nowMs);
    }
  }
}

/** Serves reads from local state when it is not the leader. */
class ReadsAtFollowers extends Raft {
  readonly #reads: RequestId[] = [];

  override step(input: Input, nowMs?: number): void {
    if (input.kind === 'read' && this.status.role !== 'leader') this.#reads.push(input.request);
    else super.step(input, nowMs);
  }

  override takeEffects(): Effects {
    const effects = super.takeEffects();
    return { ...effects, reads: [...effects.reads, ...this.#reads.splice(0)] };
  }
}

class SnapshotsWithoutSessions extends Registers {
  override snapshot(): Uint8Array {
    const reader = new ByteReader(super.snapshot());
    const writer = new ByteWriter(65_536);
    writer.u48(reader.u48());
    writer.u32(reader.u32());
    const registers = reader.u32();
    writer.u32(registers);
    for (let texts = 2 * registers; texts > 0; texts -= 1) writer.text(reader.text());
    const sessions = 0;
    writer.u32(sessions);
    return writer.finish();
  }
}

/** Deduplicates only a client's latest request, and applies retries of older requests again. */
class KnowsLatestOnly extends Registers {
  override apply(entry: Entry): AppliedCommand | null {
    const applied = super.apply(entry);
    return applied?.answer.kind === 'superseded' ? super.apply(withoutSession(entry)) : applied;
  }
}

export const students: Mutations = {
  // Elections

  'votes-as-candidate': {
    parts: overrideRules(({ id, rules }) => ({
      mayVote: (votedFor, candidate) => rules.mayVote(votedFor === id ? null : votedFor, candidate),
    })),
  },
  'compares-with-what-it-applied': {
    parts: overrideRules(({ rules }, self) => ({
      isUpToDate: (candidate) => rules.isUpToDate(candidate, self().snapshotPoint.base),
    })),
  },
  'keeps-votes-of-lost-elections': { parts: withCore(KeepsVotes) },

  // Persistence

  'saves-term-without-vote': {
    parts: rewriteHardState((hardState, { status }) =>
      hardState.term > status.term ? { ...hardState, votedFor: null } : hardState,
    ),
  },
  'saves-entries-before-term': {
    parts: ({ openStorage }) => ({
      openStorage: async (options) => {
        const { log, recovered } = await openStorage(options);
        const append = log.append.bind(log);
        let saved = recovered.hardState;
        log.append = (write, done) => {
          const { hardState } = write;
          append({ ...write, hardState: hardState && saved }, done);
          if (hardState === null) return;
          saved = hardState;
          append({ base: null, truncateFrom: null, entries: [], hardState }, () => undefined);
        };
        return { log, recovered };
      },
    }),
  },
  'begins-with-all-committed': {
    parts: recoversWith(({ hardState, ...recovered }) => {
      const commit = (recovered.entries.at(-1) ?? recovered.base).index;
      return { ...recovered, hardState: { ...hardState, commit } };
    }),
  },
  'begins-with-committed-only': {
    parts: recoversWith(({ entries, ...recovered }) => ({
      ...recovered,
      entries: entries.filter(({ index }) => index <= recovered.hardState.commit),
    })),
  },

  // Replication

  'never-rejects': {
    parts: rewriteOutgoing(({ to, message }) => {
      if (message.kind !== 'append-reject') return { to, message };
      return { to, message: { kind: 'append-ack', term: message.term, matched: message.rejected } };
    }),
  },
  'takes-next-for-matched': {
    parts: rewriteIncoming((message) =>
      message.kind === 'append-reject'
        ? { kind: 'append-ack', term: message.term, matched: message.hint.index }
        : message,
    ),
  },
  'sends-entries-as-its-own': {
    parts: rewriteOutgoing(({ to, message }) => {
      if (message.kind !== 'append') return { to, message };
      const entries = message.entries.map((entry) => ({ ...entry, term: message.term }));
      return { to, message: { ...message, entries } };
    }),
  },
  'keeps-matches-of-earlier-terms': { parts: withCore(KeepsMatches) },

  // Commitment

  'commits-with-half': {
    rules: {
      replicatedIndex: inEachHalf((voters, matchOf) => heldBy(Math.ceil(voters.length / 2), voters, matchOf)),
    },
  },
  'commits-with-those-who-answer': {
    rules: {
      replicatedIndex: ({ voters, outgoing, ...configuration }, matchOf) => {
        const hasResponded = (voter: NodeId): boolean => matchOf(voter) > 0;
        const responsive = { voters: voters.filter(hasResponded), outgoing: outgoing.filter(hasResponded) };
        return quorumValue({ ...configuration, ...responsive }, matchOf);
      },
    },
  },
  'counts-itself-twice': {
    parts: overrideRules(({ id }) => ({
      replicatedIndex: inEachHalf((voters, matchOf) => heldBy(majorityOf(voters), [...voters, id], matchOf)),
    })),
  },

  // Reads

  'reads-at-followers': { parts: withCore(ReadsAtFollowers) },
  'tells-read-index-as-follower': {
    parts: rewriteOutgoing(({ to, message }, { status: { term, commitIndex: index } }) => {
      if (message.kind !== 'read-index-refused') return { to, message };
      const { incarnation, attempt } = message;
      return { to, message: { kind: 'read-index-answer', term, incarnation, attempt, index } };
    }),
  },

  // Snapshots

  'snapshots-without-sessions': { parts: () => ({ createRegisters: () => new SnapshotsWithoutSessions() }) },
  'installs-without-configuration': {
    parts: rewriteIncoming((message, { snapshotPoint: { configuration }, status }) =>
      message.kind === 'snapshot-chunk' && isMember(configuration, status.id)
        ? { ...message, configuration }
        : message,
    ),
  },

  // Clients

  'knows-latest-request-only': { parts: () => ({ createRegisters: () => new KnowsLatestOnly() }) },

  // Membership

  'decides-by-new-half': {
    rules: {
      countVotes: (configuration, voteOf) => countVotes({ ...configuration, outgoing: [] }, voteOf),
      replicatedIndex: (configuration, matchOf) => quorumValue({ ...configuration, outgoing: [] }, matchOf),
    },
  },
};
