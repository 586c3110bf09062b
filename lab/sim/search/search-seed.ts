/** Generates and simulates the plan of one seed of the search. */
import { features } from '@raft-lab/node/runtime/node-status.ts';
import { forkSeed, seededRandom } from '@raft-lab/workloads';
import { reportedJudgement, withExpectedFailures } from '../../check/expected/compare-run.ts';
import type { ExpectedFailures, Failure } from '../../check/expected/expected-failures.ts';
import type { OverallVerdict } from '../../check/verdict.ts';
import { violationOf } from '../../conformance/shrink/shrink-plan.ts';
import { generateTriggeredPlan } from '../../formats/plan/generate/triggered-plan.ts';
import { planSchema, type Plan } from '../../formats/plan/plan.ts';
import { changedNode } from '../changed-node.ts';
import { isGuest } from '../guest/guest.ts';
import { generateCoursePlan, generateGuestPlan, type CoursePlanOptions } from '../raftgo/course-plan.ts';
import type { CourseRun, CourseRunOptions } from '../raftgo/course-run.ts';
import { simulateCourse } from '../raftgo/simulate-course.ts';
import type { JudgedRun } from '../raftgo-search/identify-failure.ts';
import { SimMessageCapture } from '../sim-message-capture.ts';
import { searchSetup } from '../sim-plan.ts';
import { simulateReference, type SimOutcome } from '../sim-run.ts';
import { generateConditions } from '../world/conditions.ts';
import { doubtOf } from './doubt.ts';
import { isReference, type Reference, type SearchProgram } from './subject.ts';

/** What a simulated run of any node has. */
export type SimulatedRun = Pick<
  JudgedRun,
  'plan' | 'history' | 'messages' | 'logs' | 'digest' | 'virtualSeconds' | 'judgement'
>;

export interface SimulateOptions extends CourseRunOptions {
  /** Whether the reference node runs as in the playground, with checks of its internal state. */
  readonly invariants?: boolean | undefined;
  readonly expected?: ExpectedFailures | undefined;
}

export interface SearchTask extends Pick<SimulateOptions, 'plan' | 'stalls' | 'ignoredRules' | 'expected'> {
  readonly seed: number;
  readonly program: SearchProgram;
}

/** The part of a run that a worker thread sends back. */
export interface SeedResult extends Pick<SimulatedRun, 'digest' | 'virtualSeconds'> {
  readonly seed: number;
  readonly verdict: OverallVerdict;
  readonly violation: string | undefined;
  readonly doubt: string | undefined;
  /** The expected failures that occurred. */
  readonly expected: readonly Failure[];
  readonly blockCounts: CourseRun['blockCounts'] | undefined;
}

/** The reference node serves clients itself, so some seeds have enough load to leave requests open at each fault. */
const busyRate = 40;

/** The fields are in the order of a plan that was read from a file, so that a replay has the same digest. */
export function searchPlan(program: SearchProgram, options: CoursePlanOptions): Plan {
  return planSchema.parse(generateFor(program, options));
}

function generateFor(program: SearchProgram, options: CoursePlanOptions): Plan {
  if (isGuest(program)) return generateGuestPlan(options);
  if (!isReference(program)) return generateCoursePlan(options);
  const isBusy = seededRandom(forkSeed(options.seed, 'load')).chance(1 / 4);
  return generateTriggeredPlan({
    ...options,
    features,
    rate: options.rate ?? (isBusy ? busyRate : undefined),
  });
}

export async function simulatePlan(
  program: SearchProgram,
  options: SimulateOptions,
): Promise<SimulatedRun & Partial<CourseRun>> {
  const run = isReference(program)
    ? { ...(await runReference(program, options)), logs: new Map<string, string>() }
    : await simulateCourse(program, options);
  return { ...run, judgement: withExpectedFailures(run.judgement, options.expected) };
}

async function runReference(
  program: Reference,
  { plan, signal, invariants, expected }: SimulateOptions,
): Promise<SimOutcome> {
  const node = changedNode(program);
  if (invariants !== true) return simulateReference(node, searchSetup(plan), { stopsAtExit: true, signal });
  const capture = new SimMessageCapture();
  const setup = { plan, conditions: generateConditions(plan.seed) };
  const run = await simulateReference(node, setup, {
    invariants: 'fail',
    signal,
    onCluster: (cluster) => cluster.onEvent((event, atNs) => capture.see(event, atNs)),
  });
  // This network reorders messages, so the capture is only good for display. A comparison with expected failures
  // would check it.
  if (expected !== undefined) return run;
  return {
    ...run,
    judgement: { ...run.judgement, facts: { ...run.judgement.facts, messages: capture.passed } },
  };
}

export async function runSearchSeed({ seed, program, ...options }: SearchTask): Promise<SeedResult> {
  const { judgement, digest, virtualSeconds, blockCounts } = await simulatePlan(program, options);
  const reported = reportedJudgement(judgement);
  return {
    seed,
    verdict: reported.verdict,
    violation: violationOf(judgement),
    doubt: doubtOf(reported),
    expected: reported.comparison?.expected ?? [],
    digest,
    virtualSeconds,
    blockCounts,
  };
}
