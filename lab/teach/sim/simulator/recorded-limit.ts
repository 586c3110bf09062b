import type { RecordedEvent } from '../../../formats/recording/recording.ts';
import type { ExceededLimit } from '../../../formats/recording/program-run.ts';
import { locate } from '../../../explain/marks/locate.ts';
import { limitError } from '../program/guest-errors.ts';
import type { SimulatedProgram } from '../program/simulated-program.ts';
import { SimulationError, type StoppedTest } from '../../../sim/simulator/simulation-error.ts';

/**
 * Like `requireWithinLimits`, but the error has the recording of an endless loop or of a flood of messages.
 * @param replay repeats the test with stacks
 * @throws SimulationError
 */
export async function requireWithinLimitsOrRecord(
  program: SimulatedProgram,
  limit: ExceededLimit | undefined,
  test: StoppedTest,
  replay: () => Promise<readonly RecordedEvent[]>,
): Promise<void> {
  const error = limitError(program, limit, test);
  if (error === undefined) return;
  if (limit?.kind !== 'stuck' && limit?.kind !== 'messages') throw error;
  const all = await replay();
  // This exception is the tracer's way to end the loop, and not the node's.
  const stopped =
    limit.kind === 'stuck' ? all.find(({ node, exception }) => node === limit.node && exception) : undefined;
  const events =
    stopped === undefined
      ? all
      : [...all.slice(0, all.indexOf(stopped)), { ...stopped, exception: undefined }];
  const { location, recording } = locate(
    program,
    { events },
    { node: limit.node, limit },
    () => error.location,
  );
  throw new SimulationError(error.problem, error.location ?? location, recording, test);
}
