/** Does what `verify` does in a starter, in virtual time and without reports. */
import type { GuestProgram } from '../../sim/guest/guest.ts';
import { guestSimulator } from '../../sim/simulator/guest-simulator.ts';
import type { SavedProgress } from '../../../stages/progress.ts';
import { runStages, type EndedStage } from '../../../stages/run-stages.ts';
import { memoryTestbed } from '../../stages/memory-testbed.ts';
import { checkpointsOf, withWaivers } from '../checkpoint.ts';
import { StepStages } from '../step-stages.ts';
import type { TutorialStep } from '../steps.ts';

interface Resumed {
  readonly stages: StepStages;
  readonly ended: readonly EndedStage[];
  /** The steps that the progress has afterwards. */
  readonly stored: readonly string[];
}

/** Resumes a tutorial of only these steps, of which all but the last have passed. */
export async function resumeLast(
  program: GuestProgram,
  steps: readonly TutorialStep[],
  waived: readonly string[] = [],
): Promise<Resumed> {
  const testbed = memoryTestbed(guestSimulator(program, { findsLines: false }), 'en');
  const stages = new StepStages(steps, withWaivers(checkpointsOf(testbed, { shrink: false }), waived));
  const progress: SavedProgress = {
    outcomes: new Map(steps.slice(0, -1).map(({ id }) => [id, 'passed'])),
    save: () => Promise.resolve(),
  };
  const verdict = await runStages(stages.resume(progress), { out: '', signal: new AbortController().signal });
  return { stages, ended: verdict.stages, stored: [...progress.outcomes.keys()] };
}
