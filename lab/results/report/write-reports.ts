import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { writeError } from '../../support/lab-error.ts';
import { replaceFile } from '../../support/replace-file.ts';
import type { Judgement } from '../../check/verdict.ts';
import { renderHtml } from './html.ts';
import { renderJunit } from './junit.ts';
import { renderMarkdown } from './markdown-summary.ts';
import { renderResults, type Results } from './results.ts';
import type { RunInfo } from './run-info.ts';

const advice = 'Free some disk space, then run "raft-lab check" to regenerate it from the history.';

/**
 * Writes the reports and `results.json` to the run's directory. `results.json` is written last and
 * atomically, because the run's live web page links to `report.html` as soon as `results.json` exists.
 * @throws LabError `store` if a file cannot be written
 */
export async function writeReports(judgement: Judgement, info: RunInfo): Promise<Results> {
  const { directory } = info;
  const results = renderResults(judgement, info);
  const files = {
    'junit.xml': renderJunit(judgement, results),
    'report.html': renderHtml(judgement, results, info),
    'summary.md': renderMarkdown(judgement, info),
  };
  try {
    await Promise.all(Object.entries(files).map(([name, text]) => writeFile(join(directory, name), text)));
  } catch (cause) {
    throw writeError(`cannot write the report into ${directory}`, cause, advice);
  }
  await replaceFile(join(directory, 'results.json'), `${JSON.stringify(results, null, 2)}\n`, advice);
  return results;
}
