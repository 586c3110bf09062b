/** Mutants based on public bug reports in which a node withholds a response, or sends an incorrect one. */
import type { Effects, Input } from '@raft-lab/node/core/effects.ts';
import type { LogIndex, NodeId, Term } from '@raft-lab/node/core/ids.ts';
import { Raft } from '@raft-lab/node/core/raft.ts';
import type { RaftOptions } from '@raft-lab/node/core/state.ts';
import type { Mutations } from '@raft-lab/node/mutants/mutant.ts';
import { rewriteIncoming, withCore, withMessages } from '@raft-lab/node/mutants/interceptors.ts';
import { keyOf } from './key-of.ts';

/**
 * A faulty node that does not clear its vote in a new term. The node clears the vote only once a leader is
 * elected.
 */
class KeepsItsVote extends Raft {
  readonly #id: NodeId;
  readonly #vote: { given: NodeId | null };

  constructor(options: RaftOptions) {
    const vote: { given: NodeId | null } = { given: null };
    const { mayVote } = options.rules;
    const rules = {
      ...options.rules,
      mayVote: (votedFor: NodeId | null, candidate: NodeId): boolean => {
        if (!mayVote(votedFor, candidate) || !mayVote(vote.given, candidate)) return false;
        vote.given = candidate;
        return true;
      },
    };
    super({ ...options, rules });
    this.#id = options.id;
    this.#vote = vote;
  }

  override step(input: Input, nowMs?: number): void {
    const { electionsStarted } = this.status;
    super.step(input, nowMs);
    const { status } = this;
    if (status.electionsStarted !== electionsStarted) this.#vote.given = this.#id;
    if (status.leader !== null) this.#vote.given = null;
  }
}

/**
 * A faulty leader that reuses the read index of an unfinished ReadIndex request for all requests that arrive
 * in the meantime.
 */
class SharesReadIndex extends Raft {
  #batch: { readonly first: string; readonly index: LogIndex } | null = null;
  readonly #indexes = new Map<string, LogIndex>();

  override step(input: Input, nowMs?: number): void {
    if (input.kind === 'message' && input.message.kind === 'read-index') {
      const { role, term, commitIndex } = this.status;
      const { incarnation, attempt } = input.message;
      const requestKey = `${input.from} ${incarnation} ${attempt}`;
      if (role === 'leader' && this.snapshotPoint.base.term === term) {
        this.#batch ??= { first: requestKey, index: commitIndex };
        this.#indexes.set(requestKey, this.#batch.index);
      }
    }
    super.step(input, nowMs);
  }

  override takeEffects(): Effects {
    const effects = withMessages(super.takeEffects(), ({ to, message }) => {
      if (message.kind !== 'read-index-answer') return { to, message };
      const requestKey = `${to} ${message.incarnation} ${message.attempt}`;
      const index = this.#indexes.get(requestKey) ?? message.index;
      this.#indexes.delete(requestKey);
      if (this.#batch?.first === requestKey) this.#batch = null;
      return { to, message: { ...message, index } };
    });
    if (this.status.role !== 'leader') {
      this.#batch = null;
      this.#indexes.clear();
    }
    return effects;
  }
}

/**
 * A faulty leader that never responds to some retried requests. If an earlier leader appended the original
 * request and that entry is not applied yet, this leader sets the retry aside and never resumes it.
 */
class DefersRetries extends Raft {
  /** Unapplied entries that have an idempotency key. */
  readonly #open = new Map<LogIndex, { readonly term: Term; readonly key: string }>();
  readonly #deferred = new Set<string>();

  override step(input: Input, nowMs?: number): void {
    const { role, term } = this.status;
    if (role !== 'leader') this.#deferred.clear();
    const command =
      input.kind === 'propose'
        ? input.command
        : input.kind === 'message' && input.message.kind === 'forward'
          ? input.message.command
          : null;
    const key = command === null ? null : keyOf(command);
    if (role === 'leader' && key !== null) {
      const isOpen = [...this.#open.values()].some((entry) => entry.key === key && entry.term < term);
      if (isOpen) this.#deferred.add(key);
      if (this.#deferred.has(key)) return;
    }
    super.step(input, nowMs);
  }

  override takeEffects(): Effects {
    const effects = super.takeEffects();
    const { append, apply, restore } = effects;
    const from = append?.truncateFrom ?? Infinity;
    const applied = apply.at(-1)?.index ?? restore?.base.index ?? 0;
    for (const { index, term, payload } of append?.entries ?? []) {
      const key = payload.kind === 'command' ? keyOf(payload.command) : null;
      this.#open.delete(index);
      if (key !== null) this.#open.set(index, { term, key });
    }
    const written = new Set(append?.entries.map(({ index }) => index));
    for (const index of this.#open.keys()) {
      if (index <= applied || (index >= from && !written.has(index))) this.#open.delete(index);
    }
    return effects;
  }
}

export const responses: Mutations = {
  /**
   * A candidate ignores pre-vote requests from nodes whose term is not higher than its own (rabbitmq/ra#439).
   * If the leader crashes under load and the node with the shorter log campaigns first, no leader is ever
   * elected.
   */
  'ignores-pre-votes-as-candidate': {
    parts: rewriteIncoming((message, { status }) => {
      if (message.kind !== 'vote-request' || !message.pre || status.role !== 'candidate') return message;
      // A pre-vote request carries the sender's current term plus one.
      return message.term - 1 > status.term ? message : null;
    }),
  },
  /**
   * A node that voted in a failed election votes for no other candidate in later terms
   * (butaneprotocol/oracles#18). If the leader is lost and the vote is split, no leader is ever elected.
   */
  'keeps-its-vote-until-somebody-leads': { parts: withCore(KeepsItsVote) },
  /**
   * The leader reuses the read index of an unfinished ReadIndex request for all requests that arrive in the
   * meantime (tikv/tikv#7995). With concurrent writes, a read on a follower can miss an acknowledged write.
   */
  'gives-later-reads-the-index-of-the-first': { parts: withCore(SharesReadIndex) },
  /**
   * Followers reject vote requests while they have a live leader, even requests from the target of a
   * leadership transfer (baidu/braft#262). Only the old leader votes for the target, which is not enough in a
   * cluster of five.
   */
  'refuses-the-chosen-successor-as-follower': {
    parts: rewriteIncoming((message, { status }) =>
      message.kind === 'vote-request' && status.role !== 'leader' ? { ...message, transfer: false } : message,
    ),
  },
  /**
   * A new leader defers a retried request until the original is applied, and then never responds
   * (atomix/atomix#466). Triggered when a client retries with the same idempotency key just after the leader
   * crashed.
   */
  'drops-deferred-retries': { parts: withCore(DefersRetries) },
};
