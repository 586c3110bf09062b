/** The moments for a fault that responses and statuses show. */
import type { TriggerMove } from './move.ts';

export const triggerMoves: readonly TriggerMove[] = [
  {
    during: ['replication', 'change', 'repair'],
    weight: 2,
    write(episode) {
      const target = episode.target();
      episode.sleep(episode.random.pick([0, 0.002, 0.005, 0.02, 0.1]));
      return target;
    },
  },
  {
    during: ['replication', 'change'],
    write(episode, activity) {
      const target = episode.target();
      episode.add(`wait ${activity === 'change' ? 'done' : 'responses'} within 2 timeouts`);
      return target;
    },
  },
  {
    during: ['election'],
    write(episode) {
      const others = episode.name(`voters except ${episode.focus ?? 'leader'}`);
      episode.add(`wait ${others} leads within 3 timeouts`);
      return episode.name('leader');
    },
  },
  {
    during: ['repair', 'change'],
    write(episode) {
      const node = episode.focus ?? episode.someNode();
      episode.add(`wait ${node} catches-up within 2 timeouts`);
      return node;
    },
  },
];
