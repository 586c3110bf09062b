/** Converts the findings of the API checks into the checks of a stage. */
import type { ExpectedFailures } from '../../check/expected/expected-failures.ts';
import { isExpectedFinding } from './expected-findings.ts';
import type { CheckFinding, CheckSkipCause } from './finding.ts';
import type { CheckResult } from '../../stages/result.ts';
import { featureSkip, type TestedProgram } from '../../stages/stage.ts';

export function apiChecks(
  node: TestedProgram,
  findings: readonly CheckFinding[],
  expected?: ExpectedFailures,
): CheckResult[] {
  const hasFailure = findings.some(({ outcome }) => outcome === 'failed');
  return findings.map((finding) => ({
    ...checkOf(node, finding, hasFailure),
    ...(isExpectedFinding(expected, finding) && { isExpected: true }),
  }));
}

const skipCauses = {
  feature: 'feature',
  unreported: 'feature',
  impossible: 'machine',
  'no-evidence': 'no-evidence',
  'earlier-failure': 'earlier-failure',
} as const satisfies Record<Exclude<CheckSkipCause, 'lab' | 'unmapped'>, string>;

function checkOf(node: TestedProgram, finding: CheckFinding, hasFailure: boolean): CheckResult {
  const { check: name } = finding;
  if (finding.outcome === 'passed') return { name, outcome: 'passed', examined: finding.examined };
  if (finding.outcome === 'failed') return { name, outcome: 'failed', concern: 'safety', seen: finding.seen };
  const { cause, reason, remedy } = finding;
  if (cause === 'lab' || cause === 'unmapped') return { name, outcome: 'inconclusive', cause: 'lab', reason };
  if (cause === 'earlier-failure' && !hasFailure)
    return { name, outcome: 'inconclusive', cause: 'node', reason };
  const skip = skipCauses[cause] === 'feature' ? featureSkip(node, finding) : { reason, remedy };
  return { name, outcome: 'skipped', cause: skipCauses[cause], ...skip };
}
