/** Runs checkpoints in virtual time, and writes no reports. */
import type { FailureScreen } from '../../../results/report/failure-screen.ts';
import { findingsIn } from '../../../stages/findings.ts';
import type { GuestProgram } from '../../sim/guest/guest.ts';
import { guestSimulator } from '../../sim/simulator/guest-simulator.ts';
import { isUnmet } from '../../../stages/result.ts';
import { selectionOf } from '../../stages/selection.ts';
import { memoryTestbed } from '../../stages/memory-testbed.ts';
import { checkpointsOf, type CheckpointResult } from '../checkpoint.ts';
import { simulatedSelection } from '../lab-end.ts';
import { readSteps, type TutorialStep } from '../steps.ts';
import { stopScreen } from '../stop-screen.ts';
import { failureOf } from '../teaching-step.ts';

export interface Unmet {
  /** The id of the step whose checkpoint has the check. */
  readonly step: string;
  readonly check: string | undefined;
  readonly rule: string | undefined;
  readonly seen: string | undefined;
  readonly screen: FailureScreen | undefined;
  /** The CPU time of this process for the step. */
  readonly seconds: number;
  /** The source line that the failure names. */
  readonly line: number | undefined;
  readonly method: string | undefined;
  /** The lines of the row `also check`. Undefined if no recorded statement is marked. */
  readonly leadLines: readonly number[] | undefined;
}

/** Runs the API checks and test cases of the steps in turn, and then the search of `labEnd`. */
export async function firstUnmet(
  program: GuestProgram,
  steps: readonly TutorialStep[],
  labEnd?: TutorialStep,
  { findsLines = false } = {},
): Promise<Unmet | undefined> {
  const checkpoints = checkpointsOf(memoryTestbed(guestSimulator(program, { findsLines }), 'en'), {
    shrink: false,
  });
  const context = { out: '', signal: new AbortController().signal };
  const runs = steps.map((step) => ({ step, selection: simulatedSelection(step) }));
  if (labEnd?.search !== undefined)
    runs.push({ step: labEnd, selection: selectionOf({ search: labEnd.search }) });
  for (const { step, selection } of runs) {
    const before = process.cpuUsage();
    const result = await checkpoints.run(context, selection);
    if (!isUnmet(result)) continue;
    const { user, system } = process.cpuUsage(before);
    return {
      ...unmetAt(step, result),
      ...(selection.search && { check: 'search' }),
      screen: stopScreen(await readSteps(), { step, result }),
      seconds: (user + system) / 1e6,
    };
  }
  return undefined;
}

function unmetAt({ id }: TutorialStep, result: CheckpointResult): Omit<Unmet, 'screen' | 'seconds'> {
  const { name, rule } = failureOf(result);
  const { headline, location = findingsIn(result)[0]?.location } = result.screen ?? {};
  return {
    step: id,
    check: name,
    rule,
    seen: headline,
    line: location?.line,
    method: location?.function,
    leadLines: location?.leads?.map(({ line }) => line),
  };
}
