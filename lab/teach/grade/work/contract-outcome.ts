/** Converts the result of the stage `api` into the outcome of a grading job. */
import {
  failureOf,
  renderFinding,
  storedOutcome,
  type CheckFinding,
} from '../../../conformance/api/doctor.ts';
import type { ApiEvidence } from '../../../conformance/api/examination.ts';
import type { StageResult } from '../../../stages/result.ts';
import { apiFormat } from '../../../conformance/api/report-api.ts';
import { describeSkip } from '../../../support/check-outcome.ts';
import { inconclusiveOutcome, outputLines, type JobCheck, type JobOutcome } from './job-outcome.ts';

/** The outcome also records the features that all nodes list in their status. */
export function contractOutcome({ checks, screen, evidence }: StageResult<ApiEvidence>): JobOutcome {
  const { findings, features } = evidence;
  const unmapped = findings
    .filter((finding) => finding.outcome === 'skipped')
    .find(({ cause }) => cause === 'unmapped');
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
  const failed = findings.find(({ outcome }) => outcome === 'failed');
  if (open !== undefined && failed === undefined)
    return inconclusiveOutcome(findings.length === 0 ? 'contract' : open.name, open.reason);
  const output = outputLines(screen?.exception ?? [], 'api/nodes');
  const stored = findings.map((finding) => ({
    ...resultOf(finding),
    ...(finding === failed && { output, view: `api/${apiFormat.file}.html` }),
  }));
  return { verdict: 'examined', checks: stored, features: [...features] };
}

function resultOf(finding: CheckFinding): JobCheck {
  const { name: check, says, link } = finding;
  return {
    check,
    says,
    section: link.slice(link.indexOf('#') + 1),
    ...storedOutcome(finding),
    ...(finding.outcome === 'skipped' && finding.cause === 'machine'
      ? { skipped: { reason: finding.reason, remedy: finding.remedy } }
      : {}),
    ...(finding.outcome === 'passed' ? { examined: finding.examined } : {}),
    text: renderFinding(finding),
    ...(finding.outcome === 'failed' ? { failure: failureOf(finding) } : {}),
  };
}
