import type { CheckResult } from '../../check/check-result.ts';
import { exitCodeOf } from '../result.ts';

/** Returns the check that decides the outcome of all `checks`, under another name. */
export function asOneCheck(name: string, checks: readonly CheckResult[]): CheckResult {
  const exitCode = exitCodeOf({ checks });
  const candidates = checks.filter((check) => exitCodeOf({ checks: [check] }) === exitCode);
  const deciding = candidates.find(({ outcome }) => outcome !== 'skipped') ?? candidates[0];
  if (deciding !== undefined) return { ...deciding, name };
  const remedy = 'Select an API check, a plan, or a test case that can fail a node.';
  return { name, outcome: 'skipped', cause: 'machine', reason: 'nothing is selected', remedy };
}
