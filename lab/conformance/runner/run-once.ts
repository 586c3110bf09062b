/** Runs a test case once, in a fresh harness, and converts the test case's exceptions into a result. */
import { isUnmapped, Undecodable, Untranslatable } from '../../adapters/protocols/peer-protocol.ts';
import { ViolationError } from '../../check/invariants/violation.ts';
import { RecorderLimit } from '../../disks/recording.ts';
import { exitLocation } from '../../results/report/node-output.ts';
import { loadCouldExplain, type Attempt } from '../../support/overload.ts';
import { describeStartCrash } from '../api/describe-crash.ts';
import { compareWithLog, mayContradictLog } from '../harness/compare-with-log.ts';
import { Harness, type HarnessOptions } from '../harness/harness.ts';
import {
  BlockedByProbe,
  CaseViolation,
  ignoreNoResponse,
  ignoreTestEnd,
  Inconclusive,
  isNoResponse,
  notApplicable,
  raftRuleOf,
  Skipped,
  unmappedMessage,
  type CheckName,
} from '../harness/outcome.ts';
import { realNode } from '../harness/settings.ts';
import { explainedBySilence } from '../harness/silent-leader.ts';
import type { TestCase } from '../harness/test-case.ts';
import type { Timeout } from '../harness/witness.ts';
import {
  interruptedResult,
  isDeviation,
  preconditionNotMet,
  skippedOutcome,
  type PassedOrSkipped,
  type TestOutcome,
  type TestResult,
} from './test-result.ts';
import { expectedOfLog, provenRule } from '../harness/proven-rule.ts';
import { describeRule, type RaftRuleName } from '../../check/rules/rules.ts';
import { withinTimeBudget } from './time-budget.ts';
import { guaranteesOf } from '../../formats/history/guarantees.ts';

/** @param hasKnownFormat whether the node has no format of its own, so that a message that the lab cannot decode is a bug */
export async function runOnce<Rule extends CheckName>(
  testCase: TestCase<Rule>,
  options: HarnessOptions,
  hasKnownFormat = false,
): Promise<Attempt<TestResult<Rule>>> {
  const isAborted = (): boolean => options.signal?.aborted === true;
  const interrupted = { result: interruptedResult(testCase), timingFailures: [] };
  if (isAborted()) return interrupted;
  await using harness = new Harness(options);
  const outcome = await withinTimeBudget(harness, outcomeOf(testCase, harness, hasKnownFormat))
    .then((found) => unlessRecorderDied(found, harness))
    .then((found) => unlessShortage(found, harness))
    .catch((error: unknown) => {
      if (!isAborted()) throw error;
    });
  // After an abort the fake peers stop responding, so the outcome shows nothing about the node.
  if (outcome === undefined || isAborted()) return interrupted;
  const { time, judge } = harness;
  const dependsOnOrder = isDeviation(outcome) && !outcome.isTimingIndependent;
  const result = {
    name: testCase.name,
    testCase,
    ms: Math.round(time.nowMs),
    transcript: judge.transcript.lines,
    ...outcome,
  };
  const timingFailures = dependsOnOrder ? [{ kind: 'ordering', load: time.loadWhileConnected } as const] : [];
  if (outcome.outcome === 'passed' || outcome.outcome === 'skipped') return { result, timingFailures };
  const output = await harness.output();
  const location = 'isCrash' in outcome ? exitLocation(realNode, output ?? '') : undefined;
  return { result: { ...result, output, ...(location && { location }) }, timingFailures };
}

/** If the recorder has died, it has taken the node with it. The node's silence then proves nothing. */
async function unlessRecorderDied<Outcome>(
  outcome: Outcome,
  { cluster }: Harness,
): Promise<Outcome | PassedOrSkipped> {
  const failure = await Promise.race([cluster.failure, Promise.resolve(undefined)]);
  return failure instanceof RecorderLimit ? skippedOutcome('disk-faults', failure.skip) : outcome;
}

/** A shortage explains a node's silence or refusal, but no message that violates a rule. */
function unlessShortage<Rule extends CheckName>(
  outcome: TestOutcome<Rule>,
  { cluster }: Harness,
): TestOutcome<Rule> {
  const isExplained =
    outcome.outcome === 'inconclusive' ||
    (isDeviation(outcome) && (outcome.isTimeout ?? outcome.isCrash ?? outcome.isRefusedVote) === true);
  const error = isExplained ? cluster.shortages?.explain('a conformance test case.') : undefined;
  if (error !== undefined) throw error;
  return outcome;
}

async function outcomeOf<Rule extends CheckName>(
  testCase: TestCase<Rule>,
  harness: Harness,
  hasKnownFormat: boolean,
): Promise<TestOutcome<Rule>> {
  const hasFinalChecks = testCase.hasOwnFinalChecks !== true;
  let ownResult: PassedOrSkipped | undefined;
  try {
    if (testCase.crashPlan === undefined) await harness.start();
    if (guaranteesOf(harness.cluster).localReads !== 'none' && testCase.rule.startsWith('reads-'))
      throw notApplicable('the adapter declares local reads');
    await testCase.run(harness);
    harness.judge.throwIfViolated();
    ownResult = outcomeFromEvidence(harness);
    if (hasFinalChecks) await runFinalChecks(harness);
    return outcomeFromEvidence(harness);
  } catch (thrown) {
    const error = thrown instanceof RecorderLimit ? new Skipped('disk-faults', thrown.skip) : thrown;
    if (error instanceof Skipped) {
      harness.evidence.noteGap(error);
      ownResult = outcomeFromEvidence(harness);
    }
    // If the test case could not set up its precondition, a bug in the node may be the reason. For example, a
    // node that lost acknowledged entries cannot be elected. So look for such a bug first, and report it.
    const mayHaveCause = hasFinalChecks && (error instanceof Inconclusive || error instanceof Skipped);
    const explanation = mayHaveCause
      ? await harness.checkResponses().catch((found: unknown) => found)
      : undefined;
    const cause = harness.judge.causeOf(
      explanation ?? (hasFinalChecks ? explainedBySilence(harness, error) : error),
    );
    if (hasFinalChecks) harness.judge.showFirstEvent(cause);
    if (!(cause instanceof Skipped)) harness.judge.markProof(cause);
    if (cause instanceof ViolationError) return failure(testCase, cause, harness, ownResult);
    if (cause instanceof Inconclusive)
      return inconclusive(harness, cause, provenRule(cause.proves, testCase, harness.judge));
    if (cause instanceof Skipped) return outcomeFromEvidence(harness);
    if (hasKnownFormat && cause instanceof Undecodable)
      return inconclusive(harness, new Inconclusive('n1 sends valid messages', cause.message));
    if (isUnmapped(cause))
      return ownResult?.outcome === 'passed' ? ownResult : skipped(unmappedMessage(cause));
    if (cause instanceof Untranslatable) return skipped(notApplicable(cause.message));
    if (!isNoResponse(cause)) throw cause;
    const rule = raftRuleOf(testCase.rule);
    const timeout = rule === undefined ? undefined : await hangs(harness);
    const unmet = new Inconclusive('n1 runs and responds', cause.message, timeout, rule);
    unmet.exit = describeStartCrash(cause);
    return inconclusive(harness, unmet);
  }
}

/**
 * Runs the general checks that follow a test case, regardless of the Raft rule that the test case targets.
 */
async function runFinalChecks(harness: Harness): Promise<void> {
  await harness.checkResponses();
  if (mayContradictLog(harness) && !harness.judge.hasChangedVoters) await compareWithLog(harness);
  await harness.requireResponsive();
}

const retryWithLessLoad = 'The machine was overloaded. Run this test case alone (--only), with less load.';

function outcomeFromEvidence({ evidence, time }: Harness): PassedOrSkipped {
  const examined = evidence.summarize();
  if (!(examined instanceof Skipped)) return { outcome: 'passed', examined };
  const lacksEvidence = examined.skipCause === 'no-evidence';
  if (lacksEvidence && time.wasOverloaded)
    return skippedOutcome('no-evidence', { reason: examined.skip.reason, remedy: retryWithLessLoad });
  const isTimeout = lacksEvidence && time.nowMs >= time.livenessTimeoutMs;
  return { ...skipped(examined), ...(isTimeout && { isTimeout }) };
}

function skipped({ skip, skipCause }: Skipped): PassedOrSkipped {
  return skippedOutcome(skipCause, skip);
}

function failure<Rule extends CheckName>(
  testCase: TestCase<Rule>,
  error: ViolationError,
  { stepNumber, judge, hasSentCommitBeyondEntries }: Harness,
  ownResult: PassedOrSkipped | undefined,
): TestOutcome<Rule> {
  const { violation } = error;

  const isTimeout = error instanceof CaseViolation && 'timedOut' in (error.witness ?? {});
  const named = raftRuleOf(violation.rule) ?? testCase.otherChecks?.find((check) => check === violation.rule);
  const rule = named ?? testCase.rule;
  const proven = provenRule(violation.proves, testCase, judge);
  const statesWithheldRule =
    proven === undefined &&
    violation.proves !== undefined &&
    violation.expected === describeRule(violation.proves);
  return {
    outcome: isExcused(testCase, error) ? 'advice' : 'failed',
    // A node that only fails to act violates liveness, whichever rule the test case is about.
    concern: isTimeout || violation.isRefusedVote === true ? 'liveness' : 'safety',
    rule,
    provenRule: proven,
    expected: statesWithheldRule ? expectedOfLog : (violation.expected ?? 'no violation'),
    seen: violation.message,
    evidence: [{ summary: violation.message, events: [] }],
    // A failure that names no Raft rule, such as a crash, always needs a second run to confirm it. It is
    // reported under the rule that the test case targets, but may be unrelated to that rule.
    isTimingIndependent: named !== undefined && violation.isTimingIndependent === true,
    stepsRun: stepNumber,
    ...(violation.rule === 'runs-on' && { isCrash: true }),
    ...(judge.messages.incarnation > 1 && { hasRestarted: true }),
    ...(hasSentCommitBeyondEntries && { hasSentCommitBeyondEntries }),

    ...(isTimeout && { isTimeout }),
    ...(violation.impact && { impact: violation.impact }),
    ...(violation.isRefusedVote && { isRefusedVote: true }),
    ...(error instanceof CaseViolation && violation.rule !== 'runs-on' && { needsExpected: true }),
    ...(ownResult !== undefined && rule !== testCase.rule && { ownResult }),
  };
}

/** Whether a correct node could cause the error: it has no witness, or it is an advisory test case's own expectation. */
function isExcused({ rule, isAdvice, excusesExit }: TestCase<CheckName>, error: ViolationError): boolean {
  if (error instanceof CaseViolation && error.witness === undefined) return true;
  if (isAdvice !== true) return false;
  const violated = error.violation.rule ?? rule;
  return violated === 'runs-on' ? excusesExit === true : error instanceof CaseViolation && violated === rule;
}

function inconclusive({ time }: Harness, unmet: Inconclusive, proven?: RaftRuleName): TestOutcome<never> {
  const { precondition, seen, requiredBy, timeout, exit } = unmet;
  const wasOverloaded = loadCouldExplain({ kind: 'no-progress', load: time.load() });
  return {
    ...preconditionNotMet(precondition, seen, wasOverloaded),
    requiredBy,
    provenRule: wasOverloaded ? undefined : proven,
    ...(exit !== undefined && { exit }),
    ...(timeout && { isTimeout: true }),
    ...(unmet instanceof BlockedByProbe && { isBlockedByProbe: true }),
  };
}

/**
 * Returns a `Timeout` if the node fails to serve /status for the whole liveness timeout, as in a deadlock.
 */
async function hangs(harness: Harness): Promise<Timeout | undefined> {
  if (harness.mayExit) return undefined;
  // Resume the disk first, because a correct node may block while its disk is stalled.
  await harness.cluster.resumeDisk(realNode);
  const status = harness.time.retry(() => harness.client.operate('GET', '/status').catch(ignoreNoResponse));
  return status.then(
    ({ timeout }) => timeout,
    (error: unknown) => {
      // Ignore a violation that occurs during this wait. The test case will be repeated, and the next attempt
      // will report the violation.
      ignoreTestEnd(error);
      return undefined;
    },
  );
}
