/** Sums up the runs of fuzzing for the reports of `rules`. */
import { failuresOf } from '../../check/expected/compare-run.ts';
import type { ExpectedFailures } from '../../check/expected/expected-failures.ts';
import { describeRule } from '../../check/invariants/catalogue.ts';
import { MessageIndex } from '../../check/invariants/messages/message-index.ts';
import type { Judgement } from '../../check/verdict.ts';
import { raftRuleOf } from '../../conformance/harness/outcome.ts';
import { transcriptEntryOf, type TranscriptEntry } from '../../conformance/harness/transcript.ts';
import type { FuzzFailure, FuzzSummary } from '../../conformance/runner/suite-result.ts';
import { failedRun } from '../../conformance/shrink/failed-run.ts';
import { headline } from '../../results/report/headline.ts';
import { conclude } from '../../support/check-outcome.ts';
import { runScreen, type CheckedRun } from '../check-run.ts';
import type { SearchEvidence } from '../search/tally.ts';
import { asStepsFailure } from './expected-in-runs.ts';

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
