/**
 * A round of quick changes of leader over links with a lasting latency. Each fault follows an acknowledgement or an
 * election within a round trip or two, while the nodes still disagree about what has happened.
 */
import { someCut } from './fault-moves.ts';
import type { EpisodeWriter } from './episode-writer.ts';
import { type Episode, type Move, someMoves } from './move.ts';
import { sendWrites, writeBurst } from './request-moves.ts';
import { largestMinority } from '../node-ids.ts';

/** Takes the leader away. Returns the fault's line. */
interface Deposition extends Move {
  /** Whether the next leader does not wait for a timeout. */
  readonly isQuick?: true;
  write(episode: EpisodeWriter, nodes: string, leader: string): string;
}

const depositions: readonly Deposition[] = [
  { kinds: ['partition'], weight: 4, write: (episode, nodes) => `isolate ${nodes} by ${someCut(episode)}` },
  // The leader still hears the others, and votes with entries that they lack.
  { kinds: ['partition'], write: (_, nodes) => `cut ${nodes} -> all` },
  { kinds: ['pause'], weight: 3, write: (_, nodes) => `pause ${nodes}` },
  { kinds: ['kill'], write: (_, nodes) => `kill ${nodes}` },
  { kinds: ['power-cut'], write: (_, nodes) => `power-cut ${nodes}` },
  // A transfer ends a lease early.
  {
    kinds: ['partition', 'transfer'],
    isQuick: true,
    weight: 2,
    write(episode, nodes, leader) {
      episode.add(`transfer ${episode.name(`follower except ${nodes}`)} once`);
      sleepRoundTrips(episode, 2);
      return `isolate ${leader} by ${someCut(episode)}`;
    },
  },
];

/** The other faults would close a held connection. */
const holdingCut: Deposition = { write: (_, nodes) => `isolate ${nodes} by hold` };

/** Long enough for an election or two. */
const electionTimeouts = 4;

export function raceRound(episode: Episode): void {
  const { random } = episode;
  const own = someMoves(
    depositions.filter((move) => episode.allows(move)),
    random.int(1, 3),
    random,
  );
  if (own.length === 0) return;
  const chances = {
    lag: random.pick([0, 0.5, 1]),
    request: random.pick([0, 0.3, 0.7]),
    hold: episode.allows({ kinds: ['held-connection'] }) ? random.pick([0, 0, 0.6]) : 0,
    interrupt: random.pick([0, 0, 0.4]),
  };
  episode.endAll();
  for (let left = random.int(3, 5); left > 0 && episode.canSpareMinority; left -= 1) {
    if (episode.active.length === 0 && random.chance(chances.lag)) lag(episode);
    const release = random.chance(chances.hold) ? holdRequests(episode) : undefined;
    episode.add(`write ${episode.newKey()} within ${electionTimeouts} timeouts`);
    if (release === undefined && random.chance(chances.request)) request(episode);
    const move = release === undefined ? random.pick(own) : holdingCut;
    let deposed = depose(episode, move);
    if (release !== undefined) episode.add(release);
    if (move.isQuick !== true) untilCampaign(episode, deposed);
    if (random.chance(chances.interrupt)) deposed = interrupt(episode, deposed, random.pick(own));
    readAtBothLeaders(episode, deposed);
  }
  episode.endAll();
}

/** Lets as many followers miss a few writes as the cluster can spare. */
function lag(episode: EpisodeWriter): void {
  const target = episode.name('minority except leader');
  const endedBy = episode.begin(`isolate ${target} by ${someCut(episode)}`);
  episode.track({ target, endedBy, absent: largestMinority(episode.voters) });
  episode.focus = target;
  const missed = episode.random.pick([0, 0, 2, 20]);
  if (missed > 0) writeBurst(episode, missed);
}

/** Holds a request of the leader, which then sends it again. Returns the line that delivers the first copy. */
function holdRequests(episode: EpisodeWriter): string {
  sendWrites(episode, 'leader', episode.random.int(1, 2));
  return episode.begin('hold connections from leader by reset');
}

/** Begins something that the next fault leaves half done. */
function request(episode: Episode): void {
  const { random, alphabet } = episode;
  const moves = alphabet.requests.filter(({ kinds = [] }) =>
    kinds.some((kind) => ['membership', 'snapshot'].includes(kind)),
  );
  if (moves.length > 0 && random.chance(0.5)) random.pick(moves).write(episode);
  else sendWrites(episode, 'leader', random.pick([1, 4, 20]));
  sleepRoundTrips(episode, 2);
}

/** Takes the leader away, and lets the absent nodes return at once. Returns the name of that leader. */
function depose(episode: EpisodeWriter, move: Deposition): string {
  const { random, active, learner } = episode;
  const leader = episode.name('leader');
  const spared = largestMinority(episode.voters) - 1;
  // The next majority then needs the nodes that return.
  const others = [leader, episode.focus ?? []].flat().join(' ');
  const followers =
    spared > 0 && random.chance(0.7) ? episode.name(`${spared} followers except ${others}`) : [];
  const target = [leader, followers, learner !== undefined && random.chance(0.7) ? learner : []]
    .flat()
    .join(' ');
  const endedBy = episode.begin(move.write(episode, target, leader));
  episode.end(active);
  episode.track({ target, endedBy, absent: largestMinority(episode.voters) });
  episode.focus = target;
  return leader;
}

/** The other nodes talk to each other only to elect a leader. Until then, reads would only cost time. */
function untilCampaign(episode: EpisodeWriter, deposed: string): void {
  if (!seesTraffic(episode)) return;
  const others = episode.name(`voters except ${deposed}`);
  episode.add(`wait traffic from ${others} to ${others} within 2 timeouts`);
}

/** Takes the next leader away too, while its first entries are on their way. Returns its name. */
function interrupt(episode: EpisodeWriter, deposed: string, move: Deposition): string {
  episode.add(`wait ${episode.name(`voters except ${deposed}`)} leads within ${electionTimeouts} timeouts`);
  sendWrites(episode, 'leader', episode.random.pick([1, 4]));
  return depose(episode, move);
}

/** The links that can hold a connection are those that report their traffic. */
function seesTraffic(episode: EpisodeWriter): boolean {
  return episode.allows({ kinds: ['held-connection'] });
}

/** The new leader gets reads from its first moment, and the old one as soon as its state is outdated. */
function readAtBothLeaders(episode: EpisodeWriter, deposed: string): void {
  const { random } = episode;
  if (random.chance(0.8)) episode.add(`read ${episode.keys.at(-1)} within ${electionTimeouts} timeouts`);
  const key = episode.newKey();
  episode.add(`write ${key} within ${electionTimeouts} timeouts`);
  episode.add(`read ${key} at ${deposed} within 0.1 timeouts`);
  // Otherwise the old leader is the node that lags in the next change.
  if (random.chance(0.6)) {
    episode.end(episode.active);
    episode.add(`wait ${deposed} catches-up within 1 timeout`);
  }
}

function sleepRoundTrips({ lines, profile, random }: EpisodeWriter, atMost: number): void {
  const [, maxMs] = profile.latencyMs ?? [0, 0];
  const ms = random.int(0, 2 * maxMs * atMost);
  if (ms > 0) lines.push(`sleep ${ms}ms`);
}
