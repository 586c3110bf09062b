/** Renders a reproducer and the result of its replay for the terminal. */
import { describeExamined } from '../../support/check-outcome.ts';
import type { CheckName } from '../harness/outcome.ts';
import { isDeviation, type CaseResult } from '../fixture/case-result.ts';
import type { ReproducerScript } from '../steps/steps.ts';
import { describeSteps } from './describe-steps.ts';

const msPerSecond = 1_000;

export function renderSteps({ steps }: Pick<ReproducerScript, 'steps'>): string {
  return describeSteps(steps)
    .map((line, at) => `${String(at + 1).padStart(3)}. ${line}`)
    .join('\n');
}

/** Formats the outcome of a replay in a few words. `caseScreen` has the evidence of a failure. */
export function renderReplay(result: CaseResult<CheckName>, ms: number, isExpected = false): string {
  const duration = `(${(ms / msPerSecond).toFixed(1)} s)`;
  if (isDeviation(result) && result.advice !== undefined) return `advice ${result.seen} ${duration}`;
  switch (result.outcome) {
    case 'passed':
      return `ok    no violation ${duration}\n      examined ${describeExamined(result.examined)}`;
    case 'failed':
      return `${isExpected ? 'xfail' : 'FAIL '} ${result.seen} ${duration}`;
    case 'skipped':
      return [
        `skip  no violation was found, but part of the reproducer could not run ${duration}`,
        `      reason    ${result.reason}`,
        `      remedy    ${result.remedy}`,
      ].join('\n');
    case 'inconclusive':
      return `?     ${result.reason} ${duration}`;
  }
}
