/** Rounds whose faults fall between one leader and the next. */
import type { RoundMove } from './move.ts';
import { sendWrites } from './request-moves.ts';
import { serve } from './demands.ts';
import { someCut } from './fault-moves.ts';

/**
 * A round trip takes about an election timeout, so terms pass without an entry. The old leader then returns with the
 * longest log and the lowest term.
 */
const slowElections: RoundMove = {
  kinds: ['partition', 'latency'],
  weight: 2,
  write(episode) {
    if (!episode.canSpareMinority) return;
    const { random } = episode;
    const leader = episode.name('leader');
    const others = episode.name(`minority except ${leader}`);
    const heal = episode.begin(`isolate ${leader} by ${someCut(episode)}`);
    sendWrites(episode, leader, 2);
    const speedUp = episode.begin(`delay all by ${random.pick([0.25, 0.3, 0.35, 0.4])} timeouts`);
    episode.sleep(random.int(3, 6));
    episode.add(`isolate ${others} by close`, speedUp, heal, 'wait progress');
    serve(episode);
    episode.add('end');
  },
};

/** Old requests arrive within their own term, when their leader can no longer repair what they undo. */
const lastRequests: RoundMove = {
  kinds: ['partition', 'held-connection'],
  weight: 2,
  write(episode) {
    if (!episode.canSpareMinority) return;
    const leader = episode.name('leader');
    // A hold may get only a heartbeat, so there are several.
    const releases = Array.from({ length: 3 }, () => {
      sendWrites(episode, leader, 4);
      const release = episode.begin(`hold connections from ${leader} by reset`);
      episode.add(`write ${episode.newKey()} within 4 timeouts`);
      return release;
    });
    episode.writeAndRead(4);
    // The other cuts would close the held connections. The oldest request can undo the most, so it comes last.
    episode.add(`isolate ${leader} by hold`, ...releases.toReversed());
    serve(episode);
    episode.add('end');
  },
};

export const handoverRounds: readonly RoundMove[] = [slowElections, lastRequests];
