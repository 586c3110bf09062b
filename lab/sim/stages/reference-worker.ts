/** The worker thread of a search of the reference node. */
import { serveTasks } from './serve-tasks.ts';
import { referenceSimulator } from '../simulator/reference-simulator.ts';
import { seedResult, type SearchTask } from '../simulator/seed-result.ts';
import type { Reference } from '../simulator/simulator.ts';

serveTasks((task: SearchTask & { readonly program: Reference }) =>
  referenceSimulator(task.program).run(task).then(seedResult),
);
