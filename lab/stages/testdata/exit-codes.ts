import type { CheckFinding } from '../../conformance/api/finding.ts';
import { apiChecks } from '../../conformance/api/api-result.ts';
import { asRequired, exitCodeOf } from '../result.ts';

/** The exit code of the stage `api`. */
export function exitCodeOfFindings(findings: readonly CheckFinding[]) {
  return exitCodeOf(asRequired({ checks: apiChecks({ program: { kind: 'reference' } }, findings) }));
}
