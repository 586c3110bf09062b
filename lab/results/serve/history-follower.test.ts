import { appendFile, mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import type { HistoryEvent } from '../../formats/history/history.ts';
import { smallRun } from '../report/testdata/small-run.ts';
import { followHistory } from './history-follower.ts';

let directory: string;
beforeAll(async () => {
  directory = await mkdtemp(join(tmpdir(), 'raft-lab-follower-'));
});
afterAll(() => rm(directory, { recursive: true }));

test('follows a history that does not exist yet and is then appended in arbitrary chunks', async () => {
  const { history } = smallRun({ stale: false });
  const longest: HistoryEvent = {
    index: history.length,
    time: 3e9,
    process: 'observer',
    type: 'info',
    f: 'exit',
    node: 'n1',
    value: { code: 1, signal: null, output: 'é'.repeat(2 ** 20) },
  };
  const written = Buffer.from([...history, longest].map((event) => `${JSON.stringify(event)}\n`).join(''));
  const file = join(directory, 'history.jsonl');
  const seen: HistoryEvent[] = [];
  const catchUp = followHistory(file, (event) => seen.push(event));
  await catchUp();
  expect(seen).toEqual([]);
  for (let at = 0; at < written.length; at += 70_001) {
    await appendFile(file, written.subarray(at, at + 70_001));
    await catchUp();
  }
  expect(seen).toEqual([...history, longest]);
});

test('reports the file and line number of a corrupt line', async () => {
  const file = join(directory, 'damaged.jsonl');
  await appendFile(file, '{"index":0\n');
  await expect(followHistory(file, () => undefined)()).rejects.toMatchObject({
    code: 'store',
    message: expect.stringMatching(/damaged\.jsonl\D+1\b/),
  });
});
