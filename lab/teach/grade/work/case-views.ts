import { join } from 'node:path';
import { caseViewerPage } from '../../../conformance/report/case-viewer.ts';
import type { CaseResult } from '../../../conformance/fixture/case-result.ts';
import type { StageContext } from '../../../stages/stage.ts';
import { replaceFile } from '../../../support/replace-file.ts';
import { casesFolder } from './stored-check.ts';

/**
 * Writes a page for each test case that did not pass, because `rules.html` has only one for each finding, and a retry
 * replaces it. Test cases that one failed probe has blocked share a page.
 * @returns the paths by test case
 */
export async function saveViews(
  results: readonly CaseResult[],
  { out }: StageContext,
): Promise<Map<string, string>> {
  const paths = new Map<string, string>();
  const unmet = results.filter(({ outcome }) => outcome === 'failed' || outcome === 'inconclusive');
  const groups = Map.groupBy(unmet, (result) =>
    result.outcome === 'inconclusive' && result.ms === 0 ? result.seen : result,
  );
  for (const [first, ...others] of groups.values()) {
    if (first === undefined) continue;
    const path = `${casesFolder}/views/${first.name}.html`;
    await replaceFile(join(out, path), caseViewerPage(first));
    for (const { testCase } of [first, ...others]) paths.set(testCase.name, path);
  }
  return paths;
}
