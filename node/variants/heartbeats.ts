/** Variants that differ in what heartbeats and their responses carry. */
import type { Append } from '../core/messages.ts';
import type { State } from '../core/state.ts';
import { progressOf } from './state-queries.ts';
import type { Hooks, Variants } from './variant.ts';
import type { NodeId } from '../core/ids.ts';

/** Rare enough that a test case cannot rely on it. */
const roundsPerReminder = 40;

/** Returns an append without entries at the follower's match index, if the leader knows that entry's term. */
function emptyAppend(state: State, to: NodeId): Append | undefined {
  const index = progressOf(state, to)?.match ?? 0;
  const term = state.log.termAt(index);
  if (index === 0 || term === undefined) return undefined;
  return { kind: 'append', term: state.term, previous: { index, term }, entries: [], commit: state.commit };
}

/**
 * Returns the `step` hook of a leader whose heartbeat responses say nothing about the follower's log. On each
 * response, such a leader sends the unacknowledged entries again, because they may have been lost.
 */
function resendAfterHeartbeat(state: State): NonNullable<Hooks['step']> {
  return (input, next) => {
    if (input.kind !== 'message' || input.message.kind !== 'heartbeat-ack') {
      next(input);
      return;
    }
    const progress = progressOf(state, input.from);
    const missing = progress !== undefined && progress.match < progress.next - 1;
    next({ ...input, message: { ...input.message, missing } });
    // A follower that has restarted no longer knows which entries match, and only an append lets it commit them.
    const { matched, round } = input.message;
    const append = emptyAppend(state, input.from);
    if (append !== undefined && matched < append.previous.index && round % roundsPerReminder === 0)
      state.outbox.send(input.from, append);
  };
}

export const heartbeats: Variants = {
  'heartbeats-with-full-commit': {
    hooks: (state) => ({
      send: ({ to, message }) => [
        { to, message: message.kind === 'heartbeat' ? { ...message, commit: state.commit } : message },
      ],
    }),
  },
  'heartbeats-without-position': {
    hooks: (state) => ({
      step: resendAfterHeartbeat(state),
      send: ({ to, message }) => [
        { to, message: message.kind === 'heartbeat' ? { ...message, sent: { index: 0, term: 0 } } : message },
      ],
    }),
  },
  'heartbeats-without-commit': {
    needs: ['heartbeats-without-position'],
    hooks: (state) => ({
      send({ to, message }) {
        if (message.kind !== 'heartbeat') return [{ to, message }];
        const bare = { to, message: { ...message, commit: 0 } };
        // A separate empty append carries the commit index.
        const append = emptyAppend(state, to);
        return append === undefined ? [bare] : [bare, { to, message: { ...append, term: message.term } }];
      },
    }),
  },
  'heartbeats-never-succeed': {
    hooks: (state) => ({
      step: resendAfterHeartbeat(state),
      beforeEffects() {
        if (state.role.kind !== 'leader') return;
        // An empty probe would never succeed, so each probe includes at least the last entry.
        for (const progress of state.role.progress.values())
          if (progress.state === 'probe' && progress.next > state.log.lastIndex) {
            if (progress.match === state.log.lastIndex) progress.replicate();
            else progress.probe(state.log.lastIndex);
          }
      },
      send: ({ to, message }) => [
        {
          to,
          message: message.kind === 'heartbeat-ack' ? { ...message, matched: 0, missing: true } : message,
        },
      ],
    }),
  },
};
