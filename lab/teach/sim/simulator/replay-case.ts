/** Repeats a failed test case or probe with stacks, for its recording and its source line. */
import type { RaftRuleName } from '../../../check/rules/rules.ts';
import type { Cluster } from '../../../cluster/cluster.ts';
import { realNode } from '../../../conformance/harness/settings.ts';
import type { TestCase } from '../../../conformance/harness/test-case.ts';
import { NodeNotTestable } from '../../../conformance/fixture/node-not-testable.ts';
import { endedInStall } from '../../../conformance/fixture/short-stall.ts';
import { isDeviation, type CaseResult } from '../../../conformance/fixture/case-result.ts';
import { labelOf } from '../../../stages/checks/reported-check.ts';
import { isGuest } from '../guest/guest.ts';
import type { SourceTrace } from '../../../formats/recording/program-run.ts';
import { locate, type Located } from '../../../explain/marks/locate.ts';
import { nondeterminism } from '../program/guest-errors.ts';
import { SimCluster } from '../../../sim/cluster/sim-cluster.ts';
import type { SimulatedProgram } from '../program/simulated-program.ts';
import { nsPerMs } from '../../../sim/world/virtual-time.ts';
import { withNewFixture, type RunCase, type AloneOptions } from './run-alone.ts';

const emptyTrace: SourceTrace = { events: [], steps: [], applied: [], crashes: [], deadlocks: [] };

export type Locate = (
  program: SimulatedProgram,
  failure: CaseResult,
  trace: SourceTrace,
) => CaseResult['location'];

export async function traceOfProbe(options: AloneOptions, withSnapshot: boolean): Promise<SourceTrace> {
  const traced: SimCluster[] = [];
  const end = await withNewFixture({ ...options, traced }, (fixture) =>
    fixture.profiles.standard(withSnapshot).catch((error: unknown) => {
      if (!(error instanceof NodeNotTestable)) throw error;
    }),
  );
  // A probe that fails with a snapshot is followed by one without.
  return 'limit' in end ? emptyTrace : (traced.at(withSnapshot ? 0 : -1)?.observed ?? emptyTrace);
}

/** Repeats a failed test case with stacks. Course code may then end otherwise, because recording counts as work. */
export async function located(
  program: SimulatedProgram,
  failure: CaseResult,
  testCase: TestCase,
  run: RunCase,
  byNames: Locate,
): Promise<CaseResult> {
  const { result, trace } = await traceOf(testCase, run);
  if (result === undefined) return failure;
  const isSame = (again: CaseResult = failure): boolean =>
    labelOf(again) === labelOf(failure) && again.ms === failure.ms;
  if ((isSame(result) || endedInStall(result)) && trace !== undefined)
    return { ...failure, ...locateCase(program, failure, trace, byNames) };
  if (!isGuest(program)) return failure;
  // The tracer has limits of its own, so only a run without it can show that the node is not deterministic.
  if (isSame(await run(failure.testCase))) return failure;
  throw await nondeterminism(program, async () => (await traceOf(testCase, run)).trace?.events ?? []);
}

export function locateCase(
  program: SimulatedProgram,
  failure: CaseResult,
  trace: SourceTrace,
  byNames: Locate,
): Located {
  const [{ transcript, witness }] = failure.evidence;
  const atMs = witness === undefined ? undefined : transcript[witness]?.atMs;
  const atNs = atMs === undefined ? undefined : atMs * nsPerMs;
  const rule = suspectedRule(failure);
  return locate(
    program,
    trace,
    { rule, atNs, node: realNode },
    () => byNames(program, failure, trace) ?? failure.location,
  );
}

/** Chooses where the marks look. Without a proven rule, a conflicting append is likelier than the test case's subject. */
function suspectedRule(failure: CaseResult): RaftRuleName | undefined {
  if (!isDeviation(failure)) return failure.outcome === 'inconclusive' ? failure.requiredBy : undefined;
  const [{ transcript, events }] = failure.evidence;
  const followsConflict = events.some((at) => transcript[at]?.isOverwrite === true);
  return failure.provenRule === undefined && failure.isTimeout !== true && followsConflict
    ? 'log-matching'
    : failure.rule;
}

/** Runs a test case with stacks, and returns what the node did in the attempt that was reported. */
export async function traceOf(
  testCase: TestCase,
  run: RunCase,
): Promise<{ readonly result: CaseResult | undefined; readonly trace?: SourceTrace }> {
  const attempts: { readonly cluster: Cluster; readonly startNs: number }[] = [];
  const noting: TestCase['run'] = (harness) => {
    const { cluster, time } = harness;
    attempts.push({ cluster, startNs: cluster.clock.nowNs() - time.nowNs });
    return testCase.run(harness);
  };
  const traced: SimCluster[] = [];
  const result = await run({ ...testCase, run: noting }, traced);
  const { cluster, startNs = 0 } = attempts.at(-1) ?? {};
  if (result === undefined) return { result };
  // A node that does not start makes no attempt.
  if (!(cluster instanceof SimCluster))
    return { result, trace: { ...emptyTrace, events: traced.at(-1)?.observed.events ?? [] } };
  const { ms } = result;
  const [{ transcript }] = result.evidence;
  const until =
    (endMs: number) =>
    ({ atNs }: { readonly atNs: number }): boolean =>
      atNs > startNs && atNs <= startNs + endMs * nsPerMs;
  const { events, steps, reached, applied, crashes, deadlocks } = cluster.observed;
  const inAttempt = until(ms + 1);
  // The transcript ends with the violation.
  const isEvidence =
    result.isTimeout === true || endedInStall(result) ? inAttempt : until(transcript.at(-1)?.atMs ?? ms);
  const trace = {
    events: events
      .filter(crashes.some(inAttempt) ? inAttempt : isEvidence)
      .map((event) => ({ ...event, atNs: event.atNs - startNs })),
    steps: steps.filter(isEvidence),
    reached: reached.filter(inAttempt),
    applied: applied.filter(inAttempt),
    crashes: crashes.filter(inAttempt),
    deadlocks: deadlocks.filter(inAttempt),
  };
  return { result, trace };
}
