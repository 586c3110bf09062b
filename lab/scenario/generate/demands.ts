/** The lines with which a round demands service. */
import type { EpisodeWriter } from './episode-writer.ts';
import { largestMinority } from '../node-ids.ts';
import { someCut } from './fault-moves.ts';

/** Long enough for an election or two. */
export const electionTimeouts = 4;

/** Long enough for the runner to suspect a stall. Its progress check then takes as long as it needs. */
const demandTimeouts = 12;

/** A read may come first, because a write brings a new leader up to date. */
export function serve(episode: EpisodeWriter, withinTimeouts = electionTimeouts): void {
  const key = episode.keys.at(-1);
  if (key !== undefined && episode.random.chance(0.4)) episode.add(`read ${key} within 3 timeouts`);
  episode.writeAndRead(withinTimeouts);
}

/**
 * Leaves a smallest majority that needs the node in focus. The others are cut off before they can repair it.
 * @param leader by default, chance decides whether it belongs to the majority
 */
export function demandOfMajority(episode: EpisodeWriter, leader?: 'stays' | 'goes'): void {
  const { random, active, focus = [] } = episode;
  const absent = largestMinority(episode.voters);
  const needed = [focus, leader === undefined ? [] : 'leader'].flat().join(' ');
  const some = (nodes: string): string => episode.name(needed === '' ? nodes : `${nodes} except ${needed}`);
  const target =
    leader === 'goes'
      ? [episode.name('leader'), absent > 1 ? some(`${absent - 1} followers`) : []].flat().join(' ')
      : some('minority');
  episode.inject(`isolate ${target} by ${someCut(episode)}`, { target, endedBy: `heal ${target}`, absent });
  episode.end(active);
  episode.readAt('all');
  serve(episode, demandTimeouts);
  for (const key of random.sample(episode.keys.slice(0, -1), 3)) episode.add(`read ${key}`);
  if (random.chance(0.5)) episode.focus = undefined;
}

export function demandOfAll(episode: EpisodeWriter): void {
  episode.endAll();
  episode.readAt('all');
  episode.add('converge');
}
