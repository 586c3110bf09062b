/**
 * A round that leaves the leader with at most half of the voters. If a node commits on exactly half, the next
 * election must still need one of them, although a restart or a membership change comes in between.
 */
import { electionTimeouts } from './demands.ts';
import type { EpisodeWriter } from './episode-writer.ts';
import { someCut } from './fault-moves.ts';
import type { Split } from './limits.ts';
import { join, promote } from './membership-moves.ts';
import { sendWrites } from './request-moves.ts';

/** `near` is the leader and the followers that it keeps, and `far` is the other voters. */
interface Sides {
  readonly leader: string;
  readonly near: string;
  readonly far: string;
}

export function splitRound(episode: EpisodeWriter, { isEven, change }: Split): void {
  const { random, limits } = episode;
  if (isEven !== (episode.voters % 2 === 0)) changeParity(episode);
  if (change === 'add' && limits.abilities.learners)
    episode.add(join(episode, 'learner'), 'wait done within 12 timeouts');
  episode.add('converge');
  const sides = nameSides(episode);
  const { leader, near, far } = sides;
  const request = change && changeLine(episode, change, sides);
  const cut = `isolate ${far} by ${someCut(episode)}`;
  // The lab commits a write before it adds a voter to a store, or sends a change that no list can confirm. Over slow
  // links that succeeds, and the change itself is still under way at the cut.
  const isSlow =
    request !== undefined &&
    (change === 'add' || !limits.abilities.list) &&
    episode.allows({ kinds: ['latency'] });
  if (isSlow) episode.add(`delay all -> ${far} by 0.3 timeouts`, request, 'wait done within 3 timeouts');
  episode.add(cut);
  if (request !== undefined && !isSlow) episode.add(request, 'wait done within 0.3 timeouts');
  const key = episode.newKey();
  episode.add(`write ${key} at ${leader}`);
  sendWrites(episode, leader, 2);
  episode.add('wait responses within 1 timeout');

  const crashes = (['kill', 'power-cut'] as const).filter((kind) => episode.allows({ kinds: [kind] }));
  if (crashes.length > 0 && random.chance(change === undefined ? 0.8 : 0.3)) {
    const crashed = random.pick([near, far]);
    episode.add(`${random.pick(crashes)} ${crashed}`, `restart ${crashed}`);
  }
  // The far side must either stay without a leader, or have the write.
  episode.add(`read ${key} at ${far} within ${electionTimeouts} timeouts`);
  episode.add(`write ${episode.newKey()} at ${far}`, 'wait responses within 1 timeout');
  // Without the old leader, its followers must bring the write into the next term.
  episode.add(`isolate ${leader} by close`, `heal ${far}`);
  episode.add(`write ${episode.newKey()} within ${electionTimeouts} timeouts`, `read ${key} at ${far}`);
  // A removed node may lead now, and it gets no requests. The final reads come after it has been stopped.
  episode.add('wait responses within 1 timeout', 'end');
}

function changeParity(episode: EpisodeWriter): void {
  if (episode.limits.abilities.spares) episode.add(join(episode, 'voter'));
  else {
    episode.add(`remove ${episode.name('follower except leader')}`);
    episode.voters -= 1;
  }
  episode.add('wait done within 12 timeouts');
}

function nameSides(episode: EpisodeWriter): Sides {
  const leader = episode.name('leader');
  const followers = Math.floor(episode.voters / 2) - 1;
  const near = [leader, followers > 0 ? episode.name(`${followers} followers except ${leader}`) : []]
    .flat()
    .join(' ');
  return { leader, near, far: episode.name(`voters except ${near}`) };
}

/** A node that joins is on the leader's side. One that leaves is on the other, where it may still vote. */
function changeLine(episode: EpisodeWriter, change: 'add' | 'remove', { near }: Sides): string {
  const { learner, limits } = episode;
  const once = limits.abilities.list ? ' once' : '';
  if (change === 'add')
    return `${learner === undefined ? join(episode, 'voter') : promote(episode, learner)}${once}`;
  episode.voters -= 1;
  const keepsRunning = limits.abilities.contract ? '' : ' keep-running';
  return `remove ${episode.name(`follower except ${near}`)}${keepsRunning}${once}`;
}
