/** The ways in which a race takes a leader away. */
import type { EpisodeWriter } from './episode-writer.ts';
import { someCut } from './fault-moves.ts';
import type { Move } from './move.ts';
import { sendWrites } from './request-moves.ts';

export interface Deposition extends Move {
  /** Whether the next leader does not wait for a timeout. */
  readonly isQuick?: true;
  /** Whether the leader must keep its majority without any one follower for a while, so that none may lag. */
  readonly needsAll?: true;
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

const partitions: readonly Deposition[] = [
  { kinds: ['partition'], weight: 4, write: (episode, nodes) => [isolate(episode, nodes)] },
  // The leader still receives messages, and votes with entries that they lack.
  { kinds: ['partition'], write: (episode, nodes) => [episode.begin(`cut ${nodes} -> all`)] },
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

const pauses: readonly Deposition[] = [
  ofOneLine('pause'),
  // The leader resumes with its timers where they were, and no message tells it of the new term.
  {
    kinds: ['partition', 'pause'],
    weight: 2,
    write: (episode, nodes) => [isolate(episode, nodes), episode.begin(`pause ${nodes}`)].toReversed(),
  },
  ...[false, true].map((isRepeated): Deposition => ({
    kinds: ['partition', 'pause', 'latency'],
    weight: 2,
    needsAll: true,
    write: (episode) => pauseBeforeResponses(episode, isRepeated),
  })),
];

const crashes: readonly Deposition[] = [
  ofOneLine('kill'),
  ofOneLine('power-cut'),
  // All crash, and the others return without the leader.
  {
    kinds: ['kill'],
    write(episode, nodes) {
      const others = episode.name(`voters except ${nodes}`);
      const restart = episode.begin(`kill ${nodes}`);
      episode.add(`restart ${others}`);
      return [restart];
    },
  },
];

export const depositions = { partitions, pauses, crashes };

/**
 * The leader resumes while it is cut off, and then gets old messages from as many followers as it needs for a majority.
 * @param isRepeated whether their link is so slow that they send a request again before the first one has arrived
 */
function pauseBeforeResponses(episode: EpisodeWriter, isRepeated: boolean): string[] {
  const leader = episode.name('leader');
  const slow = episode.name(`minority except ${leader}`);
  const others = episode.name(`voters except ${leader} ${slow}`);
  const timeouts = isRepeated ? episode.random.pick([1, 2]) : 0.2;
  const speedUp = episode.begin(`delay ${slow} -> ${leader} by ${timeouts} timeouts`);
  if (isRepeated) {
    episode.readAt(slow);
    episode.sleep(timeouts + 0.25);
  }
  const heal = episode.begin(`isolate ${leader} from ${others}`);
  if (!isRepeated) {
    episode.readAt(leader);
    episode.sleep(0.1);
  }
  const cut = episode.begin(`cut ${leader} -> ${slow}`);
  const release = episode.begin(`cut ${slow} -> ${leader} by hold`);
  const rest = [speedUp, heal, cut].map((ending) => ending.replace('end ', '')).join(' ');
  return [episode.begin(`pause ${leader}`), release, `end ${rest}`];
}
