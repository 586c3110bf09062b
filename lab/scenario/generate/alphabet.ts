/** Every move, and the random subset of one episode. */
import type { Random } from '@raft-lab/workloads';
import { heldConnectionMove, lateBytesRound } from './connection-moves.ts';
import { faultMoves } from './fault-moves.ts';
import { type EpisodeLimits, allows } from './limits.ts';
import { membershipMove } from './membership-moves.ts';
import { eventTrigger, messageFaults } from './message-moves.ts';
import { type Alphabet, type Move, someMoves } from './move.ts';
import { partialPartitionRound } from './partial-partition-round.ts';
import type { Profile } from './profile.ts';
import { requestMoves } from './request-moves.ts';
import { trafficTriggers } from './traffic-triggers.ts';
import { triggerMoves } from './trigger-moves.ts';
import { faultTraits } from '../fault-traits.ts';
import { handoverRounds } from './handover-rounds.ts';

export const alphabet: Alphabet = {
  faults: [...faultMoves, heldConnectionMove, ...messageFaults],
  requests: [...requestMoves, membershipMove],
  triggers: [...triggerMoves, ...trafficTriggers, eventTrigger],
  rounds: [partialPartitionRound, lateBytesRound, ...handoverRounds],
};

/** Disks that can fail make a real node dearer. A sole voter has little else to fear, so it always gets them. */
const diskChance = 0.5;

export function drawAlphabet(
  limits: EpisodeLimits,
  { nodes, leaderChance }: Profile,
  random: Random,
): Alphabet {
  const subset = <Kind extends Move>(moves: readonly Kind[], size: number): Kind[] =>
    someMoves(
      moves.filter((move) => allows(limits, nodes, move)),
      size,
      random,
    );
  const possible = alphabet.faults.filter((move) => allows(limits, nodes, move));
  const usesDisks = nodes === 1 || random.chance(diskChance);
  const fitting = possible.filter(
    ({ hitsLeader, kinds = [] }) =>
      (leaderChance > 0 || nodes === 1 || hitsLeader !== true) &&
      (usesDisks || kinds.every((kind) => faultTraits[kind].affects !== 'disks')),
  );
  const faults = fitting.length > 0 ? fitting : possible;
  return {
    faults: subset(faults, random.int(nodes === 1 ? 4 : 1, 6)),
    requests: subset(alphabet.requests, random.int(2, 5)),
    triggers: subset(alphabet.triggers, random.int(2, 6)),
    // Larger clusters are rare, and only they have more than one shape of partial partition.
    rounds: subset(alphabet.rounds, random.pick(nodes > 3 ? [0, 1, 2, 2] : [0, 1, 1])),
  };
}
