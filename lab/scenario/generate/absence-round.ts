/** A round in which one node misses something, and is then needed before any other node can repair it. */
import type { EpisodeWriter } from './episode-writer.ts';
import { type FaultMove, weighted } from './move.ts';
import { addFirstLearner, membershipMove, promote } from './membership-moves.ts';
import { demandOfAll, demandOfMajority, serve } from './demands.ts';
import { sendWrites, writeBurst } from './request-moves.ts';
import { isolation, lastingCrash } from './fault-moves.ts';

const missedMoves: readonly FaultMove[] = [
  {
    weight: 4,
    write(episode) {
      for (const count of episode.random.pick([[2], [4, 4], [8, 8, 8], [20, 20]])) writeBurst(episode, count);
    },
  },
  { kinds: ['snapshot'], write: (episode) => episode.add('snapshot leader', 'wait done within 2 timeouts') },
  {
    kinds: ['transfer'],
    weight: 2,
    write(episode, absent) {
      const to = episode.random.chance(0.6) ? absent : episode.name(`follower except leader ${absent}`);
      episode.add(`transfer ${to} once`, 'wait done within 2 timeouts');
    },
  },
  {
    kinds: ['membership'],
    weight: 2,
    write(episode) {
      if (membershipMove.write(episode) !== undefined) episode.add('wait done within 3 timeouts');
    },
  },
  // The absent node's timers expire.
  { write: (episode) => episode.sleep(2) },
];

export function absenceRound(episode: EpisodeWriter): void {
  const { random, profile } = episode;
  if (episode.active.length > 0) demandOfAll(episode);
  if (random.chance(0.2)) addFirstLearner(episode);
  const absent =
    episode.learner !== undefined && random.chance(0.7)
      ? episode.learner
      : episode.name(random.chance(profile.leaderChance) ? 'leader' : 'follower except leader');
  const joins = absent === episode.learner;
  takeAway(episode, absent);
  // No majority needs a learner.
  if (joins) episode.add(promote(episode, absent), 'wait done within 3 timeouts');
  const moves = weighted(missedMoves.filter((move) => episode.allows(move)));
  for (const move of random.sample(moves, random.int(1, 3))) move.write(episode, absent);
  episode.add('wait progress');
  episode.focus = absent;
  if (!episode.canSpareMinority || random.chance(0.2)) demandOfAll(episode);
  if (episode.canSpareMinority)
    demandOfMajority(episode, random.chance(joins || episode.mayLead(absent) ? 0.2 : 0.6) ? 'stays' : 'goes');
  if (!episode.allows({ kinds: ['kill'] }) || random.chance(0.7)) return;
  // Whatever has repaired it must be on its disk.
  episode.add(`restart ${absent}`);
  episode.readAt(absent);
  serve(episode);
}

/** A leader leaves with uncommitted entries, and its successor writes others at the same indexes. */
function takeAway(episode: EpisodeWriter, target: string): void {
  const { random } = episode;
  const kill = lastingCrash('kill');
  const move = episode.allows(kill) && random.chance(0.25) ? kill : isolation;
  move.write(episode, target);
  if (!episode.mayLead(target)) return;
  const uncommitted = random.pick([1, 4, 20, 20]);
  sendWrites(episode, target, uncommitted);
  serve(episode);
  if (random.chance(0.7)) writeBurst(episode, uncommitted);
}
