import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { hasInEnvironment } from '../../cluster/process/proc.ts';
import { submission } from '../testdata/small-class.ts';
import { keyVariable } from './journal-key.ts';
import type { Order, Task } from './task.ts';
import { WorkerProcess } from './worker-process.ts';

const entry = join(import.meta.dirname, 'testdata/frail-worker.mjs');
const about = { submission: submission(), cluster: 'process', buildSeconds: 1 } as const;
const order = (task: Task): Order => ({
  kind: 'task',
  task,
  places: { source: '/none', copy: '/none', outputs: '/none' },
  widening: { factor: 1, says: '' },
});
const breaksDown = order({ kind: 'prepare', log: 'none', ...about });
const answers = order({ kind: 'contract', ...about });
const isSilent: Order = { kind: 'calibrate', cluster: 'process', runDirectory: '/none' };

test('a crashed worker fails its task, and the next task gets a new process', async () => {
  await using worker = new WorkerProcess(entry);
  const first = await worker.do(answers);
  expect(await worker.do(breaksDown)).toEqual({
    kind: 'failed',
    message: expect.stringMatching(/code 7$/),
  });
  const second = await worker.do(answers);
  expect(first).toMatchObject({ kind: 'failed', message: expect.stringMatching(/^pid/) });
  expect(second).toMatchObject({ kind: 'failed', message: expect.stringMatching(/^pid/) });
  expect(second).not.toEqual(first);
});

test('a worker does not inherit the key that signs grades', async () => {
  process.env[keyVariable] = 'x'.repeat(32);
  try {
    await using worker = new WorkerProcess(entry);
    const said = await worker.do(answers);
    const pid = said.kind === 'failed' ? Number(said.message.replace('pid ', '')) : 0;
    expect(hasInEnvironment(pid, `PATH=${process.env.PATH}`)).toBe(true);
    expect(hasInEnvironment(pid, `${keyVariable}=${process.env[keyVariable]}`)).toBe(false);
  } finally {
    delete process.env.RAFT_LAB_JOURNAL_KEY;
  }
});

test('a worker stops its task on abort, and exits when it is disposed', async () => {
  let pid = 0;
  {
    await using worker = new WorkerProcess(entry);
    const said = await worker.do(answers);
    pid = said.kind === 'failed' ? Number(said.message.replace('pid ', '')) : 0;
    const stop = new AbortController();
    const silent = worker.do(isSilent, stop.signal);
    stop.abort();
    expect(await silent).toEqual({ kind: 'stopped' });
    expect(() => process.kill(pid, 0)).not.toThrow();
  }
  expect(() => process.kill(pid, 0)).toThrow();
});
