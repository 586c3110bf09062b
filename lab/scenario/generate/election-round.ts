/**
 * A round of elections that are each cut short, over links with a lasting latency. Every candidate is stopped while a
 * response is on its way to it, and goes on during a later election. So votes and first entries reach some nodes only.
 */
import type { EpisodeWriter } from './episode-writer.ts';
import { serve } from './demands.ts';
import { someCut } from './fault-moves.ts';
import { largestMinority } from '../node-ids.ts';
import type { RoundMove } from './move.ts';
import { sendWrites } from './request-moves.ts';

/** The links that can hold a connection are those that report their traffic. */
export const electionRound: RoundMove = {
  kinds: ['partition', 'held-connection'],
  write(episode) {
    const { random } = episode;
    episode.endAll();
    // Equal logs let every voter win.
    const rests = episode.allows({ kinds: ['rest'] });
    if (rests) episode.add('stop-clients');
    episode.add('converge');
    const spared = largestMinority(episode.voters) - 1;
    const away = spared > 0 ? episode.name(`${spared} followers except leader`) : undefined;
    if (away !== undefined) episode.add(`isolate ${away} by close`);
    let stopped = episode.name('leader');
    const mayKill = episode.allows({ kinds: ['kill'] });
    const restarts = mayKill ? random.pick([0, 0.5, 1]) : 0;
    let endings = [
      episode.begin(
        mayKill && random.chance(0.5) ? `kill ${stopped}` : `isolate ${stopped} by ${someCut(episode)}`,
      ),
    ];
    if (random.chance(0.5)) sendWrites(episode, stopped, random.pick([1, 20]));
    for (let left = random.int(3, 6); left > 0; left -= 1) {
      const others = episode.name(`voters except ${[stopped, away ?? []].flat().join(' ')}`);
      episode.add(`wait traffic from ${others} to ${others} within 2 timeouts`);
      const candidate = episode.name('sender');
      for (let responses = random.pick([0, 1, 1, 2, 2, 3]); responses > 0; responses -= 1)
        episode.add(`wait traffic ${spared + 1} chunks from ${others} to ${candidate} within 0.3 timeouts`);
      const next = stop(episode, candidate);
      if (random.chance(restarts))
        episode.add(
          `restart ${episode.name(`voters except ${[stopped, candidate, away ?? []].flat().join(' ')}`)}`,
        );
      episode.add(...endings);
      if (random.chance(0.5)) {
        episode.sleep(0.15);
        sendWrites(episode, stopped, 1);
      }
      [stopped, endings] = [candidate, next];
    }
    serve(episode);
    episode.add('end');
  },
};

/** Returns the lines with which the candidate goes on. */
function stop(episode: EpisodeWriter, candidate: string): string[] {
  const { random, profile, lines } = episode;
  const mayPause = episode.allows({ kinds: ['pause'] });
  if (mayPause && random.chance(0.35)) return [episode.begin(`pause ${candidate}`)];
  const cut = episode.begin(`cut ${candidate} -> all by ${random.pick(['black-hole', 'hold'])}`);
  // The response arrives, and the candidate may lead now.
  lines.push(`sleep ${(profile.latencyMs?.[1] ?? 0) + 10}ms`);
  sendWrites(episode, candidate, random.pick([1, 1, 20]));
  return [
    cut,
    episode.begin(mayPause && random.chance(0.6) ? `pause ${candidate}` : `cut all -> ${candidate}`),
  ];
}
