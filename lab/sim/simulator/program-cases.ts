/** Runs conformance test cases against course code or a guest in virtual time. */
import type { Cluster } from '../../cluster/cluster.ts';
import { realNode } from '../../conformance/harness/settings.ts';
import type { TestCase } from '../../conformance/harness/test-case.ts';
import { starterProfile, type ProbedProfile, type Starter } from '../../conformance/runner/node-profiles.ts';
import { NodeNotTestable } from '../../conformance/runner/node-not-testable.ts';
import { runSuite } from '../../conformance/runner/run-suite.ts';
import {
  isDeviation,
  isUnmetCase,
  type TestResult,
  type UnmetResult,
} from '../../conformance/runner/test-result.ts';
import { needsSnapshot, resultIfNotRunnable, TestRunner } from '../../conformance/runner/test-runner.ts';
import { endedInStall, withShortStall } from '../../conformance/runner/short-stall.ts';
import { isGuest } from '../guest/guest.ts';
import { nextTurn, nsPerMs } from '../world/virtual-time.ts';
import { ProgramCluster, programSingleNode } from '../program/program-cluster.ts';
import type { ExceededLimit, SourceTrace } from '../incarnation/program-run.ts';
import { nondeterminism, requireNoForbiddenCall } from '../program/guest-errors.ts';
import type { SimulatedProgram } from '../program/simulated-program.ts';
import { locate, type Located } from '../locate/locate.ts';
import { requireWithinLimitsOrRecord } from './recorded-limit.ts';
import { beyondLimit, failIfHung, prolonged } from './stuck-cases.ts';
import { SuiteWork } from './suite-work.ts';

const seed = 1;
const emptyTrace: SourceTrace = { events: [], steps: [], applied: [], crashes: [], deadlocks: [] };

type Locate = (
  program: SimulatedProgram,
  failure: UnmetResult,
  trace: SourceTrace,
) => UnmetResult['location'];
type Ended<Result> = { readonly result: Result } | { readonly limit: ExceededLimit };

/** By whether the profile has a snapshot. The checkpoints of one call share them. */
const guestProfiles = new WeakMap<SimulatedProgram, Map<boolean, Ended<ProbedProfile>>>();

/**
 * Yields the result of each test case. A result depends only on the program and the test case, so a test case
 * that is run alone gives the same transcript as in a suite. But once course code has spent the suite's budget of
 * work, the remaining test cases are inconclusive.
 * @param byNames finds the line of a failure if its recording cannot. Without it, no failure is replayed.
 * @param starter set in a checkpoint of the tutorial
 * @throws NodeNotTestable if the node does not start or respond
 * @throws GuestError
 */
export async function* testProgram(
  program: SimulatedProgram,
  cases: readonly TestCase[],
  signal: AbortSignal,
  byNames?: Locate,
  starter?: Starter,
  work = new SuiteWork(program),
): AsyncGenerator<TestResult> {
  const options = { program, starter, work };
  /** By whether the probe has a snapshot. */
  const probeTraces = new Map<boolean, SourceTrace>();
  const profiles = guestProfiles.get(program) ?? new Map<boolean, Ended<ProbedProfile>>();
  if (isGuest(program)) requireNoForbiddenCall(program);
  if (starter !== undefined) guestProfiles.set(program, profiles);
  const profileFor = async (testCase: TestCase): Promise<Ended<ProbedProfile>> => {
    if (starter !== undefined && testCase.withoutWrites === true) return { result: starterProfile(starter) };
    const withSnapshot = starter === undefined || needsSnapshot(testCase);
    const profile =
      profiles.get(withSnapshot) ??
      (await withNewRunner(options, (runner) => runner.profiles.standard(withSnapshot)));
    profiles.set(withSnapshot, profile);
    return profile;
  };
  for (const testCase of cases) {
    // Lets the process handle Ctrl-C.
    await nextTurn();
    if (signal.aborted) return;
    const probe = await profileFor(testCase).catch(throwWithReplay);
    const result =
      'limit' in probe ? beyondLimit(program, testCase, probe.limit) : await resultOf(testCase, probe.result);
    if (result === undefined) return;
    yield result;
  }

  async function throwWithReplay(error: unknown): Promise<never> {
    if (error instanceof NodeNotTestable && byNames !== undefined)
      error.replayed = locate(program, await probeTrace(false), { node: realNode }, () => undefined);
    throw error;
  }

  async function resultOf(testCase: TestCase, profile: ProbedProfile): ReturnType<RunCase> {
    const isRunnable = resultIfNotRunnable(testCase, profile) === undefined;
    const { excess } = work;
    if (excess !== undefined && isRunnable) return beyondLimit(program, testCase, excess);
    const run: RunCase = (chosen, recordsStacks) =>
      runAlone({ ...options, recordsStacks }, profile, chosen, signal);
    const result = await run(testCase, false);
    if (result === undefined || byNames === undefined) return result;
    if (result.outcome !== 'inconclusive' || isGuest(program)) {
      if (!isShown(result, starter)) return result;
      if (isRunnable)
        return located(
          program,
          result,
          starter === undefined ? testCase : withShortStall(testCase, result),
          run,
          byNames,
        );
      return {
        ...withProbeEvidence(result, profile),
        ...locateCase(program, result, await probeTrace(false), byNames),
      };
    }
    if (!isRunnable)
      return failIfHung(program, withProbeEvidence(result, profile), await probeTrace(false)) ?? result;
    return (await hangBehind(result, profile, run)) ?? result;
  }

  /** Course code may have hung in the test case, or in the probe that was to record a snapshot for it. */
  async function hangBehind(
    result: TestResult,
    { commands }: ProbedProfile,
    run: RunCase,
  ): Promise<TestResult | undefined> {
    const { testCase, transcript } = result;
    // A limit leaves no transcript. A correct node may hold its lock while its disk is stalled.
    if (transcript.length === 0 || testCase.failsDisk === true) return undefined;
    if (needsSnapshot(testCase) && commands.whyNoSnapshot !== undefined)
      return failIfHung(program, { ...result, transcript: [] }, await probeTrace(true));
    const { trace } = await traceOf(prolonged(testCase), run);
    return trace && failIfHung(program, result, trace);
  }

  async function probeTrace(withSnapshot: boolean): Promise<SourceTrace> {
    const trace = probeTraces.get(withSnapshot) ?? (await traceOfProbe(options, withSnapshot));
    probeTraces.set(withSnapshot, trace);
    return trace;
  }
}

/** For a test case that has not run, because the probe failed. */
function withProbeEvidence(result: UnmetResult, { failure }: ProbedProfile): UnmetResult {
  const { transcript, output } = failure ?? result;
  return { ...result, transcript, output, ms: transcript.at(-1)?.atMs ?? 0 };
}

/** A checkpoint requires what is otherwise only advice, and also stops at a test case that gets stuck. */
function isShown(result: TestResult, starter: Starter | undefined): result is UnmetResult {
  return starter === undefined ? result.outcome === 'failed' : isUnmetCase(result);
}

async function traceOfProbe(options: RunnerOptions, withSnapshot: boolean): Promise<SourceTrace> {
  const end = await withNewRunner({ ...options, recordsStacks: true }, async (runner, clusters) => {
    await runner.profiles.standard(withSnapshot).catch((error: unknown) => {
      if (!(error instanceof NodeNotTestable)) throw error;
    });
    // A probe that fails with a snapshot is followed by one without.
    return clusters.at(withSnapshot ? 0 : -1)?.observed ?? emptyTrace;
  });
  return 'limit' in end ? emptyTrace : end.result;
}

/** Resolves with undefined if it is interrupted. */
type RunCase = (testCase: TestCase, recordsStacks: boolean) => Promise<TestResult | undefined>;

interface RunnerOptions {
  readonly program: SimulatedProgram;
  readonly starter: Starter | undefined;
  readonly work: SuiteWork;
  readonly recordsStacks?: boolean;
}

async function runAlone(
  options: RunnerOptions,
  profile: ProbedProfile,
  testCase: TestCase,
  signal: AbortSignal,
): ReturnType<RunCase> {
  const end = await withNewRunner(options, async (runner) => {
    runner.profiles.adoptStandard(profile);
    for await (const result of runSuite(runner, [testCase], { signal })) return result;
    return undefined;
  });
  return 'limit' in end ? beyondLimit(options.program, testCase, end.limit) : end.result;
}

/** Repeats a failed test case with stacks. Course code may then end otherwise, because recording counts as work. */
async function located(
  program: SimulatedProgram,
  failure: UnmetResult,
  testCase: TestCase,
  run: RunCase,
  byNames: Locate,
): Promise<UnmetResult> {
  const { result, trace } = await traceOf(testCase, run);
  if (result === undefined) return failure;
  const isSame = (again: TestResult = failure): boolean =>
    again.outcome === failure.outcome && again.ms === failure.ms;
  if ((isSame(result) || endedInStall(result)) && trace !== undefined)
    return { ...failure, ...locateCase(program, failure, trace, byNames) };
  if (!isGuest(program)) return failure;
  // The tracer has limits of its own, so only a run without it can show that the node is not deterministic.
  if (isSame(await run(failure.testCase, false))) return failure;
  throw await nondeterminism(program, async () => (await traceOf(testCase, run)).trace?.events ?? []);
}

function locateCase(
  program: SimulatedProgram,
  failure: UnmetResult,
  trace: SourceTrace,
  byNames: Locate,
): Located {
  const rule = isDeviation(failure) ? failure.rule : failure.requiredBy;
  const witness = failure.transcript.findLast(({ isKey, from }) => isKey === true && from === realNode);
  const atNs = witness === undefined || failure.isTimeout === true ? undefined : witness.atMs * nsPerMs;
  return locate(
    program,
    trace,
    { rule, atNs, node: realNode },
    () => byNames(program, failure, trace) ?? failure.location,
  );
}

/** Runs a test case with stacks, and returns what the node did in the attempt that was reported. */
async function traceOf(
  testCase: TestCase,
  run: RunCase,
): Promise<{ readonly result: TestResult | undefined; readonly trace?: SourceTrace }> {
  const attempts: { readonly cluster: Cluster; readonly startNs: number }[] = [];
  const noting: TestCase['run'] = (harness) => {
    const { cluster, time } = harness;
    attempts.push({ cluster, startNs: cluster.clock.nowNs() - time.nowNs });
    return testCase.run(harness);
  };
  const result = await run({ ...testCase, run: noting }, true);
  const { cluster, startNs = 0 } = attempts.at(-1) ?? {};
  if (result === undefined) return { result };
  if (!(cluster instanceof ProgramCluster)) return { result, trace: emptyTrace };
  const { ms, transcript } = result;
  const until =
    (endMs: number) =>
    ({ atNs }: { readonly atNs: number }): boolean =>
      atNs > startNs && atNs <= startNs + endMs * nsPerMs;
  const { events, steps, reached, applied, crashes, deadlocks } = cluster.observed;
  const inAttempt = until(ms + 1);
  // The transcript ends with the violation.
  const isEvidence = 'isTimeout' in result ? inAttempt : until(transcript.at(-1)?.atMs ?? ms);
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

/**
 * A shared runner would reuse its clusters, whose clocks and random numbers depend on earlier test cases.
 * @returns the result of `use`, or the limit of the simulator that the node exceeded
 */
async function withNewRunner<Result>(
  { program, starter, work, recordsStacks = false }: RunnerOptions,
  use: (runner: TestRunner, clusters: readonly ProgramCluster[]) => Promise<Result>,
): Promise<Ended<Result>> {
  const clusters: ProgramCluster[] = [];
  const open = programSingleNode(program, seed, { recordsStacks, budget: work.caseBudget() });
  await using runner = new TestRunner(
    {
      labSyncsWrites: !isGuest(program),
      async open(settings) {
        const cluster = await open(settings);
        clusters.push(cluster);
        return cluster;
      },
    },
    { isUnfinished: starter !== undefined },
  );
  const [end] = await Promise.allSettled([use(runner, clusters)]);
  for (const cluster of clusters) work.add(cluster);
  const limit = clusters.find((cluster) => cluster.limit !== undefined)?.limit;
  const replay = async (): Promise<SourceTrace['events']> => {
    let traced: readonly ProgramCluster[] = [];
    // The tracer ends an endless loop with an exception, which `use` may pass on.
    await Promise.allSettled([
      withNewRunner({ program, starter, work, recordsStacks: true }, (again, all) =>
        use(again, (traced = all)),
      ),
    ]);
    return traced[clusters.findIndex((cluster) => cluster.limit !== undefined)]?.observed.events ?? [];
  };
  if (!recordsStacks) await requireWithinLimitsOrRecord(program, limit, replay);
  if (limit !== undefined) return { limit };
  if (end.status === 'rejected') throw end.reason;
  return { result: end.value };
}
