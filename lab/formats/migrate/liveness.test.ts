import { cp, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { recheckRun } from '../../cli/testdata/recheck-run.ts';

const samples = join(import.meta.dirname, 'testdata');

let copy: string;
beforeEach(async () => (copy = await mkdtemp(join(tmpdir(), 'raft-lab-liveness-'))));
afterEach(() => rm(copy, { recursive: true, force: true }));

test('a run without progress checks stays a liveness failure, however often it is checked', async () => {
  await cp(join(samples, '77fd8581/runs/starter-with-recording'), copy, { recursive: true });
  const first = await recheckRun(copy);
  expect(first).toMatchObject({ verdict: 'fail', exitCode: 2 });
  expect(await recheckRun(copy)).toMatchObject({ exitCode: 2, properties: first.properties });
});

test.each([
  ['77fd8581/runs/starter-with-recording', 3],
  ['77fd8581/runs/scenario-pass', 3],
  ['77fd8581/runs/scenario-fail', 1],
  ['4b30e0a2/runs/scenario-pass', 0],
])('without its results.json, %s gets the exit code %i', async (run, exitCode) => {
  await cp(join(samples, run), copy, { recursive: true });
  await rm(join(copy, 'results.json'));
  expect(await recheckRun(copy)).toMatchObject({ exitCode });
  expect(await recheckRun(copy)).toMatchObject({ exitCode });
});

test('stored results hide no violation of safety', async () => {
  await cp(join(samples, '77fd8581/runs/scenario-fail'), copy, { recursive: true });
  const file = join(copy, 'results.json');
  const text = await readFile(file, 'utf8');
  await writeFile(file, text.replaceAll('"safety"', '"liveness"').replaceAll('"fail"', '"pass"'));
  expect(await recheckRun(copy)).toMatchObject({ exitCode: 1 });
});
