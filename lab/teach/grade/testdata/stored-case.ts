import type { TestResult } from '../../../conformance/runner/test-result.ts';
import type { JobCheck } from '../work/job-outcome.ts';
import { storedCheck } from '../work/stored-check.ts';

/** Returns what the journal stores for a test case. */
export function storedCase(result: TestResult, { labSyncsWrites = false } = {}): JobCheck {
  return storedCheck({ ...result, ...(labSyncsWrites && { isCourseCode: true }) }, { labSyncsWrites });
}
