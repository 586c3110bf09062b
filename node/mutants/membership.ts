/**
 * Mutants of membership changes and leadership transfer. `docs/learn/reference-node.md` lists the rules that they violate.
 */
import type { Configuration, Membership } from '../core/configuration.ts';
import { isMember, isVoter, members, towards, votersOnly } from '../core/configuration.ts';
import type { Effects, Input, RequestId } from '../core/effects.ts';
import type { NodeId } from '../core/ids.ts';
import { Raft } from '../core/raft.ts';
import type { Mutations } from './mutant.ts';
import { rewriteHardState, rewriteOutgoing, withCore } from './interceptors.ts';

/** Returns the target configuration directly, skipping joint consensus however many voters change. */
function atOnce(current: Configuration, target: Membership): Configuration {
  const removed = members(current).filter((node) => ![...target.voters, ...target.learners].includes(node));
  return { ...votersOnly(target.voters), learners: [...target.learners].sort(), removed };
}

/**
 * A faulty leader whose leadership transfer gets stuck. If the target of the transfer stops being a voter,
 * this leader keeps refusing commands.
 */
class Refuser extends Raft {
  #successor: NodeId | null = null;
  #refused: RequestId[] = [];

  override step(input: Input, nowMs?: number): void {
    const { status } = this;
    if (status.role !== 'leader') this.#successor = null;
    else if (input.kind === 'transfer') this.#successor = input.to;
    if (input.kind === 'propose' && this.#successor !== null && !isVoter(status, this.#successor)) {
      this.#refused.push(input.request);
    } else super.step(input, nowMs);
  }

  override takeEffects(): Effects {
    const effects = super.takeEffects();
    const refused = this.#refused.splice(0).map((request) => ({ request, reason: 'not-leader' }) as const);
    return { ...effects, refused: [...effects.refused, ...refused] };
  }
}

export const membership: Mutations = {
  'changes-too-early': { rules: { firstChangeAfter: () => 0 } },
  'changes-twice-at-once': { rules: { mayChange: () => true } },
  'forgets-commit-index': { parts: rewriteHardState((hardState) => ({ ...hardState, commit: 0 })) },
  'swaps-voters-at-once': { rules: { towards: atOnce, mayFollow: () => true } },
  'demotes-at-once': {
    rules: {
      towards: (current, target) => {
        const { learnersNext, learners, ...next } = towards(current, target);
        return { ...next, learners: [...learners, ...learnersNext].sort(), learnersNext: [] };
      },
    },
  },
  'validates-nothing': { rules: { mayFollow: () => true } },
  'stays-joint': { rules: { leavesJoint: (enteredHere) => enteredHere } },
  'promotes-laggards': { rules: { mayPromote: () => true } },
  'removed-leader-stays': { rules: { mustLeave: () => false } },
  'says-no-farewell': {
    parts: rewriteOutgoing((outgoing, { status }) =>
      outgoing.message.kind === 'append' && !isMember(status, outgoing.to) ? null : outgoing,
    ),
  },
  'hands-over-to-laggards': { rules: { mayHandOver: () => true } },
  'hands-over-to-removed': {
    parts: rewriteOutgoing((outgoing, { snapshotPoint, status }) => {
      if (outgoing.message.kind !== 'timeout-now') return outgoing;
      const removed = snapshotPoint.configuration.removed.find((node) => node !== status.id);
      return { ...outgoing, to: removed ?? outgoing.to };
    }),
  },
  'waits-for-removed': { parts: withCore(Refuser) },
};
