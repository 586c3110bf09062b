/**
 * Runs a crash-point test case (docs/reference/crash-points.md). The recording and each restart run as test cases of
 * their own, so they are confirmed and protected from overload like any other.
 */
import { nsPerMs } from '../../check/format.ts';
import { isRaftRule, raftRules } from '../../check/rules/rules.ts';
import { conclude } from '../../support/check-outcome.ts';
import { checkRecovery } from '../crash/check-recovery.ts';
import { crashesOf, faultsOf, sampleEveryClass, type ChosenCrash } from '../crash/choose-crashes.ts';
import { describeCalls } from '../crash/describe-calls.ts';
import { recordRun, type ScriptedFault, type RecordedRun } from '../crash/record-run.ts';
import type { CrashPlan, CrashPoint } from '../harness/crash-plan.ts';
import type { Harness, HarnessOptions } from '../harness/harness.ts';
import { notApplicable, type CheckName } from '../harness/outcome.ts';
import { realNode } from '../harness/settings.ts';
import type { TestCase } from '../harness/test-case.ts';
import type { TranscriptEntry } from '../harness/transcript.ts';
import { runCase, type RepeatOptions } from './run-case.ts';
import { isDeviation, skippedOutcome, type TestResult } from './test-result.ts';

export interface CrashOptions {
  /** Whether to try every fault and every crash state, without a time limit. */
  readonly isThorough?: boolean | undefined;
  /** The crash point to try first. Its neighbours follow, because a node's calls vary from run to run. */
  readonly crashPoint?: CrashPoint | undefined;
}

/**
 * How much a test case tries by default: crash states, faults, and crash states after each fault. Without a
 * fault, it adds one state of each further class that ext4 can leave.
 */
const defaultCounts = { ext4: 5, posix: 1, faults: 2, afterFault: 1 };
/** By default, a test case starts nothing new after this time. Only a node that is slow to start reaches it. */
const timeLimitMs = 40_000;

type Ranked<Item> = readonly [rank: number, item: Item];

export class CrashCaseRun<Rule extends CheckName> {
  readonly #testCase: TestCase<Rule>;
  readonly #plan: CrashPlan;
  readonly #harness: HarnessOptions;
  readonly #options: RepeatOptions & CrashOptions;
  readonly #startNs: number;
  readonly #counts = { crashStatesTried: 0, crashStates: 0, diskFaultsTried: 0, diskFaults: 0 };
  /** The first advice. It is reported only if nothing fails. */
  #advice: TestResult<Rule> | undefined;

  constructor(
    testCase: TestCase<Rule>,
    plan: CrashPlan,
    harness: HarnessOptions,
    options: RepeatOptions & CrashOptions,
  ) {
    this.#testCase = testCase;
    this.#plan = plan;
    this.#harness = harness;
    this.#options = options;
    this.#startNs = harness.cluster.clock.nowNs();
  }

  async result(): Promise<TestResult<Rule>> {
    const { result: recorded, run } = await this.#record();
    if (recorded.outcome !== 'passed' || run === undefined) return recorded;
    const { faults } = this.#plan;
    const problem = await (faults === undefined
      ? this.#tryCrashes(run)
      : this.#tryFaults(faultsOf(run, faults)));
    return { ...(problem ?? this.#advice ?? this.#conclude(recorded)), ms: Math.round(this.#elapsedMs) };
  }

  #conclude({ name, testCase, ms, transcript }: TestResult<Rule>): TestResult<Rule> {
    const { skip, skipCause } = notApplicable(
      'n1 made no call that the fault can affect',
      'Check that the node writes and flushes its state below RAFT_DATA.',
    );
    const outcome = conclude(this.#counts.crashStatesTried > 0 ? this.#counts : {}, skip);
    return 'examined' in outcome
      ? { name, testCase, ms, transcript, outcome: 'passed', ...outcome }
      : { name, testCase, ms, transcript, ...skippedOutcome(skipCause, skip) };
  }

  /** Returns the first result that is neither a pass nor advice. */
  async #tryFaults(faults: readonly ScriptedFault[]): Promise<TestResult<Rule> | undefined> {
    this.#counts.diskFaults = faults.length;
    for (const [rank, fault] of this.#choose(
      [...faults.entries()],
      defaultCounts.faults,
      this.#options.crashPoint?.fault,
    )) {
      const { result, run } = await this.#record(fault);
      // A script may note that it could not finish, which is expected after a fault.
      if (run === undefined || isDeviation(result) || result.outcome === 'inconclusive') return result;
      if (run.points !== undefined) this.#counts.diskFaultsTried += 1;
      const problem = await this.#tryCrashes(run, rank);
      if (problem !== undefined) return problem;
    }
    return undefined;
  }

  /** Returns the first result that is neither a pass nor advice. */
  async #tryCrashes(run: RecordedRun, fault?: number): Promise<TestResult<Rule> | undefined> {
    const crashes = [...(await crashesOf(run, () => this.#harness.cluster.clock.sleep(0))).entries()];
    this.#counts.crashStates += crashes.length;
    const { crashPoint } = this.#options;
    const isWanted = crashPoint !== undefined && crashPoint.fault === fault;
    const { ext4, posix } =
      fault === undefined || isWanted ? defaultCounts : { ext4: defaultCounts.afterFault, posix: 0 };
    const choose = (isPosixOnly: boolean, count: number): Iterable<Ranked<ChosenCrash>> =>
      this.#choose(
        crashes.filter(([, crash]) => crash.isPosixOnly === isPosixOnly),
        count,
        isWanted ? crashPoint.state : undefined,
        isPosixOnly || fault !== undefined ? undefined : ({ suspicion }) => suspicion,
      );
    for (const [state, crash] of [choose(false, ext4), choose(true, posix)]
      .values()
      .flatMap((chosen) => chosen)) {
      if (crash.isPosixOnly && this.#advice !== undefined) break;
      const result = await this.#restartAfter(run, crash, { state, ...(fault !== undefined && { fault }) });
      this.#counts.crashStatesTried += 1;
      if (result.outcome === 'passed') continue;
      if (!crash.isPosixOnly) return result;
      if (!isDeviation(result)) this.#counts.crashStatesTried -= 1;
      else {
        const seen = `${result.seen} (in a state that POSIX allows, but that ext4 does not leave)`;
        this.#advice = { ...result, outcome: 'advice', seen };
      }
    }
    return undefined;
  }

  /**
   * Yields at least one item, if there is any and `count` is positive.
   * @param ranked items with their ranks. Those closest to the rank `first` are chosen.
   */
  *#choose<Item>(
    ranked: readonly Ranked<Item>[],
    count: number,
    first = 0,
    classOf?: (item: Item) => unknown,
  ): Generator<Ranked<Item>> {
    const sorted = ranked.toSorted(([a], [b]) => Math.abs(a - first) - Math.abs(b - first));
    if (this.#options.isThorough === true) yield* sorted;
    else if (count > 0)
      for (const chosen of sampleEveryClass(sorted, count, ([, item]) => classOf?.(item))) {
        yield chosen;
        if (this.#elapsedMs > timeLimitMs) return;
      }
  }

  async #record(
    fault?: ScriptedFault,
  ): Promise<{ readonly result: TestResult<Rule>; readonly run?: RecordedRun }> {
    const recorded: { run?: RecordedRun } = {};
    const result = await this.#runPart(this.#harness, async (harness) => {
      recorded.run = await recordRun(harness, this.#plan.scripts, fault);
    });
    return { result, ...recorded };
  }

  async #restartAfter(run: RecordedRun, crash: ChosenCrash, point: CrashPoint): Promise<TestResult<Rule>> {
    const isFirstStart = this.#plan.scripts.length === 0;
    const { profile } = this.#harness;
    const options = {
      ...this.#harness,
      profile: isFirstStart ? profile : { ...profile, commands: run.commands },
    };
    const restart = (): Promise<TestResult<Rule>> =>
      this.#runPart(options, (harness) => checkRecovery(harness, run, crash));
    const first = await restart();
    // The runner does not repeat a test case in which the node exited, but here every failure must repeat.
    const result = isDeviation(first) && first.isTimingIndependent ? await restart() : first;
    if (result.outcome === 'passed' || result.outcome === 'skipped') return result;
    const shown = {
      transcript: joinTranscripts(run, crash, result.transcript),
      crash: { point, ...describeCalls(run, crash) },
    };
    if (result.outcome === 'inconclusive') return { ...result, ...shown };
    const isLoss = (rule: string | undefined): boolean =>
      isRaftRule(rule) && raftRules[rule].needsRestart === true;
    const rule = isLoss(result.rule) ? this.#testCase.rule : result.rule;
    const provenRule = isLoss(result.provenRule) && isRaftRule(rule) ? rule : result.provenRule;
    return { ...result, ...shown, rule, provenRule, hasRestarted: true };
  }

  async #runPart(
    options: HarnessOptions,
    run: (harness: Harness) => Promise<void>,
  ): Promise<TestResult<Rule>> {
    const part = { ...this.#testCase, hasOwnFinalChecks: true, run } as const;
    const result = await runCase(part, options, this.#options);
    return { ...result, testCase: this.#testCase };
  }

  get #elapsedMs(): number {
    return (this.#harness.cluster.clock.nowNs() - this.#startNs) / nsPerMs;
  }
}

/** Returns the recorded messages before the power cut, followed by those of the restarted node. */
function joinTranscripts(
  run: RecordedRun,
  { moment }: ChosenCrash,
  after: readonly TranscriptEntry[],
): TranscriptEntry[] {
  const { atMs } = moment;
  const says = 'n1 loses power and is restarted';
  return [
    ...run.transcript.filter((line) => line.atMs <= atMs),
    { atMs, from: realNode, to: realNode, kind: 'event', topic: 'entries', says },
    ...after.map((line) => ({ ...line, atMs: atMs + line.atMs })),
  ];
}
