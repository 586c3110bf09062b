import type { TestResult } from '../../../conformance/runner/test-result.ts';
import { checkOfCase } from '../../../conformance/stages/case-checks.ts';
import type { JobCheck } from '../work/job.ts';
import { storedCheck } from '../work/stored-check.ts';

/** Returns what the journal stores for a test case. */
export function storedCase(result: TestResult, { labSyncsWrites = false } = {}): JobCheck {
  const check = checkOfCase(
    { program: { kind: 'command' } },
    {},
    { ...result, ...(labSyncsWrites && { isCourseCode: true }) },
  );
  return storedCheck(check, result, { labSyncsWrites });
}
