/** Moves that make messages arrive late and out of order, in any protocol. */
import type { EpisodeWriter } from './episode-writer.ts';
import type { FaultMove, RoundMove } from './move.ts';
import { sendWrites } from './request-moves.ts';

/** Holds the node's requests or responses, preferably those of a write or a read. Returns the line that ends it. */
function hold(episode: EpisodeWriter, node: string, resetChance: number): string {
  const { random } = episode;
  if (random.chance(0.7)) sendWrites(episode, 'leader', random.int(1, 8));
  else episode.readAt('all');
  const which = `${random.pick(['connection', 'connections'])} ${random.pick(['from', 'to'])} ${node}`;
  const release = episode.begin(`hold ${which}${random.chance(resetChance) ? ' by reset' : ''}`);
  episode.add(`write ${episode.newKey()}`);
  return release;
}

export const heldConnectionMove: FaultMove = {
  kinds: ['held-connection'],
  weight: 3,
  isMild: true,
  write(episode, target) {
    episode.track({ target, endedBy: hold(episode, target, 0.5), absent: 0 });
  },
};

/** Delivers the held bytes terms later, sometimes when the same node leads again. */
export const lateBytesRound: RoundMove = {
  kinds: ['held-connection', 'partition'],
  write(episode) {
    const { random } = episode;
    const first = episode.name('leader');
    const release = hold(episode, random.chance(0.5) ? first : episode.someNode(), 0.8);
    for (let terms = random.int(1, 2); terms > 0; terms -= 1) {
      const leader = episode.name('leader');
      // The other cuts would close the held connection.
      const heal = episode.begin(`isolate ${leader} by hold`);
      episode.writeAndRead(4);
      episode.add(heal, `wait ${leader} catches-up within 2 timeouts`);
    }
    if (episode.allows({ kinds: ['transfer'] }) && random.chance(0.5))
      episode.add(`transfer ${first} once`, 'wait done within 2 timeouts');
    episode.writeAndRead(2);
    episode.add(release);
    episode.readAt('all');
    episode.add('converge');
  },
};
