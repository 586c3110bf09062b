/** Formats the results of API checks or test cases as JSON (docs/reference/conformance.md). */
import { exitCodeOfVerdict } from '../../check/exit-code.ts';
import type { NodeRecord } from '../../results/run-store/node-record.ts';
import { findingsIn } from '../findings.ts';
import type { Finding } from '../result.ts';
import type { ConcludedChecks } from './conclude-checks.ts';
import type { ReportedCheck } from './reported-check.ts';

/** @param node how the node was started, so that `replay --shrink` can start it again */
export function checksToJson({ checks, reported, comparison }: ConcludedChecks, node?: NodeRecord): string {
  const stored = {
    exitCode: exitCodeOfVerdict(reported.map((check) => ({ ...check, isExpected: false }))),
    findings: findingsIn({ checks }).map((finding) => findingToJson(finding, reported)),
    expectedFailures: comparison,
    answers: reported.map((check) => {
      const { name, source, says, advice, fields } = check;
      return { name, source, says, isAdvice: advice !== undefined, ...outcomeToJson(check), ...fields };
    }),
    node,
  };
  return `${JSON.stringify(stored, undefined, 2)}\n`;
}

function outcomeToJson(check: ReportedCheck): object {
  // The format has no outcome for advice: `broken` is a failure unless it has `isAdvice`.
  if (check.advice !== undefined) return { outcome: 'broken', seen: check.advice };
  switch (check.outcome) {
    case 'passed':
      return { outcome: 'kept', examined: check.examined };
    case 'failed':
      return { outcome: 'broken', seen: check.seen };
    case 'skipped': {
      const { cause, reason, remedy } = check;
      return {
        outcome: 'not-asked',
        skipCause: cause === 'feature' ? 'node' : cause,
        skipped: { reason, remedy },
      };
    }
    case 'inconclusive':
      return { outcome: 'not-set-up', cause: check.cause, reason: check.reason };
  }
}

function findingToJson(
  { name, cases = [], symptom, severity, consequence, location }: Finding,
  checks: readonly ReportedCheck[],
): object {
  const check = checks.find((each) => each.name === name);
  return {
    rule: check?.outcome === 'failed' ? check.rule : undefined,
    isCrash: symptom === 'crash',
    severity,
    consequence,
    location,
    evidence: name,
    others: cases.filter((other) => other !== name),
  };
}
