import { serveTasks } from '../../lab/sim/stages/serve-tasks.ts';
import { checkCombination } from './check-combination.ts';

serveTasks(checkCombination);
