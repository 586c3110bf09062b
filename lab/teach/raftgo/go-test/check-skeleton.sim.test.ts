import { appendFile, mkdtempDisposable } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { describeWith } from '../../../support/testing/test-with.ts';
import { checkSkeleton } from './check-skeleton.ts';
import { writeSolutionWithTester } from './testdata/with-tester.ts';

async function checkWithErrorIn(file: string): Promise<void> {
  await using top = await mkdtempDisposable(join(tmpdir(), 'raft-lab-skeleton-'));
  const raft = await writeSolutionWithTester(top.path);
  await appendFile(join(raft, '..', file), '\nvar _ = missing\n');
  await checkSkeleton(raft);
}

describeWith('go')('a skeleton', () => {
  test.each(['raft/tester_test.go', 'labrpc/labrpc.go'])('is refused for an error in %s', async (file) => {
    await expect(checkWithErrorIn(file)).rejects.toMatchObject({
      code: 'usage',
      message: expect.stringContaining(`src/${file}:`),
    });
  });

  test('may have an error in its Raft, which grading replaces', async () => {
    await expect(checkWithErrorIn('raft/raft.go')).resolves.toBeUndefined();
  });
});
