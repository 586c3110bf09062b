/** What the clients of an episode ask for, and its operator, apart from membership changes. */
import type { EpisodeWriter } from './episode-writer.ts';
import type { RequestMove } from './move.ts';

/** Concurrent writes of unknown outcome make a history expensive to check. */
const burstMax = 24;

/** More writes than this are too dear a way to make a node compact its log. */
const compactEveryMax = 100;

/** This many large values fill a batch. More would cost as much CPU time as the rest of the episode. */
const largeBurstMax = 6;

export function sendWrites(episode: EpisodeWriter, to: string, count: number): void {
  const writes = episode.profile.hasLargeValues
    ? `${Math.min(count, largeBurstMax)} writes of 16kB`
    : `${count} writes`;
  episode.add(`send ${writes} to ${to}`);
}

export function writeBurst(episode: EpisodeWriter, count: number): void {
  sendWrites(episode, 'leader', count);
  episode.add('wait responses within 1 timeout');
}

export const requestMoves: readonly RequestMove[] = [
  {
    weight: 3,
    write(episode) {
      for (let left = episode.random.int(1, 3); left > 0; left -= 1) episode.add(`write ${episode.newKey()}`);
      return 'replication';
    },
  },
  // Enough entries to compact a log behind an absent node, or to need several batches.
  {
    weight: 4,
    write(episode) {
      for (let left = episode.random.int(0, 3); left > 0; left -= 1) writeBurst(episode, burstMax);
      sendWrites(episode, 'leader', episode.random.int(4, burstMax));
      return 'replication';
    },
  },
  {
    kinds: ['burst'],
    write(episode) {
      const of = episode.random.pick(['read', 'write']);
      episode.add(`inject burst all of=${of} count=${episode.random.int(1, 4)}`);
      return undefined;
    },
  },
  {
    kinds: ['snapshot'],
    weight: 2,
    write(episode) {
      episode.add(`snapshot ${episode.random.pick(['leader', 'all', episode.focus ?? 'all'])}`);
      return 'replication';
    },
  },
  {
    kinds: ['fall-behind'],
    write(episode) {
      if (episode.profile.compactEvery > compactEveryMax) return undefined;
      episode.endAll();
      episode.focus = episode.someNode();
      episode.add(`fall-behind ${episode.focus}`, 'wait done within 12 timeouts');
      return 'repair';
    },
  },
  {
    kinds: ['transfer'],
    weight: 2,
    write(episode) {
      episode.add(`transfer ${episode.someNode()} once`);
      return 'election';
    },
  },
  // Timers expire, and terms and backoffs grow.
  {
    kinds: ['rest'],
    write(episode) {
      episode.add('stop-clients');
      episode.sleep(episode.random.int(1, 4));
      episode.add('start-clients');
      return undefined;
    },
  },
];
