/**
 * Runs every kind of test case: handwritten ones, scenarios from reproducer files, and generated scenarios.
 */
import type { ExpectedFailures } from '../../check/expected/expected-failures.ts';
import { killOnAbort } from '../../cluster/kill-on-abort.ts';
import type { Skip } from '../../support/check-outcome.ts';
import type { HarnessOptions } from '../harness/harness.ts';
import { unmappedMessage, withoutFeatures, type CheckName } from '../harness/outcome.ts';
import type { NodeHabits } from '../harness/profile.ts';
import { defaultHarnessSettings, realNode } from '../harness/settings.ts';
import type { TestCase } from '../harness/test-case.ts';
import { CaseClusterPool, type OpenCluster } from './cluster-pool.ts';
import { runPastExpected } from './expected-results.ts';
import { HabitProbes, needsRerun, withOwnTimeouts } from './habit-probes.ts';
import { earlySnapshotEntries, NodeProfiles, type ProbedProfile } from './node-profiles.ts';
import { hasTimedOut, type RepeatOptions } from './run-case.ts';
import { CrashCaseRun, type CrashOptions } from './run-crash-case.ts';
import { runInEachOrder } from './run-orders.ts';
import {
  interruptedResult,
  preconditionNotMet,
  resultWithoutRun,
  skippedOutcome,
  type TestResult,
} from './test-result.ts';

/** Where the node under test runs: a `NodeLauncher`, or the simulator. */
export interface TestTarget extends Pick<HarnessOptions, 'labSyncsWrites' | 'stalls'> {
  readonly open: OpenCluster;
}

export interface TestRunOptions extends RepeatOptions, CrashOptions {
  /** Aborts the test case. Its result is then inconclusive. */
  readonly signal?: AbortSignal | undefined;
  /** The failures that the user has accepted. The test case is repeated if one of them cuts it short. */
  readonly expected?: ExpectedFailures | undefined;
}

/**
 * Runs any number of test cases concurrently against one implementation, reusing clusters and node profiles.
 */
export class TestRunner implements AsyncDisposable {
  readonly profiles: NodeProfiles;
  /** See `RepeatOptions`. */
  readonly isUnfinished: boolean;
  readonly #target: TestTarget;
  readonly #clusters: CaseClusterPool;
  readonly #habits: HabitProbes;

  constructor(target: TestTarget, { isUnfinished = false } = {}) {
    this.isUnfinished = isUnfinished;
    this.#target = target;
    this.#clusters = new CaseClusterPool((settings) => target.open(settings));
    const options = { stalls: target.stalls, signal: this.#clusters.signal };
    this.profiles = new NodeProfiles(this.#clusters, options, isUnfinished);
    this.#habits = new HabitProbes(this.#clusters, { ...options, labSyncsWrites: target.labSyncsWrites });
  }

  /**
   * Runs a test case on a node with an empty disk.
   * @throws NodeNotTestable if the initial probe, which learns the node's features and log entries, fails
   */
  run<Rule extends CheckName>(
    testCase: TestCase<Rule>,
    { expected, ...options }: TestRunOptions = {},
  ): Promise<TestResult<Rule>> {
    const onSuspicion: TestRunOptions['onSuspicion'] = (failure) => {
      if (this.isUnfinished) this.prepareToExplain(failure);
      options.onSuspicion?.(failure);
    };
    return runPastExpected(expected, () => this.#runWithHabits(testCase, { ...options, onSuspicion }));
  }

  async #runWithHabits<Rule extends CheckName>(
    testCase: TestCase<Rule>,
    { signal: own, ...repeat }: TestRunOptions,
  ): Promise<TestResult<Rule>> {
    const signal = AbortSignal.any([this.#clusters.signal, own ?? this.#clusters.signal]);
    const profile = await unlessAborted(() => this.profileFor(testCase), signal);
    if (profile === undefined) return interruptedResult(testCase);
    const result = resultIfNotRunnable(testCase, profile);
    if (result !== undefined) return result;
    const run = (habits: NodeHabits): Promise<TestResult<Rule>> =>
      this.#runWith(
        testCase,
        { profile, habits, signal },
        { ...repeat, isUnfinished: this.isUnfinished },
      ).then((done) => withOwnTimeouts(done, habits));
    const assumed = this.#habits.known;
    const first = await run(assumed);
    if (first.outcome === 'passed' || (this.isUnfinished && hasTimedOut(first))) return first;
    const habits = await unlessAborted(() => this.#habits.toExplain(first, profile), signal);
    if (habits === undefined) return interruptedResult(testCase);
    return needsRerun(first, assumed, habits) ? run(habits) : first;
  }

  /** Starts the probes that `run` needs if it confirms this failure, so that they run beside the confirmation. */
  prepareToExplain(failure: TestResult<CheckName>): void {
    this.profileFor(failure.testCase)
      .then((profile) => this.#habits.toExplain(failure, profile))
      // The probes are cached, so `run` gets the same error.
      .catch(() => undefined);
  }

  #runWith<Rule extends CheckName>(
    testCase: TestCase<Rule>,
    { profile, habits, signal }: Pick<HarnessOptions, 'profile' | 'habits' | 'signal'>,
    repeat: RepeatOptions & CrashOptions,
  ): Promise<TestResult<Rule>> {
    // Without initial voters, the node cannot lead the trial run that records a snapshot.
    const needsOwnSnapshot =
      profile.commands.hasOwnEntries &&
      testCase.needs?.includes('snapshot') === true &&
      testCase.cluster?.voters !== 0;
    const snapshotEntries = needsOwnSnapshot ? earlySnapshotEntries : defaultHarnessSettings.snapshotEntries;
    const settings = { ...defaultHarnessSettings, snapshotEntries, ...testCase.cluster };
    const { labSyncsWrites, stalls } = this.#target;
    return this.#clusters.use(settings, async (cluster) => {
      const own = needsOwnSnapshot ? await this.profiles.inCluster(cluster, settings) : undefined;
      const options = { cluster, settings, profile: own ?? profile, habits, labSyncsWrites, stalls, signal };
      const { crashPlan } = testCase;
      const running =
        crashPlan === undefined
          ? runInEachOrder(testCase, options, repeat)
          : new CrashCaseRun(testCase, crashPlan, options, repeat).result();
      return killOnAbort(cluster, [realNode], signal, running).catch((error: unknown) => {
        if (signal?.aborted !== true) throw error;
        return interruptedResult(testCase);
      });
    });
  }

  /**
   * Probes the node to learn its features and the log entries that it creates. The result is cached.
   * @throws NodeNotTestable if the probe fails
   */
  profileFor(testCase: TestCase<CheckName>): Promise<ProbedProfile> {
    const { profile } = testCase;
    return profile === undefined
      ? this.profiles.standard(needsSnapshot(testCase))
      : this.profiles.get(profile);
  }

  /** Returns why this machine cannot inject disk faults, or undefined if it can. Starts no node. */
  probeDisks(): Promise<Skip | undefined> {
    return this.#clusters.use({ ...defaultHarnessSettings, powerCuts: true }, ({ diskFaultsSkipped }) =>
      Promise.resolve(diskFaultsSkipped),
    );
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#clusters[Symbol.asyncDispose]();
  }
}

/** Whether the node's profile must have a recorded snapshot. */
export function needsSnapshot({ needs = [], sendsNoSnapshot }: TestCase<CheckName>): boolean {
  return needs.includes('snapshot') && sendsNoSnapshot !== true;
}

/**
 * Checks whether the test case can run on a node with this profile. Returns undefined if so. If not, returns
 * the skipped or inconclusive result to report.
 */
export function resultIfNotRunnable<Rule extends CheckName>(
  testCase: TestCase<Rule>,
  { features, failure, unmappedSnapshot, unsupported }: ProbedProfile,
): TestResult<Rule> | undefined {
  const missing = (testCase.needs ?? []).filter((feature) => !features.includes(feature));
  const unmapped = unsupported ?? (missing.join() === 'snapshot' ? unmappedSnapshot : undefined);
  if (unmapped !== undefined) {
    const { skip, skipCause } = unmappedMessage(unmapped);
    return resultWithoutRun(testCase, skippedOutcome(skipCause, skip));
  }
  if (missing.length > 0)
    return resultWithoutRun(testCase, skippedOutcome('feature', withoutFeatures(missing)));
  if (failure === undefined || testCase.withoutWrites === true) return undefined;
  const { why, exit, provenRule, wasOverloaded } = failure;
  return resultWithoutRun(testCase, {
    ...preconditionNotMet('n1 serves its first requests', why, wasOverloaded),
    exit,
    provenRule,
  });
}

/**
 * Resolves with the result of `work`, or with undefined as soon as `signal` is aborted. `work` is not
 * cancelled, because other test cases may be waiting for it too.
 */
export async function unlessAborted<T>(
  work: () => Promise<T>,
  signal: AbortSignal | undefined,
): Promise<T | undefined> {
  if (signal?.aborted === true) return undefined;
  let onAbort = (): void => undefined;
  const aborted = new Promise<undefined>((resolve) => {
    onAbort = () => resolve(undefined);
  });
  signal?.addEventListener('abort', onAbort);
  try {
    return await Promise.race([work(), aborted]);
  } finally {
    signal?.removeEventListener('abort', onAbort);
  }
}
