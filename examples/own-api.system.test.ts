/** Tests unmodified systems through adapters for their own APIs: the sample service and etcd. */
import { spawnSync } from 'node:child_process';
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { fencesIn } from '../docs/__tests__/testing/markdown.ts';
import { selectDisks } from '../lab/hosts/testdata/select-disks.ts';
import { retryIf, retryTest } from '../lab/support/testing/retry-test.ts';
import { testWith } from '../lab/support/testing/test-with.ts';
import { root, ownApi, store, attemptsMax, build, type StoredResult } from './testing/own-api-tests.ts';

test('docs/reference/adapter.md quotes the sample adapter exactly', () => {
  const [shown] = fencesIn('reference/adapter.md').filter(({ language }) => language === 'ts');
  expect(`${shown?.text}\n`).toBe(readFileSync(join(ownApi, 'adapter.ts'), 'utf8'));
});

testWith('go')('the sample service passes its partition test', () => {
  const service = join(ownApi, 'service');
  build(ownApi, service);
  const jest = join(root, 'node_modules/jest/bin/jest.js');
  const args = [
    '--config',
    join(root, 'jest.config.mjs'),
    '--testPathIgnorePatterns',
    '/node_modules/',
    '--runTestsByPath',
  ];
  const { status, stderr } = spawnSync(
    process.execPath,
    [...process.execArgv, jest, ...args, join(ownApi, 'partition.test.ts')],
    {
      cwd: ownApi,
      encoding: 'utf8',
    },
  );
  rmSync(service);
  expect({ status, stderr }).toMatchObject({ status: 0 });
});

/** Runs the conformance tests, and returns a function that selects their results by outcome. */
function runSuite(
  adapter: string,
  cmd: string,
  ...more: readonly string[]
): (outcome: string) => StoredResult[] {
  const out = join(store, 'rules');
  const args = ['rules', '--adapter', adapter, '--cmd', cmd, '--out', out, ...more];
  const { stdout } = spawnSync(join(root, 'raft-lab'), args, {
    cwd: ownApi,
    encoding: 'utf8',
    env: process.env,
  });
  const json = JSON.parse(readFileSync(join(out, 'rules.json'), 'utf8')) as {
    readonly answers: readonly StoredResult[];
  };
  rmSync(out, { recursive: true });
  const withOutcome = (outcome: string) => json.answers.filter((result) => result.outcome === outcome);
  if (json.answers.length === 0) throw new Error(stdout);
  return withOutcome;
}

testWith('go')('the reproducer in the docs shows a bug of hashicorp/raft', () => {
  const service = join(store, 'service');
  build(ownApi, service);
  const page = readFileSync(join(root, 'docs/reference/reproducers.md'), 'utf8');
  const [reproducer = ''] = /^{[^`]*"behind"[^`]*^}/m.exec(page) ?? [];
  const file = join(store, 'stuck.json');
  writeFileSync(file, reproducer);
  const args = ['replay', file, '--adapter', './adapter.ts', '--cmd', service];
  expect(spawnSync(join(root, 'raft-lab'), args, { cwd: ownApi, encoding: 'utf8' })).toMatchObject({
    status: 2,
    stdout: expect.stringMatching(/^FAIL [^]*\bn1\b[^]*\bentry\s+\d+/m),
  });
});

testWith('etcd')('etcd passes the conformance tests, and fails them without fsync', async () => {
  // Loop devices skip the crash-point test cases, which take minutes with etcd's slow start.
  using _disks = selectDisks('loop');
  const withOutcome = runSuite('etcd', 'etcd');
  expect(withOutcome('kept').length).toBeGreaterThan(100);
  const knownHints = [
    // etcd resets its election timer for every higher term, and has no PreVote by default until 3.5.
    'hopeless-candidate-keeps-nobody-quiet',
    // It does not tell a client that a proposal was ignored or overwritten. The request times out instead.
    'new-leader-refuses-change',
    'deposed-leader-ends-writes',
    'deposed-leader-ends-change',
  ];
  const unexpected = withOutcome('broken').filter(
    ({ name, isAdvice }) => !(isAdvice === true && knownHints.includes(name)),
  );
  expect(unexpected.map(({ name, seen }) => ({ name, seen }))).toEqual([]);
  // etcd runs only once it has been added. On a busy machine, waiting for it would merely be inconclusive.
  expect(withOutcome('not-asked').map(({ name }) => name)).toContain('newcomer-sends-no-empty-configuration');
  // A stall of the lab during the restart makes the test case inconclusive.
  await retryTest(attemptsMax, () => {
    const withoutFsync = runSuite('etcd', 'etcd --unsafe-no-fsync', '--only', 'log-survives-restart');
    retryIf(withoutFsync('broken').length === 0, 'the bug was missed');
    expect(withoutFsync('broken')).toMatchObject([{ name: 'log-survives-restart' }]);
  });
});
