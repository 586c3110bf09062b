/** Tests unmodified systems through adapters for their own APIs: the sample service and etcd. */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { afterAll, expect, test } from '@jest/globals';
import { fencesIn } from '../docs/testing/markdown.ts';
import { retryTest } from '../lab/support/testing/retry-test.ts';

const root = resolve(import.meta.dirname, '..');
const ownApi = join(root, 'examples/own-api');
const store = mkdtempSync(join(tmpdir(), 'raft-lab-systems-'));
afterAll(() => rmSync(store, { recursive: true, force: true }));

/** Returns `test`, or prints a message and returns `test.skip` if the program is not installed. */
function testWith(program: string): typeof test | typeof test.skip {
  if (spawnSync('which', [program]).status === 0) return test;
  process.stderr.write(`SKIPPED: no system was started, since ${program} is not installed here.\n`);
  return test.skip;
}

function runLab(...args: readonly string[]) {
  return spawnSync(join(root, 'raft-lab'), ['test', '--cluster', 'process', '--out', store, ...args], {
    cwd: ownApi,
    encoding: 'utf8',
  });
}

const inconclusive = 3;
const attemptsMax = 3;

/** Like `runLab`, but retries if the run is inconclusive, which can happen on an overloaded machine. */
function runUntilConclusive(...args: readonly string[]) {
  return retryTest(attemptsMax, () => {
    const exit = runLab(...args);
    expect(exit).not.toMatchObject({ status: inconclusive });
    return Promise.resolve(exit);
  });
}

/** Returns the names of the properties with this verdict in the output of `--json`. */
function propertiesWith(verdict: string, json: string): string[] {
  const { properties } = JSON.parse(json) as {
    readonly properties: readonly { readonly name: string; readonly verdict: string }[];
  };
  return properties.filter((property) => property.verdict === verdict).map(({ name }) => name);
}

test('docs/adapter.md quotes the sample adapter exactly', () => {
  const [shown] = fencesIn('adapter.md').filter(({ language }) => language === 'ts');
  expect(`${shown?.text}\n`).toBe(readFileSync(join(ownApi, 'adapter.ts'), 'utf8'));
});

testWith('go')('the sample service passes its partition test', () => {
  const service = join(ownApi, 'service');
  expect(spawnSync('go', ['build', '-C', ownApi, '-o', service, '.'], { encoding: 'utf8' })).toMatchObject({
    status: 0,
  });
  const jest = join(root, 'node_modules/jest/bin/jest.js');
  const args = [
    '--config',
    join(root, 'jest.config.mjs'),
    '--testPathIgnorePatterns',
    '/node_modules/',
    '--runTestsByPath',
  ];
  const { status, stderr } = spawnSync(process.execPath, [jest, ...args, join(ownApi, 'partition.test.ts')], {
    cwd: ownApi,
    encoding: 'utf8',
  });
  rmSync(service);
  expect({ status, stderr }).toMatchObject({ status: 0 });
});

interface StoredResult {
  readonly name: string;
  readonly rule: string;
  readonly outcome: string;
  readonly seen?: string;
}

/** Runs the conformance tests, and returns a function that selects their results by outcome. */
function runSuite(adapter: string, cmd: string): (outcome: string) => StoredResult[] {
  const out = join(store, 'rules');
  const args = ['rules', '--adapter', adapter, '--cmd', cmd, '--out', out];
  const { stdout } = spawnSync(join(root, 'raft-lab'), args, { cwd: ownApi, encoding: 'utf8' });
  const json = JSON.parse(readFileSync(join(out, 'rules.json'), 'utf8')) as {
    readonly answers: readonly StoredResult[];
  };
  rmSync(out, { recursive: true });
  const withOutcome = (outcome: string) => json.answers.filter((result) => result.outcome === outcome);
  if (withOutcome('kept').length === 0) throw new Error(stdout);
  return withOutcome;
}

testWith('go')('the sample service violates only the rules that its library is known to violate', () => {
  const service = join(store, 'service');
  expect(spawnSync('go', ['build', '-C', ownApi, '-o', service, '.']).status).toBe(0);
  const withOutcome = runSuite('./adapter.ts', service);
  // Some test cases may be inconclusive on an overloaded machine.
  expect(withOutcome('kept').length).toBeGreaterThan(100);
  // hashicorp/raft is known to violate these rules (docs/hashicorp-raft.md). On an overloaded machine, any
  // test case can expose such a violation. So the test ignores these rules, rather than particular test
  // cases.
  const knownViolations = ['follower-commit', 'installs-news', 'entries-keep-term', 'terms-grow'];
  expect(
    withOutcome('broken')
      .filter(({ rule }) => !knownViolations.includes(rule))
      .map(({ name, seen }) => ({ name, seen })),
  ).toEqual([]);
});

testWith('go')('the reproducer in the docs shows a bug of hashicorp/raft', () => {
  const service = join(store, 'service');
  expect(spawnSync('go', ['build', '-C', ownApi, '-o', service, '.']).status).toBe(0);
  const page = readFileSync(join(root, 'docs/reproducer-examples.md'), 'utf8').replaceAll(/^> ?/gm, '');
  const [reproducer = ''] = /^{[^`]*"behind"[^`]*^}/m.exec(page) ?? [];
  const file = join(store, 'stuck.json');
  writeFileSync(file, reproducer);
  const args = ['replay', file, '--adapter', './adapter.ts', '--cmd', service];
  expect(spawnSync(join(root, 'raft-lab'), args, { cwd: ownApi, encoding: 'utf8' })).toMatchObject({
    status: 1,
    stdout: expect.stringMatching(/FAIL {2}.*\bn1\b.*\bentry \d+/),
  });
});

testWith('etcd')('etcd passes the conformance tests, and fails them without fsync', () => {
  const withOutcome = runSuite('etcd', 'etcd');
  expect(withOutcome('kept').length).toBeGreaterThan(100);
  expect(withOutcome('broken').map(({ name, seen }) => ({ name, seen }))).toEqual([]);
  expect(runSuite('etcd', 'etcd --unsafe-no-fsync')('broken').map(({ name }) => name)).toContain(
    'log-survives-restart',
  );
});

testWith('etcd')('etcd passes a run with partitions and membership changes', async () => {
  const { status, stdout } = await runUntilConclusive(
    '--json',
    '--adapter',
    'etcd',
    '--cmd',
    'etcd',
    '--nodes',
    '3',
    '--time',
    '20',
    '--nemesis',
    'partition,membership',
    '--seed',
    '4',
  );
  expect({ status, stdout }).toMatchObject({ status: 0 });
  expect(propertiesWith('pass', stdout)).toEqual(
    expect.arrayContaining(['linearizable', 'messages', 'membership']),
  );
});

testWith('etcd')('the serializable reads of etcd are stale', () => {
  const { status, stdout } = runLab(
    '--json',
    '--adapter',
    '../released/etcd/serializable.ts',
    '--cmd',
    'etcd',
    '--plan',
    '../released/etcd/cut-off.yaml',
  );
  expect({ status, stdout }).toMatchObject({ status: 1 });
  expect(propertiesWith('fail', stdout)).toContain('linearizable');
});
