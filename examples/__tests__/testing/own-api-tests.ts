import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { afterAll, expect } from '@jest/globals';
import { storedCases, verifyCases, type StoredCase } from '../../../lab/conformance/testdata/stored-cases.ts';
import { goSettings } from '../../../lab/teach/raftgo/go-tool.ts';
import { selectDisks } from '../../../lab/hosts/testdata/select-disks.ts';
import { retryIf, retryTest } from '../../../lab/support/testing/retry-test.ts';
import { testWith } from '../../../lab/support/testing/test-with.ts';

export const root = resolve(import.meta.dirname, '../../..');
export const ownApi = join(root, 'examples/own-api');
export const store = mkdtempSync(join(tmpdir(), 'raft-lab-systems-'));
afterAll(() => rmSync(store, { recursive: true, force: true }));
export const attemptsMax = 3;

/** Uses the settings of the lab's own builds, so that Go does not compile its standard library again. */
export function build(source: string, program: string): void {
  const env = { ...process.env, ...goSettings };
  const built = spawnSync('go', ['build', '-C', source, '-trimpath', '-o', program, '.'], {
    env,
    encoding: 'utf8',
  });
  expect(built).toMatchObject({ status: 0 });
}

/** Runs the conformance tests, and returns a function that selects their results by outcome. */
function runSuite(
  adapter: string,
  cmd: string,
  ...more: readonly string[]
): (outcome: string) => StoredCase[] {
  const out = join(store, 'cases');
  const args = verifyCases('--adapter', adapter, '--cmd', cmd, '--out', out, ...more);
  const { stdout } = spawnSync(join(root, 'raft-lab'), args, {
    cwd: ownApi,
    encoding: 'utf8',
    env: process.env,
  });
  const results = storedCases(out);
  rmSync(out, { recursive: true });
  const withOutcome = (outcome: string) => results.filter((result) => result.outcome === outcome);
  if (results.length === 0) throw new Error(stdout);
  return withOutcome;
}

export function testEtcdConformance(selection: readonly string[], passedMin: number): void {
  testWith('etcd')('etcd passes the conformance tests, and fails them without fsync', async () => {
    // Loop devices skip the crash-point test cases, which take minutes with etcd's slow start.
    using _disks = selectDisks('loop');
    const withOutcome = runSuite('etcd', 'etcd', ...selection);
    expect(withOutcome('kept').length).toBeGreaterThan(passedMin);
    const knownHints = [
      // etcd resets its election timer for every higher term, and has no PreVote by default until 3.5.
      'hopeless-candidate-keeps-nobody-quiet',
      // etcd does not tell a client that a proposal was ignored or overwritten. The request times out
      // instead.
      'new-leader-refuses-change',
      'deposed-leader-ends-writes',
      'deposed-leader-ends-change',
    ];
    const unexpected = withOutcome('broken').filter(
      ({ name, isAdvice }) => !(isAdvice === true && knownHints.includes(name)),
    );
    expect(unexpected.map(({ name, seen }) => ({ name, seen }))).toEqual([]);
    // etcd runs only once it has been added. On a busy machine, waiting for it would merely be inconclusive.
    expect(
      runSuite('etcd', 'etcd', '--only', 'newcomer-sends-no-empty-configuration')('not-asked'),
    ).toHaveLength(1);
    // A stall of the lab during the restart makes the test case inconclusive.
    await retryTest(attemptsMax, () => {
      const withoutFsync = runSuite('etcd', 'etcd --unsafe-no-fsync', '--only', 'log-survives-restart');
      retryIf(withoutFsync('broken').length === 0, 'the bug was missed');
      expect(withoutFsync('broken')).toMatchObject([{ name: 'log-survives-restart' }]);
    });
  });
}
