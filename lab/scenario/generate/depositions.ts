/** The ways in which a race takes a leader away. */
import type { EpisodeWriter } from './episode-writer.ts';
import { someCut } from './fault-moves.ts';
import type { Move } from './move.ts';
import { sendWrites } from './request-moves.ts';

export interface Deposition extends Move {
  /** Whether the next leader does not wait for a timeout. */
  readonly isQuick?: true;
  /** Runs before the leader's last write. Returns a line that must follow the deposition. */
  prepare?(episode: EpisodeWriter): string;
  /**
   * Returns the lines that end its faults, in their order. The old leader gets reads before each.
   * @param nodes the leader, and those that go with it
   */
  write(episode: EpisodeWriter, nodes: string): string[];
}

const isolate = (episode: EpisodeWriter, nodes: string, cut = someCut(episode)): string =>
  episode.begin(`isolate ${nodes} by ${cut}`);

const ofOneLine = (kind: 'pause' | 'kill' | 'power-cut'): Deposition => ({
  kinds: [kind],
  write: (episode, nodes) => [episode.begin(`${kind} ${nodes}`)],
});

export const depositions: readonly Deposition[] = [
  { kinds: ['partition'], weight: 4, write: (episode, nodes) => [isolate(episode, nodes)] },
  // The leader still hears the others, and votes with entries that they lack.
  { kinds: ['partition'], write: (episode, nodes) => [episode.begin(`cut ${nodes} -> all`)] },
  ofOneLine('pause'),
  ofOneLine('kill'),
  ofOneLine('power-cut'),
  // The leader resumes with its timers where they were, and no message tells it of the new term.
  {
    kinds: ['partition', 'pause'],
    weight: 2,
    write: (episode, nodes) => [isolate(episode, nodes), episode.begin(`pause ${nodes}`)].toReversed(),
  },
  // It then gets responses from before its pause.
  {
    kinds: ['partition', 'pause', 'held-connection'],
    weight: 2,
    write(episode, nodes) {
      episode.readAt('leader');
      const release = episode.begin('hold connections to leader');
      episode.sleepRoundTrips(1);
      const heal = isolate(episode, nodes, 'black-hole');
      return [episode.begin(`pause ${nodes}`), release, heal];
    },
  },
  // A request that the leader has sent again arrives after the later ones, and no message repairs what it undoes.
  {
    kinds: ['partition', 'held-connection'],
    weight: 2,
    prepare(episode) {
      sendWrites(episode, 'leader', episode.random.int(1, 2));
      return episode.begin('hold connections from leader by reset');
    },
    // The other cuts would close the held connections.
    write: (episode, nodes) => [isolate(episode, nodes, 'hold')],
  },
  // A transfer ends a lease early.
  {
    kinds: ['partition', 'transfer'],
    weight: 2,
    isQuick: true,
    write(episode, nodes) {
      episode.add(`transfer ${episode.name(`follower except ${nodes}`)} once`);
      episode.sleepRoundTrips(2);
      return [isolate(episode, nodes)];
    },
  },
];
