import { mkdtempDisposable, readFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, jest, test } from '@jest/globals';
import { courseGrade, readable } from '../testdata/course-class.ts';
import { liveOutputs } from './live-outputs.ts';

const info = () => ({ title: 'Raft', cluster: 'process', workers: [] }) as const;
const waiting = (id: string) => ({ ...courseGrade({}), id });
const graded = (id: string) => ({ ...courseGrade(readable), id });

beforeEach(() => void jest.useFakeTimers({ doNotFake: ['nextTick', 'setImmediate', 'performance'] }));
afterEach(() => void jest.useRealTimers());

async function finishedIn(folder: string): Promise<number> {
  return (await readFile(join(folder, 'grades.csv'), 'utf8')).split(',yes,').length - 1;
}

test("a result renders no other submission's files, and reaches the gradebook after a delay", async () => {
  await using folder = await mkdtempDisposable(join(tmpdir(), 'raft-lab-live-'));
  const { parts, ...bob } = waiting('bob');
  const read = jest.fn(() => parts);
  const watched = Object.defineProperty({ ...bob, parts }, 'parts', { get: read });
  await using outputs = await liveOutputs(folder.path, [waiting('ada'), watched], info);
  read.mockClear();
  await outputs.update(graded('ada'));
  expect(read).not.toHaveBeenCalled();
  expect(await readFile(join(folder.path, 'submissions/ada/results.json'), 'utf8')).toContain('"score": 10');
  jest.runAllTimers();
  await outputs.update(graded('ada'));
  expect(await finishedIn(folder.path)).toBe(1);
});

test('the gradebook has the latest results if grading ends with an error', async () => {
  await using folder = await mkdtempDisposable(join(tmpdir(), 'raft-lab-live-'));
  {
    await using outputs = await liveOutputs(folder.path, [waiting('ada')], info);
    await outputs.update(graded('ada'));
  }
  expect([await finishedIn(folder.path), jest.getTimerCount()]).toEqual([1, 0]);
});
