/** The moments for a fault that traffic and printed lines show, in any protocol. */
import type { EpisodeWriter } from './episode-writer.ts';
import type { TriggerMove } from './move.ts';

/** Waits for the event, and returns a name for either of its ends. If none comes, the name stands for no node. */
function atEither(episode: EpisodeWriter, event: string, withinTimeouts: number): string {
  episode.add(`wait ${event} within ${withinTimeouts} timeouts`);
  return episode.name(episode.random.pick(['sender', 'receiver']));
}

const triggers: readonly TriggerMove[] = [
  // Followers talk to each other only to elect a leader.
  {
    during: ['election'],
    weight: 2,
    write(episode) {
      const chunks = episode.random.int(1, 2 * episode.voters);
      return atEither(episode, `traffic ${chunks} chunks from followers to followers`, 3);
    },
  },
  // A node that returns or joins is receiving entries or a snapshot.
  {
    during: ['repair', 'change'],
    weight: 2,
    write(episode) {
      const size = episode.random.pick(
        episode.profile.hasLargeValues ? ['2kB', '20kB', '100kB'] : ['200B', '1kB', '3kB'],
      );
      return atEither(episode, `traffic ${size} to ${episode.focus ?? 'followers'}`, 2);
    },
  },
  {
    during: ['replication', 'change', 'repair'],
    write(episode) {
      const { random, focus = 'all' } = episode;
      return atEither(
        episode,
        `traffic ${random.int(1, 8)} chunks ${random.pick(['from', 'to'])} ${focus}`,
        1,
      );
    },
  },
  // A line that no node has printed yet comes from code that seldom runs.
  {
    during: ['election', 'change', 'repair'],
    write: (episode) => atEither(episode, 'all prints new', 2),
  },
];

/** The links that can hold a connection are those that report their traffic. */
export const trafficTriggers = triggers.map((move): TriggerMove => ({ ...move, kinds: ['held-connection'] }));
