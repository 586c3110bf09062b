/** Tests unmodified systems through adapters for their own APIs: the sample service and etcd. */
import { spawnSync } from 'node:child_process';
import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { afterAll, expect, test } from '@jest/globals';
import { fencesIn } from '../docs/testing/markdown.ts';
import type { Comparison } from '../lab/check/expected/expected-failures.ts';
import { selectDisks } from '../lab/hosts/testdata/select-disks.ts';
import { retryIf, retryTest } from '../lab/support/testing/retry-test.ts';
import { testWith } from '../lab/support/testing/test-with.ts';
import { isNightly } from '../lab/support/testing/nightly.ts';
import { goSettings } from '../lab/raftgo/go-tool.ts';

const root = resolve(import.meta.dirname, '..');
const ownApi = join(root, 'examples/own-api');
const store = mkdtempSync(join(tmpdir(), 'raft-lab-systems-'));
afterAll(() => rmSync(store, { recursive: true, force: true }));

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
    retryIf(exit.status === inconclusive, `inconclusive\n${exit.stdout}`);
    return exit;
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

/** Uses the settings of the lab's own builds, so that Go does not compile its standard library again. */
function build(source: string, program: string): void {
  const env = { ...process.env, ...goSettings };
  const built = spawnSync('go', ['build', '-C', source, '-trimpath', '-o', program, '.'], {
    env,
    encoding: 'utf8',
  });
  expect(built).toMatchObject({ status: 0 });
}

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
  readonly isAdvice?: boolean;
  readonly wasBusy?: boolean;
}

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

const accept = ['--expected-failures', 'expected-failures.yaml'];

/** Returns the exit code of the lab, and its comparison with the example's expected failures. */
function compared(command: string, service: string, ...more: readonly string[]) {
  const args = [
    command,
    '--adapter',
    './adapter.ts',
    '--cmd',
    service,
    '--out',
    store,
    '--json',
    ...accept,
    ...more,
  ];
  const { status, stdout } = spawnSync(join(root, 'raft-lab'), args, {
    cwd: ownApi,
    encoding: 'utf8',
    maxBuffer: Infinity,
  });
  const { expectedFailures, answers = [] } = JSON.parse(stdout) as {
    readonly expectedFailures: Comparison;
    readonly answers?: readonly StoredResult[];
  };
  const passed = answers.filter(({ outcome }) => outcome === 'kept').length;
  return {
    status,
    ...expectedFailures,
    passed,
    wasOverloaded: answers.some(({ wasBusy }) => wasBusy === true),
  };
}

const shortRun = [
  '--cluster',
  'process',
  '--nodes',
  '3',
  '--time',
  '15',
  '--nemesis',
  'partition',
  '--no-shrink',
];

if (isNightly)
  testWith('go')('the sample service has only the expected failures of its library', async () => {
    const service = join(store, 'service');
    build(ownApi, service);
    const suite = compared('rules', service);
    // On an overloaded machine, the library can lose its lease, which makes a test case inconclusive.
    expect(suite).toMatchObject({ status: suite.wasOverloaded ? inconclusive : 0, unexpected: [] });
    expect(suite.expected.length).toBeGreaterThan(0);
    expect(suite.passed).toBeGreaterThan(100);
    const run = await retryTest(attemptsMax, () => {
      const result = compared('test', service, ...shortRun);
      retryIf(result.status === inconclusive, 'inconclusive');
      return result;
    });
    expect(run).toMatchObject({ status: 0, unexpected: [] });
  });

if (isNightly)
  testWith('go')('the expected failures do not hide a bug in the service', () => {
    // The bug: every node serves reads from its own state, without the log.
    const source = join(store, 'buggy-source');
    cpSync(ownApi, source, { recursive: true });
    const api = readFileSync(join(ownApi, 'api.go'), 'utf8');
    const throughLog = 'a.respond(writer, command{Do: "get", Key: key})';
    const local = `if value := a.store.Apply(&raft.Log{Data: []byte(\`{"Do":"get","Key":"\` + key + \`"}\`)}).(result).Value; value != nil {
    io.WriteString(writer, *value)
  } else {
    http.NotFound(writer, request)
  }`;
    expect(api).toContain(throughLog);
    writeFileSync(join(source, 'api.go'), api.replace(throughLog, local));
    const service = join(store, 'buggy-service');
    build(source, service);
    expect(compared('rules', service, '--only', 'reads-need-round')).toMatchObject({
      status: 1,
      unexpected: expect.arrayContaining([expect.objectContaining({ rule: 'reads-need-round' })]),
    });
    expect(compared('test', service, ...shortRun)).toMatchObject({
      status: 1,
      unexpected: expect.arrayContaining([expect.objectContaining({ property: 'linearizable' })]),
    });
  });

if (isNightly)
  testWith('go')('the reproducer in the docs shows a bug of hashicorp/raft', () => {
    const service = join(store, 'service');
    build(ownApi, service);
    const page = readFileSync(join(root, 'docs/reproducers.md'), 'utf8');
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
  const withOutcome = runSuite('etcd', 'etcd', ...(isNightly ? [] : ['--only', '5.2']));
  expect(withOutcome('kept').length).toBeGreaterThan(isNightly ? 100 : 10);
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
  if (isNightly)
    expect(withOutcome('not-asked').map(({ name }) => name)).toContain(
      'newcomer-sends-no-empty-configuration',
    );
  // A stall of the lab during the restart makes the test case inconclusive.
  await retryTest(attemptsMax, () => {
    const withoutFsync = runSuite('etcd', 'etcd --unsafe-no-fsync', '--only', 'log-survives-restart');
    retryIf(withoutFsync('broken').length === 0, 'the bug was missed');
    expect(withoutFsync('broken')).toMatchObject([{ name: 'log-survives-restart' }]);
  });
});

if (isNightly)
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

if (isNightly)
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
