/**
 * Wrong nodes that promise state before their disk has it, or lose state that it must keep (Raft, figure 2).
 */
import type { Message } from '../core/messages.ts';
import type { RecoveredState } from '../core/state.ts';
import type { RoleName } from '../core/status.ts';
import type { StorageOptions } from '../storage/storage.ts';
import type { ChangeParts, Mutations } from './mutant.ts';
import { does } from './wrong-core.ts';

/** Sends messages of these kinds at once that have to wait for the disk. */
const sendsEarly = (...kinds: readonly Message['kind'][]): ChangeParts =>
  does((effects) => {
    const { append, send } = effects;
    if (append === null) return effects;
    const early = append.then.filter(({ message }) => kinds.includes(message.kind));
    const then = append.then.filter((outgoing) => !early.includes(outgoing));
    return { ...effects, send: [...send, ...early], append: { ...append, then } };
  });

/** Takes its own writes in this role for done when they begin; messages to others still wait for them. */
const countsEarly = (role: RoleName): ChangeParts =>
  does((effects, node) => {
    if (effects.append !== null && node.status.role === role) {
      node.step({ kind: 'persisted', sequence: effects.append.sequence });
    }
    return effects;
  });

/** Begins with something else than its disk holds. */
export const begins =
  (change: (recovered: RecoveredState, options: StorageOptions) => RecoveredState): ChangeParts =>
  ({ openStorage }) => ({
    openStorage: async (options) => {
      const { log, recovered } = await openStorage(options);
      const changed = change(recovered, options);
      const { base, hardState } = changed;
      const entries = changed.entries.filter((entry, place) => entry !== recovered.entries[place]);
      const truncateFrom = entries[0]?.index ?? (changed.entries.at(-1)?.index ?? base.index) + 1;
      log.append({ base: null, truncateFrom, entries, hardState }, () => undefined);
      return { log, recovered: changed };
    },
  });

/** Begins with the first of its entries only. */
const keepsEntries = (count: (held: number) => number): ChangeParts =>
  begins(({ entries: held, hardState, ...recovered }) => {
    const entries = held.slice(0, count(held.length));
    const last = entries.at(-1)?.index ?? recovered.base.index;
    const commit = Math.min(hardState.commit, last);
    return { ...recovered, entries, hardState: { ...hardState, commit } };
  });

export const durability: Mutations = {
  'votes-before-disk': { parts: sendsEarly('vote') },
  'acknowledges-before-disk': { parts: sendsEarly('append-ack') },
  'counts-its-vote-early': { parts: countsEarly('candidate') },
  'counts-its-log-early': { parts: countsEarly('leader') },
  'forgets-vote': {
    parts: begins(({ hardState, ...recovered }) => ({
      ...recovered,
      hardState: { ...hardState, votedFor: null },
    })),
  },
  'forgets-term': {
    parts: begins(({ hardState, ...recovered }) => {
      const { term } = recovered.entries.at(-1) ?? recovered.base;
      return { ...recovered, hardState: { ...hardState, term, votedFor: null } };
    }),
  },
  'forgets-log': { parts: keepsEntries(() => 0) },
  'forgets-last-entry': { parts: keepsEntries((held) => Math.max(0, held - 1)) },
  'forgets-snapshot': { parts: begins((recovered) => ({ ...recovered, snapshot: null })) },
};
