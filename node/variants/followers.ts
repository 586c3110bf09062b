/** Variants that differ in how a follower handles appends. Each includes what its leader must do to cope. */
import type { Input } from '../core/effects.ts';
import type { LogIndex, NodeId } from '../core/ids.ts';
import type { Append, Heartbeat } from '../core/messages.ts';
import type { State } from '../core/state.ts';
import type { PartialAck } from '../transport/rpc/incoming-calls.ts';
import { previousOf } from '../transport/rpc/parts.ts';
import { progressOf } from './state-queries.ts';
import type { Step, Variant, Variants } from './variant.ts';

interface ReceivedAppend {
  readonly from: NodeId;
  readonly message: Append;
}

/** The most new entries that `accepts-part-of-append` takes from one append. */
const acceptedMax = 2;

/** Returns the input if it is an append that the term rules do not reject. */
function currentAppend(state: State, input: Input): ReceivedAppend | undefined {
  if (input.kind !== 'message' || input.message.kind !== 'append' || input.message.term < state.term)
    return undefined;
  return { from: input.from, message: input.message };
}

/** The consistency check. The RPC codec turns even an empty append that fails it into a heartbeat. */
function agreesWith({ commit, log }: State, heartbeat: Heartbeat): boolean {
  const { index, term } = previousOf(heartbeat);
  return index <= commit || log.termAt(index) === term;
}

/** Lets the core follow the sender and reset its election timer, without touching the log. */
function followSender({ from, message }: ReceivedAppend, next: Step): void {
  next({
    kind: 'message',
    from,
    message: { ...message, previous: { index: 0, term: 0 }, entries: [], commit: 0 },
  });
}

function acknowledgePart(state: State, { from, message }: ReceivedAppend, matched: LogIndex): void {
  const offered = message.previous.index + message.entries.length;
  const ack: PartialAck = { kind: 'append-ack', term: message.term, matched, offered };
  state.outbox.sendWhenDurable(from, ack);
}

/** @param index where the leader should try next */
function refuse(state: State, append: ReceivedAppend, index: LogIndex, next: Step): void {
  followSender(append, next);
  const hint = { index, term: state.log.termAt(index) ?? 0 };
  const rejected = append.message.previous.index;
  state.outbox.send(append.from, { kind: 'append-reject', term: state.term, rejected, hint });
}

/**
 * Refuses an append that starts below a committed index. The hint of the refusal points forward to that
 * index, and the leader takes such a hint as an acknowledgement.
 */
function refusesBelow(limitOf: (state: State) => LogIndex): Variant {
  return {
    hooks: (state) => ({
      step(input, next) {
        const append = currentAppend(state, input);
        const index = Math.min(limitOf(state), state.durability.index);
        if (append !== undefined && append.message.previous.index < index) {
          refuse(state, append, index, next);
        } else if (
          input.kind === 'message' &&
          input.message.kind === 'append-reject' &&
          input.message.hint.index > input.message.rejected
        ) {
          const { term, hint } = input.message;
          next({ ...input, message: { kind: 'append-ack', term, matched: hint.index } });
        } else next(input);
      },
    }),
  };
}

export const followers: Variants = {
  'accepts-part-of-append': {
    // A pipelining leader would send entries that no longer connect to the follower's log.
    needs: ['no-pipelining'],
    hooks: (state) => ({
      step(input, next) {
        const append = currentAppend(state, input);
        const firstNew =
          append?.message.entries.findIndex(
            ({ index, term }) => index > state.commit && state.log.termAt(index) !== term,
          ) ?? -1;
        if (append === undefined || firstNew < 0 || append.message.entries.length <= firstNew + acceptedMax) {
          next(input);
          return;
        }
        const { from, message } = append;
        const entries = message.entries.slice(0, firstNew + acceptedMax);
        next({ kind: 'message', from, message: { ...message, entries } });
        const last = message.previous.index + entries.length;
        if (state.role.kind !== 'follower' || state.role.verified < last) return;
        state.role.owesAck = false;
        acknowledgePart(state, append, state.role.verified);
      },
    }),
  },
  'acknowledges-commit-index': {
    hooks: (state) => ({
      step(input, next) {
        const append = currentAppend(state, input);
        if (append !== undefined && append.message.previous.index < state.commit) {
          followSender(append, next);
          acknowledgePart(state, append, state.commit);
        } else next(input);
      },
    }),
  },
  'refuses-below-commit': refusesBelow(({ commit }) => commit),
  'refuses-below-snapshot': refusesBelow(({ snapshot }) => snapshot?.base.index ?? 0),
  'truncates-when-refusing': {
    hooks: (state) => ({
      step(input, next) {
        next(input);
        const previous = currentAppend(state, input)?.message.previous;
        if (previous === undefined || previous.index <= state.commit) return;
        if ((state.log.termAt(previous.index) ?? previous.term) === previous.term) return;
        state.log.truncate(previous.index);
        state.durability.truncated(previous.index);
      },
    }),
  },
  'acknowledges-nothing-to-old-leader': {
    // Heartbeats are still refused, because a response in the old term would confirm the old leader's reads.
    hooks: (state) => ({
      step(input, next) {
        if (
          input.kind === 'message' &&
          input.message.kind === 'append' &&
          input.message.term < state.term &&
          input.message.entries.length > 0
        )
          acknowledgePart(state, { from: input.from, message: input.message }, 0);
        else next(input);
      },
    }),
  },
  'commits-to-own-last-entry': {
    rules: { followerCommit: (leaderCommit, _verified, last) => Math.min(leaderCommit, last) },
    // The follower's rule is safe only because no leader sends a commit index beyond the matching entries.
    hooks: (state) => ({
      step(input, next) {
        const append = currentAppend(state, input);
        if (
          input.kind === 'message' &&
          input.message.kind === 'heartbeat' &&
          !agreesWith(state, input.message)
        )
          next({ ...input, message: { ...input.message, commit: 0 } });
        else if (append === undefined || append.message.entries.length === 0) next(input);
        else {
          // An append with entries is handled as usual, because the simulator's network may cut off its end.
          const { previous, entries, commit } = append.message;
          const message = { ...append.message, commit: Math.min(commit, previous.index + entries.length) };
          next({ kind: 'message', from: append.from, message });
        }
        if (state.role.kind === 'follower') state.role.verified = Math.max(state.role.verified, state.commit);
      },
      send({ to, message }) {
        if (message.kind !== 'append' && message.kind !== 'heartbeat') return [{ to, message }];
        const matching =
          message.kind === 'append'
            ? message.previous.index + message.entries.length
            : (progressOf(state, to)?.match ?? 0);
        return [{ to, message: { ...message, commit: Math.min(message.commit, matching) } }];
      },
    }),
  },
  'heartbeats-beside-snapshot': {
    needs: ['keeps-no-trailing-entries'],
    hooks: (state) => ({
      step(input, next) {
        const append = currentAppend(state, input);
        const { index = 0, term } = append?.message.previous ?? {};
        const differs = index > state.commit && (state.log.termAt(index) ?? term) !== term;
        // The term in an empty append may be a guess, so a mismatch must not make the follower delete entries.
        if (append?.message.entries.length === 0 && differs) {
          const agreed = state.log.agreesAtMost(append.message.previous);
          refuse(state, append, agreed, next);
        } else next(input);
      },
      send(outgoing) {
        const { to, message } = outgoing;
        if (message.kind !== 'snapshot-chunk' || message.offset > 0) return [outgoing];
        const index = Math.min(Math.max(1, progressOf(state, to)?.match ?? 0), message.base.index);
        const previous = { index, term: message.base.term };
        return [
          { to, message: { kind: 'append', term: message.term, previous, entries: [], commit: 0 } },
          outgoing,
        ];
      },
    }),
  },
};
