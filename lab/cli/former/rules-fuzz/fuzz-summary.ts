/** Sums up the runs of fuzzing for the reports of `rules`. */
import { failuresOf } from '../../../check/expected/compare-run.ts';
import type { ExpectedFailures, ObservedFailure } from '../../../check/expected/expected-failures.ts';
import { describeRule, type RaftRuleName } from '../../../check/rules/rules.ts';
import { MessageIndex } from '../../../check/invariants/messages/message-index.ts';
import type { SkippedCheck } from '../../../check/property.ts';
import type { Judgement } from '../../../check/verdict.ts';
import { raftRuleOf, type CheckName } from '../../../conformance/harness/outcome.ts';
import { transcriptEntryOf, type TranscriptEntry } from '../../../conformance/harness/transcript.ts';
import type { FailedResult } from '../../../conformance/runner/test-result.ts';
import { failedRun } from '../../../conformance/shrink/failed-run.ts';
import type { FailureScreen } from '../../../results/report/failure-screen.ts';
import { headline } from '../../../results/report/headline.ts';
import { conclude, type CheckOutcome, type Skip } from '../../../support/check-outcome.ts';
import { runScreen, type CheckedRun } from '../../../stages/run-result.ts';
import type { SearchEvidence } from '../../../stages/search/tally.ts';
import { asStepsFailure } from './expected-in-runs.ts';

/**
 * The result of fuzzing. The field `examined` is set if at least one run passed. If none
 * passed, the field `skipped` is set instead.
 */
export type FuzzSummary = CheckOutcome & {
  /** The number of runs that passed. */
  readonly passed: number;
  /** One message per inconclusive run, giving the reason, such as an overloaded machine. */
  readonly inconclusive: readonly string[];
  readonly failure: FuzzFailure | undefined;
  /** The first run for each rule whose violation the user has accepted. Fuzzing continued after them. */
  readonly expected?: readonly ObservedFailure[];
  /** Set if fuzzing had to leave out power cuts and disk stalls. Explains why, and how to enable them. */
  readonly skippedDiskSteps?: Skip | undefined;
  /** The kinds of faults that the node or its peer protocol does not support. */
  readonly skippedFaults?: readonly SkippedCheck[];
};

/** The folder next to the reports in which fuzzing keeps runs. */
export const fuzzRunsFolder = 'fuzz';

interface FuzzFailure extends Pick<FailedResult, 'expected' | 'seen' | 'transcript'> {
  /** The seed from which the plan can be generated again. */
  readonly seed: number;
  /** The violated Raft rule, if the failure names one. */
  readonly rule: RaftRuleName | undefined;
  /** The name of the failed check, which need not be a Raft rule. */
  readonly check?: CheckName | undefined;
  /** The failed property, if no check corresponds to it. */
  readonly property?: string | undefined;
  /** The events that explain the failure. */
  readonly steps: readonly string[];
  /** The name of the failed run in `fuzzRunsFolder`. */
  readonly run: string;
  readonly concern: 'safety' | 'liveness';
  readonly screen: FailureScreen;
  /** Set if the failure has no reproducer, and its run depends on real timing. */
  readonly isUnconfirmed?: true;
}

const transcriptMax = 40;

export function summaryOf(evidence: SearchEvidence, list: ExpectedFailures | undefined): FuzzSummary {
  const { passed, examined, inconclusive, expected, skippedFaults, skippedDiskFaults } = evidence;
  const [first] = inconclusive;
  const outcome = conclude(examined, {
    reason: `no run passed${first === undefined ? '' : ` (${first})`}`,
    remedy: 'Give --fuzz more time, on an idle machine, and fix failed test cases first.',
  });
  return {
    passed,
    inconclusive,
    failure: undefined,
    ...outcome,
    ...(expected.length > 0 && { expected: expected.map((failure) => asStepsFailure(failure, list)) }),
    skippedDiskSteps: skippedDiskFaults,
    ...(skippedFaults && { skippedFaults }),
  };
}

export function failureOfRun({ judgement, info }: Pick<CheckedRun, 'judgement' | 'info'>): FuzzFailure {
  const screen = runScreen(judgement, info);
  const failures = failuresOf(judgement);
  const first = failures.find(({ rule }) => rule !== undefined) ??
    failures[0] ?? { seen: headline(judgement).en };
  const { rule: check, property, seen } = asStepsFailure(first, undefined);
  const rule = raftRuleOf(check) ?? judgement.cause?.rule;
  return {
    seed: judgement.facts.plan.seed,
    rule,
    check,
    property,
    expected: rule === undefined ? `The run satisfies the property ${first.property}.` : describeRule(rule),
    seen,
    steps: screen.steps?.map(({ text }) => text) ?? [],
    transcript: lastMessages(judgement),
    run: info.runId,
    concern: judgement.exitCode === 1 ? 'safety' : 'liveness',
    screen,
  };
}

/** Returns the messages just before the failure. */
function lastMessages(judgement: Judgement): TranscriptEntry[] {
  const run = failedRun(judgement);
  return MessageIndex.of(judgement.facts.messages ?? [])
    .messages.filter(({ timeNs }) => typeof run === 'string' || timeNs <= run.untilNs)
    .slice(-transcriptMax)
    .map(({ exchange, response, timeNs }) => {
      const { from, to, request, responses } = exchange;
      const { isLost } = responses.find((each) => each.response === response) ?? exchange;
      return {
        ...(response ? transcriptEntryOf(to, from, request, response) : transcriptEntryOf(from, to, request)),
        ...(isLost === true && { isLost }),
        atMs: timeNs / 1e6,
      };
    });
}

/** Converts the fuzzing summary to the form in which `rules.json` stores it, in the field `conversations`. */
export function toStoredFuzzSummary({ passed, inconclusive, failure, ...rest }: FuzzSummary): object {
  const { transcript, ...details } = failure ?? {};
  return {
    held: passed,
    undecided: inconclusive,
    failure: failure && { ...details, screen: undefined, concern: undefined, conversation: transcript },
    ...rest,
  };
}
