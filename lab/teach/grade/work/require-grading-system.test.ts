import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { withVariables } from '../../../support/testing/with-variables.ts';
import { tmpdir } from 'node:os';
import { smallRubric } from '../testdata/small-class.ts';
import { beginGrading } from './journal.ts';
import { startLocalPool } from './local-pool.ts';

let variables: Disposable;
beforeAll(() => void (variables = withVariables({ RAFT_LAB_LINUX: 'off' })));
afterAll(() => variables[Symbol.dispose]());

const logLine = (): void => undefined;

test('without the facilities of Linux, neither a grader nor a queue worker starts', async () => {
  await using cleanup = new AsyncDisposableStack();
  const gradedClass = { cluster: 'process', clock: 'real', rubric: smallRubric, submissions: [] } as const;
  const refusal = { name: 'LabError', code: 'environment' };
  await expect(beginGrading(cleanup, '/dev/null/out', gradedClass, logLine)).rejects.toMatchObject(refusal);
  const pool = { name: 'here', processes: 0, folder: tmpdir(), shutdown: AbortSignal.abort(), logLine };
  expect(() => startLocalPool(pool)).toThrow(expect.objectContaining(refusal));
});
