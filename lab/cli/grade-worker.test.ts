import { afterEach, beforeEach, expect, jest, test } from '@jest/globals';
import { Command } from 'commander';
import { defineGrade } from './grade-command.ts';

const workForQueue = jest.fn();
jest.unstable_mockModule('../teach/grade/queue/queue-worker.ts', () => ({ workForQueue }));
beforeEach(() => void workForQueue.mockClear());
beforeEach(() => void jest.spyOn(process.stderr, 'write').mockReturnValue(true));
afterEach(() => void jest.restoreAllMocks());

async function run(line: string): Promise<void> {
  const program = new Command().exitOverride().configureOutput({ writeErr: () => undefined });
  defineGrade(program.command('grade'), () => undefined);
  await program.parseAsync(line.split(' '), { from: 'user' });
}

test('grade --worker starts a worker', async () => {
  await run('grade --worker --queue URL --name one');
  await run('grade --worker --queue URL -j 5');
  expect(workForQueue.mock.calls).toMatchObject([
    [{ url: 'URL', name: 'one', processes: 2 }],
    [{ name: expect.stringContaining(`-${process.pid}`), processes: 5 }],
  ]);
});

test.each([
  ['grade', 'submissions'],
  ['grade --worker', '--queue'],
  ['grade --worker --queue URL my-class', 'my-class'],
  ['grade --worker --queue URL --rubric mine.yaml', '--rubric'],
  ['grade --worker --queue URL -j 65', '--jobs'],
  ['grade my-class --name one', '--worker'],
])('%s is rejected', async (line, mentioned) => {
  await expect(run(line)).rejects.toThrow(mentioned);
  expect(workForQueue).not.toHaveBeenCalled();
});
