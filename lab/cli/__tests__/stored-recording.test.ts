import { mkdtempDisposable, readFile, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { expect, test } from '@jest/globals';
import { readRecording, recordingMebibytesMax } from '../../results/report/stored-recording.ts';
import { smallRecording } from '../../results/report/testdata/small-recording.ts';
import { smallRun, smallRunInfo } from '../../results/report/testdata/small-run.ts';
import { viewIn } from '../../results/report/testdata/views.ts';
import { checkRun } from '../../stages/check-run.ts';
import { storedInfo } from '../report.ts';

test('a run that is checked again keeps the recording in its report', async () => {
  await using folder = await mkdtempDisposable(join(tmpdir(), 'raft-lab-recording-'));
  const run = smallRun({ stale: true });
  const source = { steps: [], stalls: '', recording: smallRecording };
  await checkRun(run, { ...smallRunInfo, directory: folder.path, source });
  await checkRun(run, await storedInfo(folder.path, run.history));
  expect(viewIn(await readFile(join(folder.path, 'report.html'), 'utf8')).recording).toEqual(smallRecording);
});

test('a damaged recording is left out, and one that unpacks to more than the limit is refused', async () => {
  await using folder = await mkdtempDisposable(join(tmpdir(), 'raft-lab-recording-'));
  const file = join(folder.path, 'recording.json.gz');
  const mebibyte = gzipSync(Buffer.alloc(2 ** 20));
  await writeFile(file, mebibyte.subarray(0, 100));
  expect(await readRecording(folder.path)).toBeUndefined();
  await writeFile(file, Buffer.concat(Array.from({ length: recordingMebibytesMax + 1 }, () => mebibyte)));
  await expect(readRecording(folder.path)).rejects.toMatchObject({
    code: 'usage',
    message: expect.stringContaining(file),
  });
});
