/** All API checks on real processes. In CI, the tests of grading run them. */
import { describe, expect } from '@jest/globals';
import { isUntried } from './finding.ts';
import { test, pathOf, findingsOf, failuresIn } from './testdata/examine-processes-tests.ts';

const referenceNode = ['--conditions=raft-lab:source', pathOf('../../../node/main.ts')];

describe('the doctor', () => {
  test('passes the reference node', async () => {
    const findings = await findingsOf(referenceNode, 30_000, { callMs: 20_000, leaderMs: 60_000 });
    expect(failuresIn(findings)).toEqual([]);
    const skipped = findings.filter(isUntried);
    // The reference node forwards writes, so it never responds with `not-leader`.
    expect(skipped.filter(({ cause }) => cause !== 'feature')).toMatchObject([
      { name: 'refusal-names-the-leader', cause: 'no-evidence' },
    ]);
  });
});
