/** Formats the result of an API check for grading's journal. */
import { describeSkip } from '../../support/check-outcome.ts';
import { failureLines, failureOf } from './failure.ts';
import { isUntried, type CheckFinding } from './finding.ts';

const mark = { passed: 'ok  ', failed: 'FAIL', skipped: 'skip', inconclusive: 'skip' } as const;

/** Formats a finding as one line. */
function renderCheckLine({ outcome, name }: CheckFinding): string {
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

/** Returns the outcome and its cause as grading's journal names them. */
export function storedOutcome(finding: CheckFinding): {
  readonly outcome: 'pass' | 'fail' | 'not-tried';
  readonly cause?: string;
} {
  if (!isUntried(finding)) return { outcome: finding.outcome === 'passed' ? 'pass' : 'fail' };
  if (finding.outcome === 'inconclusive') return { outcome: 'not-tried', cause: 'lab' };
  return { outcome: 'not-tried', cause: finding.cause === 'machine' ? 'impossible' : finding.cause };
}
