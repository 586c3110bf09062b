import { appendFile, cp, mkdir, mkdtemp, rename, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { readHistory } from '../../formats/history/read-history.ts';
import { readStoredPlan } from '../../formats/plan/read-plan-file.ts';
import type { Judgement } from '../../check/verdict.ts';
import { judgeStored } from './stored-run.ts';

const run = join(import.meta.dirname, '../../formats/migrate/testdata/6d462f2c/runs/reference-messages');
let copy: string;
beforeEach(async () => {
  copy = await mkdtemp(join(tmpdir(), 'raft-lab-records-'));
  await cp(run, copy, { recursive: true });
});
afterEach(() => rm(copy, { recursive: true, force: true }));

async function judged(): Promise<Judgement> {
  const plan = await readStoredPlan(join(copy, 'plan.json'));
  const { events: history } = await readHistory(join(copy, 'history.jsonl'));
  return judgeStored({ plan, history }, copy);
}

const records = { messages: 'nodes/messages.jsonl', log: 'nodes/n1.log' };

test('a run without node logs and captured messages is checked by its history alone', async () => {
  await rm(join(copy, 'nodes'), { recursive: true });
  expect(await judged()).toMatchObject({ verdict: 'pass' });
});

test.each(Object.values(records))('an unreadable %s makes the run inconclusive', async (record) => {
  expect(await judged()).toMatchObject({ verdict: 'pass' });
  await rm(join(copy, record), { force: true });
  // Make the file unreadable by replacing it with a directory. Unlike `chmod`, this also works for root.
  await mkdir(join(copy, record));
  const { verdict, properties } = await judged();
  expect(verdict).toBe('undecided');
  const { evidence } = properties.find(({ name }) => name === 'lab') ?? {};
  expect(evidence).toMatchObject([{ summary: expect.stringMatching(new RegExp(`${record}.*EISDIR`)) }]);
});

test('a compressed record makes the run inconclusive, and is named', async () => {
  await rename(join(copy, records.messages), join(copy, `${records.messages}.gz`));
  const { verdict, properties } = await judged();
  expect(verdict).toBe('undecided');
  expect(JSON.stringify(properties.find(({ name }) => name === 'lab'))).toContain('messages.jsonl.gz');
});

test('a corrupt message file is checked up to the corrupt line, and the run does not pass', async () => {
  await appendFile(join(copy, records.messages), 'damaged\n');
  const { verdict, facts, notJudged } = await judged();
  expect(verdict).toBe('undecided');
  expect(facts.messages?.length).toBeGreaterThan(0);
  expect(notJudged.map(({ name }) => name)).toContain('messages');
});
