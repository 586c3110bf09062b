/** The rounds that make up a whole episode in the core of a search of real nodes. Other episodes draw the races too. */
import { demandOfAll } from './demands.ts';
import { depositions } from './depositions.ts';
import { electionRound } from './election-round.ts';
import { someCut } from './fault-moves.ts';
import type { EpisodeAim } from './limits.ts';
import { addFirstLearner, join } from './membership-moves.ts';
import type { Episode, Move } from './move.ts';
import { partialPartitionRound } from './partial-partition-round.ts';
import { raceWithEach, raceWithSome } from './race-round.ts';
import { sendWrites } from './request-moves.ts';

interface AimedRound extends Move {
  write(episode: Episode): void;
}

export const aimedRounds: Readonly<Record<EpisodeAim, AimedRound>> = {
  handovers: { kinds: ['partition'], write: raceWithSome },
  partitions: { kinds: ['partition'], write: (episode) => raceWithEach(episode, depositions.partitions) },
  pauses: { kinds: ['pause'], write: (episode) => raceWithEach(episode, depositions.pauses) },
  crashes: { kinds: ['kill'], write: (episode) => raceWithEach(episode, depositions.crashes) },
  learner: {
    kinds: ['partition', 'membership'],
    needs: ['spares', 'learners'],
    write(episode) {
      addFirstLearner(episode);
      raceWithEach(episode, depositions.partitions);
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
  'failed-requests': { kinds: ['partition'], write: failedRequests },
  'partial-partitions': {
    ...partialPartitionRound,
    write(episode) {
      demandOfAll(episode);
      partialPartitionRound.write(episode);
    },
  },
};

/** An operator's request may fail if its node is away, but the cluster must go on. An election would hide that it does not. */
function failedRequests(episode: Episode): void {
  const absent = episode.name('follower except leader');
  episode.add(`isolate ${absent} by ${someCut(episode)}`);
  const request = (line: string): void => episode.add(line, 'wait done within 2 timeouts', 'wait progress');
  if (episode.allows({ kinds: ['transfer'] })) request(`transfer ${absent} once`);
  // The lab confirms an abandoned change by the list of members.
  if (episode.allows({ kinds: ['membership'], needs: ['spares', 'list'] })) {
    const line = join(episode, episode.allows({ needs: ['learners'] }) ? 'learner' : 'voter');
    episode.add('end', `isolate ${episode.focus} by close`);
    request(`${line} once`);
  }
  episode.add('end');
}

/** The aims that a random episode can have, each as often as it is listed. */
export const races: readonly EpisodeAim[] = ['handovers', 'handovers', 'learner', 'elections', 'elections'];
