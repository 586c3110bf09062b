/** Sums up the runs of fuzzing for the reports of `rules`. */
import { failuresOf } from '../../check/expected/compare-run.ts';
import { describeId, type ExpectedFailures, type Failure } from '../../check/expected/expected-failures.ts';
import { describeRule } from '../../check/invariants/catalogue.ts';
import { MessageIndex } from '../../check/invariants/messages/message-index.ts';
import type { Judgement } from '../../check/verdict.ts';
import { raftRuleOf } from '../../conformance/harness/outcome.ts';
import { transcriptEntryOf, type TranscriptEntry } from '../../conformance/harness/transcript.ts';
import type { FuzzFailure, FuzzSummary } from '../../conformance/runner/suite-result.ts';
import { failedRun } from '../../conformance/shrink/failed-run.ts';
import { isTriggered } from '../../formats/plan/plan.ts';
import { headline } from '../../results/report/headline.ts';
import { conclude, type Skip } from '../../support/check-outcome.ts';
import { sumCounts } from '../../support/sum-counts.ts';
import { runScreen, type CheckedRun } from '../check-run.ts';
import { asStepsFailure } from './expected-in-runs.ts';

const inconclusiveKeptMax = 3;
const transcriptMax = 40;

/** Counts the runs that found no new failure. */
export class FuzzTally {
  readonly #list: ExpectedFailures | undefined;
  readonly #passed: Record<string, number>[] = [];
  readonly #inconclusive: string[] = [];
  readonly #expected = new Map<string, Failure>();
  #skippedDiskSteps: Skip | undefined;

  constructor(list: ExpectedFailures | undefined) {
    this.#list = list;
  }

  /** Returns whether the run is worth keeping: one of the first inconclusive ones, or the first with some expected failure. */
  add(judgement: Judgement): boolean {
    const { verdict, facts, comparison, properties } = judgement;
    const label = `seed ${facts.plan.seed}`;
    const known = this.#expected.size;
    for (const { property, rule, seen } of comparison?.expected ?? []) {
      const failure = asStepsFailure({ property, rule, seen: `${label}: ${seen}` }, this.#list);
      if (!this.#expected.has(describeId(failure))) this.#expected.set(describeId(failure), failure);
    }
    const disks = facts.skippedDiskFaults;
    this.#skippedDiskSteps ??= disks && { reason: disks.reason, remedy: disks.remedy };
    const counts = countsOf(judgement);
    const hasPassed = verdict === 'pass' && counts.steps > 0;
    const doubt = properties.find((each) => each.verdict !== 'pass')?.evidence[0]?.summary;
    if (hasPassed) this.#passed.push(counts);
    else this.#inconclusive.push(`${label}: ${doubt ?? 'no fault was injected'}`);
    return this.#expected.size > known || (!hasPassed && this.#inconclusive.length <= inconclusiveKeptMax);
  }

  get summary(): FuzzSummary {
    return {
      ...summaryOf(this.#passed.length, sumCounts(this.#passed), this.#inconclusive),
      ...(this.#expected.size > 0 && { expected: [...this.#expected.values()] }),
      skippedDiskSteps: this.#skippedDiskSteps,
    };
  }
}

function countsOf({
  facts,
}: Judgement): Record<'steps' | 'stepsAtEvents' | 'operations' | 'peerMessages', number> {
  const planned = new Set(facts.plan.schedule.filter(isTriggered).map(({ id }) => id));
  const steps = facts.steps.filter(({ step, last }) => planned.has(step) && last.value.stage === 'over');
  return {
    steps: steps.length,
    stepsAtEvents: steps.filter(({ last }) => last.value.trigger !== undefined).length,
    operations: facts.operations.filter(({ outcome }) => outcome === 'ok').length,
    peerMessages: facts.messages?.filter((line) => 'call' in line || 're' in line).length ?? 0,
  };
}

/** @param examined what the runs that passed have examined */
export function summaryOf(
  passed: number,
  examined: Readonly<Record<string, number>>,
  inconclusive: readonly string[],
): FuzzSummary {
  const [first] = inconclusive;
  const outcome = conclude(examined, {
    reason: `no run passed${first === undefined ? '' : ` (${first})`}`,
    remedy: 'Give --fuzz more time, on an idle machine, and fix failed test cases first.',
  });
  return { passed, inconclusive, failure: undefined, ...outcome };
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
