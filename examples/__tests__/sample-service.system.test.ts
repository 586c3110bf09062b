/** Tests the sample service on hashicorp/raft through the adapter for its own API. */
import { spawnSync } from 'node:child_process';
import { cpSync, mkdtempSync, readFileSync, writeFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from '@jest/globals';
import { storedCases, verifyCases } from '../../lab/conformance/testdata/stored-cases.ts';
import type { Comparison } from '../../lab/check/expected/expected-failures.ts';
import { retryIf, retryTest } from '../../lab/support/testing/retry-test.ts';
import { testWith } from '../../lab/support/testing/test-with.ts';
import { root, ownApi, store, attemptsMax, build } from './testing/own-api-tests.ts';
import { runsAll } from '../../lab/support/testing/sampled.ts';

const inconclusive = 3;

const accept = ['--expected-failures', 'expected-failures.yaml'];

/** Returns the exit code of the lab, and its comparison with the example's expected failures. */
function compared(command: readonly string[], service: string, report: string) {
  const out = mkdtempSync(join(store, 'out-'));
  const args = [...command, '--adapter', './adapter.ts', '--cmd', service, '--out', out, ...accept];
  const { status } = spawnSync(join(root, 'raft-lab'), args, { cwd: ownApi, stdio: 'ignore' });
  const { expectedFailures } = JSON.parse(readFileSync(join(out, report), 'utf8')) as {
    readonly expectedFailures: Comparison;
  };
  const cases = storedCases(out);
  return {
    status,
    ...expectedFailures,
    passed: cases.filter(({ outcome }) => outcome === 'kept').length,
  };
}

const comparedCases = (service: string, ...more: readonly string[]) =>
  compared(verifyCases(...more), service, 'conformance/rules.json');
const comparedRun = (service: string) => compared(['test', ...shortRun], service, 'latest/results.json');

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

// The library's known failures are in the test cases of snapshots.
const [selection, passedMin] = runsAll ? [[], 100] : [['--only', '7'], 7];

testWith('go')('the sample service has only the expected failures of its library', async () => {
  const service = join(store, 'service');
  build(ownApi, service);
  const suite = await retryTest(attemptsMax, () => {
    const result = comparedCases(service, ...selection);
    // On an overloaded machine, the library can lose its lease, which makes a test case inconclusive.
    retryIf(result.status === inconclusive, 'inconclusive');
    return result;
  });
  expect(suite).toMatchObject({ status: 0, unexpected: [] });
  expect(suite.expected.length).toBeGreaterThan(0);
  expect(suite.passed).toBeGreaterThan(passedMin);
  const run = await retryTest(attemptsMax, () => {
    const result = comparedRun(service);
    retryIf(result.status === inconclusive, 'inconclusive');
    return result;
  });
  expect(run).toMatchObject({ status: 0, unexpected: [] });
});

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
  expect(comparedCases(service, '--only', 'reads-need-round')).toMatchObject({
    status: 1,
    unexpected: expect.arrayContaining([expect.objectContaining({ rule: 'reads-need-round' })]),
  });
  expect(comparedRun(service)).toMatchObject({
    status: 1,
    unexpected: expect.arrayContaining([expect.objectContaining({ property: 'linearizable' })]),
  });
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
