import { mkdtempDisposable } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import type { ApiResult } from './api-result.ts';
import { readExpectedFailures } from '../../prepare/read-expected-failures.ts';
import { updateExpectedFailures } from '../../prepare/update-expected-failures.ts';
import type { Examined } from '../../support/check-outcome.ts';
import { exitCodeOf } from '../../stages/result.ts';
import { concludedApi } from '../testdata/concluded.ts';

const info = { name: 'one-leader', says: '', link: '' };
const failed = {
  ...info,
  outcome: 'failed',
  concern: 'safety',
  evidence: [{ summary: '', events: [], exchanges: [] }],
  expected: '',
  seen: 'none',
  hint: '',
} as const;

test('an update lists a failed API check, which then excuses only that failure until it passes', async () => {
  await using folder = await mkdtempDisposable(join(tmpdir(), 'raft-lab-api-'));
  const exitCodeFor = async (check: ApiResult, isUpdating = false): Promise<number> => {
    const expected = await readExpectedFailures(join(folder.path, 'known.yaml'), isUpdating);
    const result = concludedApi([check], expected);
    if (isUpdating && result.comparison) await updateExpectedFailures(result.comparison);
    return exitCodeOf(result);
  };
  expect(await exitCodeFor(failed, true)).toBe(0);
  expect(await exitCodeFor(failed)).toBe(0);
  expect(await exitCodeFor({ ...failed, name: 'starts' })).toBe(1);
  expect(await exitCodeFor({ ...failed, hasExited: true })).toBe(1);
  await exitCodeFor({ ...info, outcome: 'passed', examined: {} as Examined }, true);
  expect(await exitCodeFor(failed)).toBe(1);
});
