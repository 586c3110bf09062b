/**
 * Mutants that act on state before it is persisted, or lose persistent state in a restart (Raft, figure 2).
 */
import type { Message } from '../core/messages.ts';
import type { RecoveredState } from '../core/state.ts';
import type { RoleName } from '../core/status.ts';
import type { StorageOptions } from '../storage/storage.ts';
import type { ChangeParts, Mutations } from './mutant.ts';
import { rewriteEffects } from './interceptors.ts';

/** Makes the node send messages of these kinds immediately, instead of waiting until its write is durable. */
const sendsEarly = (...kinds: readonly Message['kind'][]): ChangeParts =>
  rewriteEffects((effects) => {
    const { append, send } = effects;
    if (append === null) return effects;
    const early = append.then.filter(({ message }) => kinds.includes(message.kind));
    const then = append.then.filter((outgoing) => !early.includes(outgoing));
    return { ...effects, send: [...send, ...early], append: { ...append, then } };
  });

/**
 * Makes a node in the given role treat its own disk writes as durable as soon as they start. Its outgoing
 * messages still wait for the write to complete.
 */
const countsEarly = (role: RoleName): ChangeParts =>
  rewriteEffects((effects, node) => {
    if (effects.append !== null && node.status.role === role) {
      node.step({ kind: 'persisted', sequence: effects.append.sequence });
    }
    return effects;
  });

/** Makes the node start from `change(recovered)` instead of the state that it recovered from disk. */
export const recoversWith =
  (change: (recovered: RecoveredState, options: StorageOptions) => RecoveredState): ChangeParts =>
  ({ openStorage }) => ({
    openStorage: async (options) => {
      const { log, recovered } = await openStorage(options);
      const changed = change(recovered, options);
      const { base, hardState } = changed;
      const entries = changed.entries.filter((entry, offset) => entry !== recovered.entries[offset]);
      const truncateFrom = entries[0]?.index ?? (changed.entries.at(-1)?.index ?? base.index) + 1;
      log.append({ base: null, truncateFrom, entries, hardState }, () => undefined);
      return { log, recovered: changed };
    },
  });

/** Makes the node recover only a prefix of its log. `count` maps the log's length to the prefix's length. */
const keepsEntries = (count: (held: number) => number): ChangeParts =>
  recoversWith(({ entries: held, hardState, ...recovered }) => {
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
    parts: recoversWith(({ hardState, ...recovered }) => ({
      ...recovered,
      hardState: { ...hardState, votedFor: null },
    })),
  },
  'forgets-term': {
    parts: recoversWith(({ hardState, ...recovered }) => {
      const { term } = recovered.entries.at(-1) ?? recovered.base;
      return { ...recovered, hardState: { ...hardState, term, votedFor: null } };
    }),
  },
  'forgets-log': { parts: keepsEntries(() => 0) },
  'forgets-last-entry': { parts: keepsEntries((held) => Math.max(0, held - 1)) },
  'forgets-snapshot': { parts: recoversWith((recovered) => ({ ...recovered, snapshot: null })) },
};
