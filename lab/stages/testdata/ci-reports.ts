/** Renders the JUnit reports of a run and of test cases, as their stages write them. */
import type { ExpectedFailures } from '../../check/expected/expected-failures.ts';
import type { Judgement } from '../../check/verdict.ts';
import type { CheckName } from '../../conformance/harness/outcome.ts';
import type { TestResult } from '../../conformance/runner/test-result.ts';
import type { RunInfo } from '../../results/report/run-info.ts';
import { checkOfCase } from '../../conformance/stages/case-checks.ts';
import { runReport } from '../check-run.ts';
import { runResult } from '../run-result.ts';
import { verdictOf } from '../run-stages.ts';
import { casesFormat, toJunit } from '../stage-junit.ts';

export function runJunit(judgement: Judgement, info: RunInfo): string {
  return toJunit(...runReport(runResult(judgement, info)));
}

export function casesJunit(results: readonly TestResult<CheckName>[], expected?: ExpectedFailures): string {
  const checks = results.map((result) =>
    checkOfCase({ program: { kind: 'reference' } }, { expected }, result),
  );
  return toJunit(
    verdictOf([{ name: 'conformance', ms: 1, checks, summary: '', evidence: undefined }]),
    casesFormat,
  );
}
