/** The faults and the triggers that captured messages add to the usual round. */
import type { EventName } from '../event-names.ts';
import { election, install, repair, replication, waitFor } from './event-walk.ts';
import type { Activity, FaultMove, TriggerMove } from './move.ts';

export const messageFaults = (['drop', 'hold', 'repeat'] as const).map((how): FaultMove => ({
  kinds: ['message'],
  needs: ['capture'],
  duplicates: how === 'repeat',
  isMild: true,
  write(episode, target) {
    const { random } = episode;
    const rpc = random.pick(['RequestVote', 'AppendEntries entries', 'InstallSnapshot']);
    const messages = `${random.pick([1, 2, 4])} ${rpc}${how !== 'repeat' && random.chance(0.5) ? ' responses' : ''}`;
    const endedBy = episode.begin(`${how} ${messages} ${random.pick(['from', 'to'])} ${target}`);
    episode.track({ target, endedBy, absent: 0 });
  },
}));

const eventsDuring: Readonly<Record<Activity, readonly EventName[]>> = {
  election,
  replication,
  change: ['appends-configuration'],
  repair: [...repair, ...install],
};

export const eventTrigger: TriggerMove = {
  kinds: ['message'],
  needs: ['capture'],
  during: ['election', 'replication', 'change', 'repair'],
  weight: 5,
  write(episode, activity) {
    const { random } = episode;
    episode.add(waitFor(random.pick(eventsDuring[activity])));
    return episode.name(random.pick(['sender', 'receiver']));
  },
};
