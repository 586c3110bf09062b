/** The worker thread of a search in virtual time. It receives only a node's program, and rebuilds its simulator. */
import { serveTasks } from '../sim/campaign/serve-tasks.ts';
import type { Reference, Simulator } from '../sim/simulator/simulator.ts';
import type { SimulatedProgram } from '../teach/sim/program/simulated-program.ts';
import { goSimulator } from '../teach/sim/simulator/go-simulator.ts';
import { guestSimulator } from '../teach/sim/simulator/guest-simulator.ts';
import { isGuest } from '../teach/sim/guest/guest.ts';
import { referenceSimulator } from '../sim/simulator/reference-simulator.ts';
import { seedResult, type SearchTask } from '../sim/simulator/seed-result.ts';

serveTasks((task: SearchTask & { readonly program: SimulatedProgram | Reference }) =>
  simulatorOf(task.program).run(task).then(seedResult),
);

function simulatorOf(program: SimulatedProgram | Reference): Simulator {
  if ('kind' in program) return referenceSimulator(program);
  return isGuest(program) ? guestSimulator(program) : goSimulator(program);
}
