/** Converts the result of the stage `api` into the outcome of a grading job. */
import { failureOf } from '../../../conformance/api/failure.ts';
import { renderResult } from '../../../conformance/api/journal-text.ts';
import type { ApiResult } from '../../../conformance/api/api-result.ts';
import type { ApiEvidence } from '../../../conformance/api/examination.ts';
import type { StageResult } from '../../../stages/result.ts';
import { apiFormat } from '../../../conformance/api/report-api.ts';
import { screenOf } from '../../../stages/findings.ts';
import { describeSkip } from '../../../support/check-outcome.ts';
import { inconclusiveOutcome, outputLines, type JobCheck, type JobOutcome } from './job-outcome.ts';
import { raftRules } from '../../../check/rules/rules.ts';
import { staleReadRule } from '../../../conformance/api/checks/restarts.ts';

/** The outcome also records the features that all nodes list in their status. */
export function contractOutcome({ checks, evidence }: StageResult<ApiEvidence>): JobOutcome {
  const { results, features } = evidence;
  const unmapped = results
    .filter((result) => result.outcome === 'inconclusive')
    .find(({ isUnmapped }) => isUnmapped === true);
  if (unmapped !== undefined) {
    const finding = { property: unmapped.name, summary: describeSkip(unmapped), details: [] };
    return {
      verdict: 'undecided',
      cause: 'lab',
      bridgeFailure: unmapped.reason,
      findings: [finding],
      remarks: [],
    };
  }
  const open = checks
    .filter((check) => check.outcome === 'inconclusive')
    .find(({ cause }) => cause !== 'node');
  const failed = results.find(({ outcome }) => outcome === 'failed');
  if (open !== undefined && failed === undefined) return inconclusiveOutcome(open.name, open.reason);
  const output = outputLines(screenOf({ checks })?.exception ?? [], 'api/nodes');
  const stored = results.map((result) => ({
    ...resultOf(result),
    ...(result === failed && { output, view: `api/${apiFormat.file}.html` }),
  }));
  return { verdict: 'examined', checks: stored, features: [...features] };
}

function resultOf(result: ApiResult): JobCheck {
  const { name: check, says, link } = result;
  const about = { check, says, section: link.slice(link.indexOf('#') + 1), text: renderResult(result) };
  switch (result.outcome) {
    case 'passed':
      return { ...about, outcome: 'pass' };
    case 'failed': {
      const diagnosis = { rule: staleReadRule, ...raftRules[staleReadRule].impact };
      return {
        ...about,
        outcome: 'fail',
        failure: failureOf(result),
        ...(result.provenRule === staleReadRule && { diagnosis }),
      };
    }
    case 'inconclusive':
      return { ...about, outcome: 'not-tried', cause: 'lab' };
    case 'skipped': {
      const { cause, reason, remedy } = result;
      return cause === 'machine'
        ? { ...about, outcome: 'not-tried', cause: 'impossible', skipped: { reason, remedy } }
        : { ...about, outcome: 'not-tried', cause };
    }
  }
}
