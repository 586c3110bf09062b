import { mkdtempDisposable, readFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { smallRecording } from '../results/report/testdata/small-recording.ts';
import { smallRun, smallRunInfo } from '../results/report/testdata/small-run.ts';
import { viewIn } from '../results/report/testdata/views.ts';
import { checkRun } from '../stages/check-run.ts';
import { storedInfo } from './report.ts';

test('a run that is checked again keeps the recording in its report', async () => {
  await using folder = await mkdtempDisposable(join(tmpdir(), 'raft-lab-recording-'));
  const run = smallRun({ stale: true });
  const source = { steps: [], stalls: '', recording: smallRecording };
  await checkRun(run, { ...smallRunInfo, directory: folder.path, source });
  await checkRun(run, await storedInfo(folder.path, run.history));
  expect(viewIn(await readFile(join(folder.path, 'report.html'), 'utf8')).recording).toEqual(smallRecording);
});
