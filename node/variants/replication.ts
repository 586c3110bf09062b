/** Variants that differ in how a leader sends entries. */
import type { Append, Outgoing } from '../core/messages.ts';
import { progressOf, replicatingPeers } from './state-queries.ts';
import type { Variants } from './variant.ts';

/** The most entries that `resends-unacknowledged` sends again in one append. */
const resentMax = 64;

/** Splits an append into one append for each entry. */
function singleEntries(append: Append): readonly Append[] {
  return append.entries.map((entry, at) => {
    const { index, term } = append.entries[at - 1] ?? append.previous;
    return { ...append, previous: { index, term }, entries: [entry] };
  });
}

export const replication: Variants = {
  'no-pipelining': {
    hooks: (state) => ({
      step(input, next) {
        if (input.kind === 'message' && input.message.kind === 'append-ack') {
          const progress = progressOf(state, input.from);
          // A repeated acknowledgement must not release another append, or the appends in flight multiply.
          if (
            progress?.state === 'probe' &&
            input.message.matched <= progress.match &&
            progress.next <= state.log.lastIndex
          )
            return;
        }
        next(input);
      },
      beforeEffects() {
        // In the probe state, the core sends one append and waits for the response.
        for (const progress of replicatingPeers(state))
          if (progress.next <= state.log.lastIndex) progress.probe(progress.match + 1);
      },
    }),
  },
  'one-entry-per-append': {
    hooks: (state) => ({
      send({ to, message }) {
        if (message.kind !== 'append' || message.entries.length <= 1) return [{ to, message }];
        const count = progressOf(state, to)?.state === 'probe' ? 1 : Infinity;
        return singleEntries(message)
          .slice(0, count)
          .map((single) => ({ to, message: single }));
      },
    }),
  },
  'resends-unacknowledged': {
    hooks: (state) => ({
      send({ to, message }) {
        const progress = progressOf(state, to);
        if (message.kind !== 'append' || progress?.state !== 'replicate') return [{ to, message }];
        const { match: index } = progress;
        const term = state.log.termAt(index);
        const resent = message.previous.index - index;
        if (term === undefined || resent <= 0 || resent > resentMax) return [{ to, message }];
        const entries = [...state.log.slice(index + 1, message.previous.index, Infinity), ...message.entries];
        return [{ to, message: { ...message, previous: { index, term }, entries } }];
      },
    }),
  },
  'holds-back-earlier-terms': {
    needs: ['no-no-op'],
    hooks: (state) => ({
      send({ to, message }) {
        if (message.kind !== 'append' || state.log.last.term === state.term) return [{ to, message }];
        const entries = message.entries.filter(({ index }) => index <= state.commit);
        return [{ to, message: { ...message, entries } }];
      },
    }),
  },
  'rewinds-to-start': {
    hooks: () => ({
      step(input, next) {
        if (input.kind === 'message' && input.message.kind === 'append-reject')
          next({ ...input, message: { ...input.message, hint: { index: 0, term: 0 } } });
        else next(input);
      },
    }),
  },
  'no-commit-notifications': {
    hooks: (state) => ({
      beforeEffects() {
        // A removed leader sends no further heartbeat, so it must announce the commit of its removal.
        if (state.rules.mustLeave(state.configuration, state.id)) return;
        for (const progress of replicatingPeers(state)) progress.sentCommit = state.commit;
      },
    }),
  },
  'replicates-on-heartbeat': {
    hooks(state) {
      /** The appends that wait for the next heartbeat, by peer. */
      const held = new Map<string, Outgoing[]>();
      /** The leader's last index at its latest heartbeat. Only later entries wait, so catching up is fast. */
      let announced = 0;
      return {
        send(outgoing) {
          const { to, message } = outgoing;
          if (message.kind !== 'append' && message.kind !== 'heartbeat') return [outgoing];
          const waiting = (held.get(to) ?? []).filter((each) => each.message.term === message.term);
          const all = [...waiting, outgoing];
          if (message.kind === 'heartbeat') announced = state.log.lastIndex;
          const waits =
            message.kind === 'append' &&
            message.previous.index >= announced &&
            progressOf(state, to) !== undefined;
          held.set(to, waits ? all : []);
          return waits ? [] : all;
        },
      };
    },
  },
};
