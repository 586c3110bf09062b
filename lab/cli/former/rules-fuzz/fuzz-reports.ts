/** Adds the result of `rules --fuzz` to that of the test cases, in the formats that the command has released. */
import { skippedCheck, type CheckResult } from '../../../check/check-result.ts';
import {
  acceptedCheck,
  compareFailures,
  stepsCaseName,
  type Comparison,
  type ExpectedFailures,
} from '../../../check/expected/expected-failures.ts';
import type { SkippedCheck } from '../../../check/property.ts';
import type { Supplement } from '../../../conformance/report/html.ts';
import { renderSkip } from '../../../conformance/report/render-results.ts';
import type { FailureScreen } from '../../../results/report/failure-screen.ts';
import { definitions } from '../../../results/report/finding-html.ts';
import { asRequired, exitCodeOf, type StageResult } from '../../../stages/result.ts';
import { verdictWords } from '../../../stages/stage-lines.ts';
import { describeExamined, describeSkip } from '../../../support/check-outcome.ts';
import { countOf } from '../../../support/count-of.ts';
import { markup, stacked } from '../../../support/escape.ts';
import { fuzzRunsFolder, toStoredFuzzSummary, type FuzzSummary } from './fuzz-summary.ts';

/**
 * The test case names under which reports list the results of fuzzing. They must not change, because CI
 * systems track JUnit results by name.
 */
const fuzzCaseName = 'drawn-steps';
const diskFuzzCaseName = 'drawn-steps-with-disk-faults';

/** Returns the faults that fuzzing left out, under their names in the reports. */
function fuzzSkips({ skippedDiskSteps, skippedFaults = [] }: FuzzSummary): readonly SkippedCheck[] {
  return [
    ...(skippedDiskSteps === undefined ? [] : [{ ...skippedDiskSteps, name: diskFuzzCaseName }]),
    ...skippedFaults.map((skip) => ({ ...skip, name: `${fuzzCaseName}/${skip.name}` })),
  ];
}

/** @param cases has no new failure */
export function withFuzzing<Evidence>(
  cases: StageResult<Evidence>,
  fuzz: FuzzSummary,
  list?: ExpectedFailures,
): StageResult<Evidence> {
  // Fuzzing that passed does not make up for test cases that were all skipped.
  const checks = [...asRequired(cases).checks, ...checksOf(fuzz)];
  return {
    ...cases,
    checks,
    summary: [...(cases.checks.length > 0 ? [cases.summary] : []), `fuzzing: ${countRuns(fuzz)}`].join('; '),
    screen: screenOf(fuzz) ?? cases.screen,
    comparison: list && { ...compare(list, cases.comparison, fuzz), exitCode: exitCodeOf({ checks }) },
  };
}

function checksOf(fuzz: FuzzSummary): CheckResult[] {
  const accepted = (fuzz.expected ?? []).map(({ rule, property, seen }) =>
    acceptedCheck({ property: `${fuzzCaseName}/${rule ?? property}`, seen }),
  );
  const skips = fuzzSkips(fuzz).map((skip) => skippedCheck(skip.name, 'machine', skip));
  return [mainCheck(fuzz), ...accepted, ...skips];
}

function mainCheck(fuzz: FuzzSummary): CheckResult {
  const name = fuzzCaseName;
  if (fuzz.failure !== undefined) {
    const { concern, rule = name, seen } = fuzz.failure;
    return { name, outcome: 'failed', concern, rule, seen };
  }
  if ('examined' in fuzz) return { name, outcome: 'passed', examined: fuzz.examined };
  return { name, outcome: 'inconclusive', cause: 'node', reason: describeSkip(fuzz.skipped) };
}

function compare(
  list: ExpectedFailures,
  ofCases: Comparison | undefined,
  fuzz: FuzzSummary,
): Omit<Comparison, 'exitCode'> {
  const failures = [...(ofCases?.expected ?? []), ...(fuzz.expected ?? [])];
  if (fuzz.failure !== undefined) {
    const { property, check, seen } = fuzz.failure;
    failures.push(property === undefined ? { case: stepsCaseName, rule: check, seen } : { property, seen });
  }
  return compareFailures(list, failures, (entry) =>
    entry.case === stepsCaseName
      ? mainCheck(fuzz).outcome === 'passed'
      : ofCases?.noLongerFailing.includes(entry) === true,
  );
}

function screenOf(fuzz: FuzzSummary): FailureScreen | undefined {
  if (fuzz.failure === undefined) return undefined;
  const { screen, isUnconfirmed } = fuzz.failure;
  const warning = isUnconfirmed
    ? 'The run depends on timing, so a replay that passes does not prove a fix.'
    : '';
  return {
    ...screen,
    facts: [...(screen.facts ?? []), ['warning', warning]],
    counts: [['fuzzing', countRuns(fuzz)]],
  };
}

function countRuns({ passed, inconclusive, failure }: FuzzSummary): string {
  return `${countOf(passed, 'run')} passed, ${inconclusive.length} inconclusive${failure ? `; seed ${failure.seed} failed` : ''}`;
}

const inconclusiveShown = 3;

/** Summarizes fuzzing that found no violation. */
export function renderFuzzResult(fuzz: FuzzSummary): string {
  const { inconclusive } = fuzz;
  const inconclusiveLines = inconclusive.slice(0, inconclusiveShown).map((why) => `?     ${why}`);
  const count = `fuzzing: ${countRuns(fuzz)}`;
  return [
    ...inconclusiveLines,
    ...fuzzSkips(fuzz).map((skip) => renderSkip(skip.name, skip)),
    ...('skipped' in fuzz
      ? [renderSkip(fuzzCaseName, fuzz.skipped), count]
      : [`${count} (${describeExamined(fuzz.examined)})`]),
  ].join('\n');
}

/**
 * Returns what fuzzing adds to `rules.html` and `rules.json`.
 * @param stage the result of `withFuzzing`
 */
export function fuzzSupplement(
  stage: StageResult,
  fuzz: FuzzSummary,
): Supplement & { readonly fields: object } {
  // The stored exit code ignores the file of expected failures.
  const exitCode = exitCodeOf({ checks: stage.checks.map((check) => ({ ...check, isExpected: false })) });
  const fields = { exitCode, conversations: toStoredFuzzSummary(fuzz) };
  const verdict = verdictWords[exitCodeOf(stage)].toLowerCase();
  if (fuzz.failure === undefined)
    return { fields, verdict, headline: stage.summary, body: markup`<pre>${renderFuzzResult(fuzz)}</pre>` };
  const { screen, expected, seen, steps, run } = fuzz.failure;
  const report = `${fuzzRunsFolder}/${run}/report.html`;
  const body = stacked([
    markup`<section id="${fuzzCaseName}"><h2>${screen.headline}</h2>`,
    definitions(Object.entries({ expected, seen })),
    markup`<ol>${steps.map((step) => markup`<li>${step}</li>`)}</ol>`,
    markup`<p>The run's report: <a href="${report}">${report}</a></p></section>`,
  ]);
  return { fields, verdict, headline: 'Fuzzing found a violation', body };
}
