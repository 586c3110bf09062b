/** The worker thread of a campaign on the reference node. */
import { checkCombination, type CombinationTask } from './check-combination.ts';
import { runSeed, type SeedTask } from './seed-summary.ts';
import { serveTasks } from './serve-tasks.ts';

serveTasks((task: SeedTask | CombinationTask) =>
  'variants' in task ? checkCombination(task) : runSeed(task),
);
