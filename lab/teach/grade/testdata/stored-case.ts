import type { CaseResult } from '../../../conformance/fixture/case-result.ts';
import type { JobCheck } from '../work/job-outcome.ts';
import { storedCheck } from '../work/stored-check.ts';

/** Returns what the journal stores for a test case. */
export function storedCase(result: CaseResult, { labSyncsWrites = false } = {}): JobCheck {
  return storedCheck({ ...result, ...(labSyncsWrites && { isCourseCode: true }) }, { labSyncsWrites });
}
