/** Puts the reports of a run into its directory. */
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { notStored } from '../../support/lab-error.ts';
import { replaceFile } from '../../support/replace-file.ts';
import type { Judgement } from '../../check/verdict.ts';
import { renderHtml } from './html.ts';
import { renderJunit } from './junit.ts';
import { renderResults, type Results } from './results.ts';
import type { RunInfo } from './run-info.ts';

const advice = 'Make room there; "raft-lab check" then writes it again from the history.';

/**
 * Writes `junit.xml`, `report.html` and, last and whole, `results.json`: open pages take it as the sign that the run is
 * judged, and then lead to the report.
 * @throws LabError `store` if the directory cannot take them
 */
export async function writeReports(judgement: Judgement, info: RunInfo): Promise<Results> {
  const { directory } = info;
  const results = renderResults(judgement, info);
  const files = {
    'junit.xml': renderJunit(judgement, results),
    'report.html': renderHtml(judgement, results, info),
  };
  try {
    await Promise.all(Object.entries(files).map(([name, text]) => writeFile(join(directory, name), text)));
  } catch (cause) {
    throw notStored(`cannot write the report into ${directory}`, cause, advice);
  }
  await replaceFile(join(directory, 'results.json'), `${JSON.stringify(results, null, 2)}\n`, advice);
  return results;
}
