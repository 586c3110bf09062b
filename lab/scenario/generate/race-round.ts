/**
 * A round of quick changes of leader over links with a lasting latency. Each fault follows an acknowledgement or an
 * election within a round trip or two, while the nodes still disagree about what has happened.
 */
import { largestMinority } from '../node-ids.ts';
import { electionTimeouts } from './demands.ts';
import { depositions, type Deposition } from './depositions.ts';
import type { EpisodeWriter } from './episode-writer.ts';
import { someCut } from './fault-moves.ts';
import { type Episode, someMoves } from './move.ts';
import { sendWrites, writeBurst } from './request-moves.ts';

/** Plays each of these depositions once. */
export function raceWithEach(episode: Episode, moves: readonly Deposition[]): void {
  const possible = moves.filter((move) => episode.allows(move));
  race(episode, episode.random.sample(possible, possible.length));
}

export function raceWithSome(episode: Episode): void {
  const { random } = episode;
  const possible = Object.values(depositions)
    .flat()
    .filter((move) => episode.allows(move));
  race(episode, someMoves(possible, random.int(2, 4), random));
}

function race(episode: Episode, moves: readonly Deposition[]): void {
  const { random } = episode;
  const chances = {
    lag: random.pick([0, 0.5, 1]),
    request: random.pick([0, 0.3, 0.7]),
    interrupt: random.pick([0, 0, 0.4]),
  };
  episode.endAll();
  for (const move of moves) {
    // A request may have removed a voter.
    if (largestMinority(episode.voters) === 0) break;
    if (move.needsAll === true) episode.endAll();
    else if (episode.active.length === 0 && episode.canSpareMinority && random.chance(chances.lag))
      lag(episode);
    const followUp = move.prepare?.(episode);
    episode.add(`write ${episode.newKey()} within ${electionTimeouts} timeouts`);
    if (followUp === undefined && random.chance(chances.request)) request(episode);
    let deposed = depose(episode, move);
    if (followUp !== undefined) episode.add(followUp);
    if (move.isQuick !== true) untilCampaign(episode, deposed);
    if (random.chance(chances.interrupt)) deposed = interrupt(episode, deposed, random.pick(moves));
    readAtBothLeaders(episode, deposed);
  }
  episode.endAll();
}

/** Lets as many followers miss a few writes as the cluster can spare. */
function lag(episode: EpisodeWriter): void {
  const target = episode.name('minority except leader');
  const endedBy = episode.begin(`isolate ${target} by ${someCut(episode)}`);
  episode.track({ target, endedBy, absent: largestMinority(episode.voters) });
  const missed = episode.random.pick([0, 0, 2, 20]);
  if (missed > 0) writeBurst(episode, missed);
}

/** Begins something that the next fault leaves half done. */
function request(episode: Episode): void {
  const { random, alphabet } = episode;
  const ofOperator = alphabet.requests.filter(({ kinds = [] }) =>
    kinds.some((kind) => kind === 'membership' || kind === 'snapshot'),
  );
  if (ofOperator.length > 0 && random.chance(0.5)) random.pick(ofOperator).write(episode);
  else if (random.chance(0.3)) episode.add(`write ${episode.keys.at(-1)} at followers`);
  else sendWrites(episode, 'leader', random.pick([1, 4, 20]));
  episode.sleepRoundTrips(2);
}

/** Takes the leader away, and lets the absent nodes return at once. Returns the name of that leader. */
function depose(episode: EpisodeWriter, move: Deposition): string {
  const { random, active, learner } = episode;
  const leader = episode.name('leader');
  const absent = largestMinority(episode.voters);
  // The next majority then needs the nodes that return.
  const needed = [leader, ...new Set(active.map(({ target }) => target))].join(' ');
  const followers =
    absent > 1 && random.chance(0.7) && episode.name(`${absent - 1} followers except ${needed}`);
  const target = [leader, followers, random.chance(0.7) && learner].filter(Boolean).join(' ');
  const endings = move.write(episode, target);
  episode.end(active);
  for (const endedBy of endings) episode.track({ target, endedBy, absent });
  episode.focus = leader;
  // The next leader overwrites this entry while its client still waits.
  if (random.chance(0.4)) episode.add(`write ${episode.otherKey()} at ${leader}`);
  return leader;
}

/** The other nodes talk to each other only to elect a leader. Until then, reads would only cost time. */
function untilCampaign(episode: EpisodeWriter, deposed: string): void {
  // The links that can hold a connection are those that report their traffic.
  if (!episode.allows({ kinds: ['held-connection'] })) return;
  const others = episode.name(`voters except ${deposed}`);
  episode.add(`wait traffic from ${others} to ${others} within 2 timeouts`);
}

/** Takes the next leader away too, while its first entries are on their way. Returns its name. */
function interrupt(episode: EpisodeWriter, deposed: string, move: Deposition): string {
  episode.add(`wait ${episode.name(`voters except ${deposed}`)} leads within ${electionTimeouts} timeouts`);
  sendWrites(episode, 'leader', episode.random.pick([1, 4]));
  return depose(episode, move);
}

/** The new leader gets reads from its first moment, and the old one as soon as its state is outdated. */
function readAtBothLeaders(episode: EpisodeWriter, deposed: string): void {
  const { random, keys, active } = episode;
  const within = `within ${electionTimeouts} timeouts`;
  if (random.chance(0.8)) episode.add(`read ${keys.at(-1)} ${within}`);
  // A new key keeps a loss visible, and the old one shows a write that takes effect again.
  const key = random.chance(0.8) ? episode.newKey() : keys.at(-1);
  episode.add(`write ${key} ${within}`);
  // If its last fault stays, the old leader is the node that lags in the next change.
  const stays = random.chance(0.3) ? active.at(-1) : undefined;
  for (const fault of active) {
    episode.add(`read ${key} at ${deposed} within 0.1 timeouts`);
    if (fault !== stays) episode.end([fault]);
  }
  if (stays === undefined) episode.add(`wait ${deposed} catches-up within 1 timeout`);
}
