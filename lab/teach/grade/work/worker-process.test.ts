import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { hasInEnvironment } from '../../../os/proc.ts';
import { testOnLinux } from '../../../support/testing/test-with.ts';
import { submission } from '../testdata/small-class.ts';
import { keyVariable } from './journal-key.ts';
import type { WorkerRequest, Task } from './task.ts';
import { WorkerProcess } from './worker-process.ts';

const entry = join(import.meta.dirname, 'testdata/fake-worker.mjs');
const about = { submission: submission(), cluster: 'process', buildSeconds: 1 } as const;
const request = (task: Task): WorkerRequest => ({
  kind: 'task',
  task,
  folders: { source: '/none', copy: '/none', outputs: '/none' },
  widening: { factor: 1, says: '' },
});
const crashes = request({ kind: 'prepare', log: 'none', ...about });
const responds = request({ kind: 'contract', checks: [], ...about });
const hangs: WorkerRequest = { kind: 'calibrate', cluster: 'process', runDirectory: '/none' };

test('a crashed worker fails its task, and the next task gets a new process', async () => {
  await using worker = new WorkerProcess(entry);
  const first = await worker.do(responds);
  expect(await worker.do(crashes)).toEqual({
    kind: 'failed',
    message: expect.stringMatching(/code 7$/),
  });
  const second = await worker.do(responds);
  expect(first).toMatchObject({ kind: 'failed', message: expect.stringMatching(/^pid/) });
  expect(second).toMatchObject({ kind: 'failed', message: expect.stringMatching(/^pid/) });
  expect(second).not.toEqual(first);
});

testOnLinux('grading')('a worker does not inherit the key that signs grades', async () => {
  process.env[keyVariable] = 'x'.repeat(32);
  try {
    await using worker = new WorkerProcess(entry);
    const result = await worker.do(responds);
    const pid = result.kind === 'failed' ? Number(result.message.replace('pid ', '')) : 0;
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
    const result = await worker.do(responds);
    pid = result.kind === 'failed' ? Number(result.message.replace('pid ', '')) : 0;
    const stop = new AbortController();
    const silent = worker.do(hangs, stop.signal);
    stop.abort();
    expect(await silent).toEqual({ kind: 'stopped' });
    expect(() => process.kill(pid, 0)).not.toThrow();
  }
  expect(() => process.kill(pid, 0)).toThrow();
});
