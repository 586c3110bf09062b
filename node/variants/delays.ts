/** Variants that act before they tell anyone, so that their messages lag behind their state. */
import { commitTo } from '../core/commit.ts';
import type { Configuration } from '../core/configuration.ts';
import type { LogIndex, NodeId } from '../core/ids.ts';
import { advanceMembership } from '../core/membership.ts';
import type { Outgoing } from '../core/messages.ts';
import { broadcastHeartbeat } from '../core/sending.ts';
import type { Leader, State } from '../core/state.ts';
import type { Hooks, Variants } from './variant.ts';

/**
 * Returns the uncommitted configuration that removes one of the initial voters. Later removals are excluded,
 * because this node votes by its committed configuration, which could then be two changes behind.
 */
function firstRemoval({ configuration, commit, log }: State, leader: Leader): Configuration | undefined {
  if (configuration.index > 0 || leader.lastChange <= commit) return undefined;
  const payload = log.payloadAt(leader.lastChange);
  if (payload?.kind !== 'configuration') return undefined;
  const { voters, outgoing } = payload.configuration;
  const removesOne = outgoing.length === 0 && voters.length === configuration.voters.length - 1;
  return removesOne ? payload.configuration : undefined;
}

/** Commits those entries before a removal that a majority of the remaining voters has, and announces that. */
function commitByRemainingVoters(state: State, leader: Leader, remaining: Configuration): void {
  const matchOf = (voter: NodeId): LogIndex =>
    voter === state.id ? state.durability.index : (leader.progress.get(voter)?.match ?? 0);
  const index = Math.min(state.rules.replicatedIndex(remaining, matchOf), leader.lastChange - 1);
  if (index <= state.commit || state.log.termAt(index) !== state.term) return;
  commitTo(state, index);
  broadcastHeartbeat(state, leader);
}

function untilNextTick(state: State, waits: (outgoing: Outgoing) => boolean): Hooks {
  const held: Outgoing[] = [];
  const delayed = new WeakSet<Outgoing['message']>();
  return {
    step(input, next) {
      next(input);
      if (input.kind === 'tick')
        for (const { to, message } of held.splice(0)) state.outbox.sendWhenDurable(to, message);
    },
    send(outgoing) {
      if (delayed.has(outgoing.message) || !waits(outgoing)) return [outgoing];
      held.push(outgoing);
      delayed.add(outgoing.message);
      return [];
    },
  };
}

export const delays: Variants = {
  'commits-before-sending-removal': {
    hooks: (state) => ({
      beforeEffects() {
        const { role, configuration } = state;
        if (role.kind !== 'leader' || configuration.index > 0) return;
        // The core would append the removal only just before it sends it.
        advanceMembership(state, role);
        const remaining = firstRemoval(state, role);
        if (remaining !== undefined) commitByRemainingVoters(state, role, remaining);
      },
    }),
  },
  'acknowledges-late': {
    hooks: (state) => untilNextTick(state, ({ message }) => message.kind === 'append-ack'),
  },
  'confirms-transfers-late': { parts: () => ({ transferResponseMs: 1_000 }) },
};
