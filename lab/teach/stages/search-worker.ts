/** The worker thread of a search of a student's code. It receives only the program, and rebuilds its simulator. */
import { serveTasks } from '../../sim/stages/serve-tasks.ts';
import { seedResult, type SearchTask } from '../../sim/simulator/seed-result.ts';
import { isGuest } from '../sim/guest/guest.ts';
import type { SimulatedProgram } from '../sim/program/simulated-program.ts';
import { goSimulator } from '../sim/simulator/go-simulator.ts';
import { guestSimulator } from '../sim/simulator/guest-simulator.ts';

serveTasks((task: SearchTask & { readonly program: SimulatedProgram }) =>
  (isGuest(task.program) ? guestSimulator(task.program) : goSimulator(task.program))
    .run(task)
    .then(seedResult),
);
