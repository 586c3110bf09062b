import { serveTasks } from '../../lab/sim/stages/serve-tasks.ts';
import { runSeed } from './seed-summary.ts';

serveTasks(runSeed);
