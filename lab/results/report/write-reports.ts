import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { Judgement } from '../../check/verdict.ts';
import { writeError } from '../../support/lab-error.ts';
import { replaceFile } from '../../support/replace-file.ts';
import { failedScenarioFile } from './failed-scenario.ts';
import { renderHtml } from './html.ts';
import { renderResults } from './results.ts';
import type { RunInfo } from './run-info.ts';
import { writeRecording } from './stored-recording.ts';
import { redactDocument } from '../../support/secrets.ts';

const advice = '"raft-lab check" regenerates it from the history.';

/**
 * Writes `report.html` and `results.json` to the run's directory. `results.json` is written last and
 * atomically, because the run's live web page links to `report.html` as soon as `results.json` exists.
 * @throws LabError `store` if a file cannot be written
 */
export async function writeReports(
  judgement: Judgement,
  info: RunInfo,
  results = renderResults(judgement, info),
): Promise<void> {
  const { directory, shrunkScenario } = info;
  const page = renderHtml(judgement, results, info);
  try {
    await writeFile(join(directory, 'report.html'), redactDocument(page));
    if (info.source?.recording !== undefined) await writeRecording(directory, info.source.recording);
    if (shrunkScenario !== undefined && 'text' in shrunkScenario && info.hasScenarioFile !== true)
      await writeFile(join(directory, failedScenarioFile), shrunkScenario.text);
  } catch (cause) {
    throw writeError(`cannot write the report into ${directory}`, cause, advice);
  }
  await replaceFile(join(directory, 'results.json'), `${JSON.stringify(results, null, 2)}\n`, advice);
}
