import type { RecordedEvent } from '../../formats/recording/recording.ts';
import { GuestError } from '../guest/guest.ts';
import type { ExceededLimit } from '../incarnation/program-run.ts';
import { locate } from '../locate/locate.ts';
import { requireWithinLimits } from '../program/guest-errors.ts';
import type { SimulatedProgram } from '../program/simulated-program.ts';

/**
 * Like `requireWithinLimits`, but the error has the recording of an endless loop or of a flood of messages.
 * @param replay repeats the test with stacks
 * @throws GuestError
 */
export async function requireWithinLimitsOrRecord(
  program: SimulatedProgram,
  limit: ExceededLimit | undefined,
  replay: () => Promise<readonly RecordedEvent[]>,
): Promise<void> {
  try {
    requireWithinLimits(program, limit);
  } catch (error) {
    if (!(error instanceof GuestError) || (limit?.kind !== 'stuck' && limit?.kind !== 'messages'))
      throw error;
    const symptom = { node: limit.node, limit };
    const { location, recording } = locate(
      program,
      { events: await replay() },
      symptom,
      () => error.location,
    );
    throw new GuestError(error.problem, error.location ?? location, recording);
  }
}
