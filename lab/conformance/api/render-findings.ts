/** Formats findings as terminal text and as JSON. */
import type { ExitCode } from '../../check/verdict.ts';
import { describeSkip } from '../../support/check-outcome.ts';
import { countPassed } from './api-failure.ts';
import { failureLines, failureOf } from './failure.ts';
import { isUntried, type CheckFinding } from './finding.ts';

const mark = { passed: 'ok  ', failed: 'FAIL', skipped: 'skip', inconclusive: 'skip' } as const;

/** Formats a finding as one line. */
export function renderCheckLine({ outcome, name }: CheckFinding): string {
  return `${mark[outcome]} ${name}`;
}

/** Formats a finding in full. A failure is followed by the expected and actual behaviour, and a hint. */
export function renderFinding(finding: CheckFinding): string {
  const line = renderCheckLine(finding);
  switch (finding.outcome) {
    case 'passed':
      return line;
    case 'skipped':
    case 'inconclusive':
      return `${line}  (${describeSkip(finding)})`;
    case 'failed':
      return [line, ...failureLines(failureOf(finding), finding.says)].join('\n     ');
  }
}

const namesMax = 5;

/**
 * Formats the summary if no check has failed: the skipped checks, the counts, and what to do next.
 * @param test the command that tests the same node under faults
 */
export function renderSummary(findings: readonly CheckFinding[], exitCode: ExitCode, test: string): string {
  const skipped = findings.filter(isUntried);
  const skipLines = [...Map.groupBy(skipped, describeSkip)].map(([why, group]) => {
    const more = group.length > namesMax ? ` and ${group.length - namesMax} more` : '';
    const names = group.slice(0, namesMax).map(({ name }) => name);
    return `${mark.skipped} ${names.join(', ')}${more}  (${why})`;
  });
  const bySection = countPassed(findings);
  return [
    ...skipLines,
    ...(bySection === '' ? [] : [`Passed ${bySection}`]),
    '',
    `${countFindings(findings)}. ${conclusionOf(exitCode, test)}`,
  ].join('\n');
}

export function countFindings(findings: readonly CheckFinding[]): string {
  const count = (outcome: CheckFinding['outcome']): number =>
    findings.filter((finding) => finding.outcome === outcome).length;
  return `${count('passed')} passed, ${count('failed')} failed, ${findings.filter(isUntried).length} skipped`;
}

function conclusionOf(exitCode: ExitCode, test: string): string {
  if (exitCode === 0)
    return `The node satisfies the contract in every check that ran. Next, test it under faults: ${test}`;
  return exitCode === 4
    ? 'An error occurred in the lab itself. This is not a problem with the node.'
    : 'Inconclusive: a problem with the node kept some checks from running. The reasons are listed above.';
}

/** Returns the outcome and its cause as `--json` and grading's journal name them. */
export function storedOutcome(finding: CheckFinding): {
  readonly outcome: 'pass' | 'fail' | 'not-tried';
  readonly cause?: string;
} {
  if (!isUntried(finding)) return { outcome: finding.outcome === 'passed' ? 'pass' : 'fail' };
  return { outcome: 'not-tried', cause: finding.cause === 'machine' ? 'impossible' : finding.cause };
}

/** Formats all findings as the JSON object `{exitCode, findings}`. */
export function findingsToJson(findings: readonly CheckFinding[], exitCode: ExitCode): string {
  const unreleased = {
    name: undefined,
    concern: undefined,
    evidence: undefined,
    recording: undefined,
    provenRule: undefined,
    peerMessages: undefined,
  };
  const stored = findings.map((finding) => ({
    check: finding.name,
    ...finding,
    ...storedOutcome(finding),
    ...unreleased,
  }));
  return `${JSON.stringify({ exitCode, findings: stored }, undefined, 2)}\n`;
}
