/** Formats the result of an API check for grading's journal. */
import { describeSkip } from '../../support/check-outcome.ts';
import { failureLines, failureOf } from './failure.ts';
import type { ApiResult } from './api-result.ts';

const mark = { passed: 'ok  ', failed: 'FAIL', skipped: 'skip', inconclusive: 'skip' } as const;

/** Formats a result as one line. */
function renderCheckLine({ outcome, name }: ApiResult): string {
  return `${mark[outcome]} ${name}`;
}

/** Formats a result in full. A failure is followed by the expected and actual behaviour, and a hint. */
export function renderResult(result: ApiResult): string {
  const line = renderCheckLine(result);
  switch (result.outcome) {
    case 'passed':
      return line;
    case 'skipped':
    case 'inconclusive':
      return `${line}  (${describeSkip(result)})`;
    case 'failed':
      return [line, ...failureLines(failureOf(result), result.says)].join('\n     ');
  }
}
