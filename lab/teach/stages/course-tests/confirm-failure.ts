/** Decides whether a failed test is the code's failure, or could be due to the lab's delays or a busy machine. */
import { startLoadMeter, type LoadMeter } from '../../../os/machine-load.ts';
import { runTest, type TestProgram } from '../../raftgo/go-test/run-test.ts';
import { searchSeeds, type FailedSeeds, type Tally } from '../../raftgo/go-test/search-seeds.ts';
import { testLimits } from '../../raftgo/go-test/test-limits.ts';
import type { TestEnd } from '../../raftgo/go-test/test-output.ts';
import { seedMax } from '../../../support/seed-max.ts';
import { limitFactorMax, wasOverloaded } from '../../../support/overload.ts';
import { isObstacle, type TestPrograms } from './test-programs.ts';

/** A failure that was not confirmed has the outcome `inconclusive`. */
export interface JudgedProblem extends FailedSeeds {
  /** What the control runs showed. */
  readonly control?: string;
  /** Set if the test was repeated in real time. */
  readonly inRealTime?: TestEnd['outcome'] | 'overloaded';
  /** A seed with which the test also fails without stalls. */
  readonly seedWithoutStalls?: number | undefined;
}

interface Control {
  readonly programs: TestPrograms;
  /** The program in which the test failed. */
  readonly program: TestProgram;
  /** Whether it failed with stalls. */
  readonly stalls: boolean;
  /** The number of runs of this test in the search. A rare failure needs as many to recur. */
  readonly runs: number;
  readonly workers: number;
  /** Ends the control runs. */
  readonly signal: AbortSignal;
}

/** A failure in the search's first runs may still be rare. Too few seeds only leave it unconfirmed. */
const controlSeedsMin = 20;
const notRepeated = 'the stage ended before it could confirm that';

/** The RPCs of a later lab are slower than real ones even without stalls. */
const needsRealTime = ({ clock, suite }: TestProgram): boolean => clock === 'real' || suite.isLaterLab;

/** Whether the problem is a failure without any control run. */
export function isCertain({ outcome, kind }: FailedSeeds, program: TestProgram, stalls: boolean): boolean {
  if (kind === 'safety' || (kind === 'hang' && program.clock === 'virtual')) return true;
  return outcome === 'failed' && !stalls && !needsRealTime(program);
}

export async function confirmFailure(problem: FailedSeeds, control: Control): Promise<JudgedProblem> {
  const { programs, program, stalls, runs, workers, signal } = control;
  if (isCertain(problem, program, stalls)) return problem;
  if (program.clock === 'real') return repeatInRealTime(problem, control);
  if (problem.outcome !== 'failed') return problem;
  if (needsRealTime(program)) return confirmInRealTime(problem, control);
  const [firstSeed = 1] = problem.seeds;
  const isDone = (soFar: Tally): boolean => soFar.runs.failed > 0;
  const seeds = Math.min(Math.max(runs, controlSeedsMin), seedMax + 1 - firstSeed);
  const search = { tests: [problem.test], firstSeed, seeds, workers, isDone, signal, stalls: false };
  const tally = await searchSeeds(program, { ...programs.runOptions, ...search });
  const { passed } = tally.runs;
  const again = tally.problems.find(({ outcome }) => outcome === 'failed');
  if (again === undefined)
    return unconfirmed(
      problem,
      passed === 0 ? notRepeated : `without the lab's stalls, ${passed} seeds pass`,
    );
  const [seed] = again.seeds;
  return { ...problem, control: `it fails without stalls, with seed ${seed}`, seedWithoutStalls: seed };
}

/** A service's races depend on the threads' timing, so its failure gets this many repetitions in which to recur. */
const serviceRepeatsMax = 3;

async function repeatInRealTime(problem: FailedSeeds, control: Control): Promise<JudgedProblem> {
  const repeatsMax = control.program.suite.isLaterLab ? serviceRepeatsMax : 1;
  for (let repeats = 1; ; repeats++) {
    const judged = await confirmInRealTime(problem, control);
    if (judged.inRealTime !== 'passed' || repeats === repeatsMax) return judged;
  }
}

export async function confirmInRealTime(
  problem: FailedSeeds,
  control: Pick<Control, 'programs' | 'signal'> & { readonly startMeter?: () => LoadMeter },
  hasLongestLimit = false,
): Promise<JudgedProblem> {
  const { programs, signal, startMeter = startLoadMeter } = control;
  if (signal.aborted) return unconfirmed(problem, notRepeated);
  const real = await programs.real().catch((error: unknown) => {
    if (isObstacle(error)) return undefined;
    throw error;
  });
  if (real === undefined) return unconfirmed(problem, 'it cannot be repeated in real time');
  using meter = startMeter();
  const longer = hasLongestLimit && { limits: longestLimits };
  const end = await runTest(real, problem.test, 1, { ...programs.runOptions, signal, ...longer });
  if (end === undefined) return unconfirmed(problem, notRepeated);
  const repeated = 'when it was repeated in real time';
  const rerun = { ...problem, inRealTime: end.outcome };
  if (end.outcome !== 'failed')
    return unconfirmed(rerun, `it ${end.outcome === 'passed' ? 'passed' : 'had no result'} ${repeated}`);
  const load = meter.lap();
  // The longest limit allows for CPU waits. Otherwise code that spins would avoid a failure by keeping the cores busy.
  const cpuWaitMs = hasLongestLimit && end.kind === 'hang' ? 0 : load.cpuWaitMs;
  if (end.kind !== 'safety' && load.ms >= shortestWaitMs && wasOverloaded({ ...load, cpuWaitMs }))
    return end.kind === 'hang' && !hasLongestLimit
      ? await confirmInRealTime(problem, control, true)
      : unconfirmed({ ...problem, inRealTime: 'overloaded' }, `the machine was overloaded ${repeated}`);
  return { ...rerun, ...(problem.outcome !== 'failed' && end), control: `it also failed ${repeated}` };
}

const longestLimits = { ...testLimits, testMinutes: limitFactorMax * testLimits.testMinutes };

/** A test that fails sooner has not waited for anything, so load cannot explain it. */
const shortestWaitMs = 1_000;

function unconfirmed(problem: JudgedProblem, control: string): JudgedProblem {
  return { ...problem, outcome: 'inconclusive', control };
}
