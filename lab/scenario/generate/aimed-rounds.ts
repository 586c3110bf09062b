/** The rounds that make up a whole episode in the core of a search of real nodes. Other episodes draw the races too. */
import { demandOfAll } from './demands.ts';
import { electionRound } from './election-round.ts';
import type { Aim } from './limits.ts';
import { addFirstLearner } from './membership-moves.ts';
import type { Episode, Move } from './move.ts';
import { partialPartitionRound } from './partial-partition-round.ts';
import { raceRound } from './race-round.ts';
import { sendWrites } from './request-moves.ts';

interface AimedRound extends Move {
  write(episode: Episode): void;
}

export const aimedRounds: Readonly<Record<Aim, AimedRound>> = {
  handovers: { kinds: ['partition'], write: raceRound },
  learner: {
    kinds: ['partition', 'membership'],
    needs: ['spares', 'learners'],
    write(episode) {
      addFirstLearner(episode);
      raceRound(episode);
    },
  },
  elections: electionRound,
  maintenance: {
    kinds: ['maintenance-kill'],
    write(episode) {
      for (let left = 3; left > 0; left -= 1) {
        const target = episode.name(episode.random.pick(['followers', 'followers', 'leader']));
        sendWrites(episode, 'leader', 20);
        episode.add(`maintenance-kill ${target}`, 'restart');
      }
      episode.add('converge');
    },
  },
  'partial-partitions': {
    ...partialPartitionRound,
    write(episode) {
      demandOfAll(episode);
      partialPartitionRound.write(episode);
    },
  },
};

/** The aims that a random episode can have, each as often as it is listed. */
export const races: readonly Aim[] = ['handovers', 'handovers', 'learner', 'elections', 'elections'];
