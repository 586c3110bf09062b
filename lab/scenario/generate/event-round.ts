/** A round whose faults follow each other as fast as protocol events do. It needs captured messages. */
import type { EventName } from '../event-names.ts';
import type { EpisodeWriter } from './episode-writer.ts';
import { eventMoves, rpcMoves, type EventMove } from './event-moves.ts';
import { election, EventWalk, install, replication } from './event-walk.ts';
import { weighted } from './move.ts';

/** A random fault would seldom hit the messages of these events. */
const rareMessages: readonly EventName[] = ['campaigns', 'votes', 'rejects', ...install];

export function eventRound(episode: EpisodeWriter): void {
  const { random } = episode;
  const allowed = (moves: readonly EventMove[]): EventMove[] =>
    weighted(moves.filter((move) => episode.allows(move)));
  const [own, aimed] = [random.sample(allowed(eventMoves), random.int(5, 14)), allowed(rpcMoves)];
  const chances = {
    write: random.pick([0, 0.2, 0.7]),
    rejoin: random.pick([0, 0.3, 0.7]),
    aim: aimed.length === 0 ? 0 : random.pick([0.3, 0.7, 1]),
  };
  episode.endAll();
  const walk = new EventWalk(episode);
  const step = (): void => {
    const event = random.pick(walk.likely);
    // Replication needs a write. Before an election, a write leaves the old leader with uncommitted entries.
    if (replication.includes(event) || random.chance(chances.write)) walk.write();
    walk.reach(event);
    if (random.chance(0.1)) walk.heal();
    random.pick(rareMessages.includes(event) && random.chance(chances.aim) ? aimed : own).write(walk);
  };

  for (let left = random.int(1, 10); left > 0; left -= 1) {
    // An election takes longer than all else, so few pass without a fault.
    if (walk.likely === election && random.chance(0.5)) step();
    if (walk.isPartitioned && random.chance(chances.rejoin)) rejoin(walk);
    step();
  }
  // Writes and elections hide a failed repair, so many rounds end with a repair.
  if (episode.allows({ kinds: ['partition'] }) && random.chance(0.7)) {
    if (walk.likely === election) step();
    if (!walk.isPartitioned) walk.partition('isolate callee');
    rejoin(walk);
    step();
  }
  if (episode.allows({ kinds: ['snapshot'] }) && random.chance(0.5)) {
    episode.sleep(0.5);
    episode.add('snapshot caller');
  }
  episode.sleep(random.pick([0.1, 0.5]));
  walk.finish();
}

/**
 * Lets the majority commit entries before the other nodes return. Those nodes then need a snapshot, or meet a new
 * leader that must find the end of their logs.
 */
function rejoin(walk: EventWalk): void {
  const { episode, random } = walk;
  if (walk.likely === election) walk.reach('is-elected');
  walk.write();
  // After a whole election timeout, they may return with a higher term.
  if (random.chance(0.6)) walk.reach('commits', 1);
  else episode.sleep(1);
  walk.heal();
  if (random.chance(0.5)) {
    walk.partition('isolate caller');
    walk.reach('is-elected');
    // The returning nodes may be needed for that election. Once the old leader is back, it would hide a stall.
    if (random.chance(0.3)) episode.add('wait progress');
    walk.heal();
    walk.likely = ['rejects'];
  } else if (episode.allows({ kinds: ['snapshot'] })) {
    episode.add('snapshot caller');
    walk.likely = install;
  }
}
