/**
 * Runs Jest with this folder's modules on small projects.
 * @background
 */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from '@jest/globals';

const config = {
  filter: join(import.meta.dirname, 'filter.ts'),
  runner: join(import.meta.dirname, 'pools.ts'),
  testRunner: join(import.meta.dirname, 'run-file.ts'),
  reporters: [join(import.meta.dirname, 'reporter.ts')],
  transform: {},
  testTimeout: 60_000,
};
const program = join(import.meta.dirname, '../../node_modules/jest/bin/jest.js');

let cwd: string;
beforeEach(() => {
  cwd = mkdtempSync(join(tmpdir(), 'raft-lab-jest-'));
  writeFileSync(join(cwd, 'package.json'), JSON.stringify({ type: 'module', jest: config }));
});
afterEach(() => rmSync(cwd, { recursive: true }));

function writeTest(name: string, code = "test('t', () => {})"): void {
  const text = `import { afterAll, beforeAll, expect, test } from '@jest/globals';
    process.getBuiltinModule('fs').appendFileSync('loaded', '${name} ');
    ${code}`;
  writeFileSync(join(cwd, `${name}.test.ts`), text);
}

function run(env: NodeJS.ProcessEnv = {}, flag = '--runInBand') {
  writeFileSync(join(cwd, 'loaded'), '');
  const { status, stdout } = spawnSync(process.execPath, [program, '--no-cache', flag], {
    cwd,
    env,
    encoding: 'utf8',
  });
  return { status, stdout, loaded: readFileSync(join(cwd, 'loaded'), 'utf8').trim().split(' ').toSorted() };
}

test('every kind of failure fails its file, once, and FAILED runs only those files', () => {
  const later = 'new Promise((resolve) => setTimeout(resolve, 50))';
  const failures = {
    after: "afterAll(() => expect(1).toBe(2)); test('t', () => {})",
    assertion: "test('t', () => expect(1).toBe(2))",
    before: "beforeAll(() => expect(1).toBe(2)); test('t', () => {})",
    empty: '',
    loading: 'throw new Error()',
    rejection: "test('t', () => void Promise.reject(new Error()))",
    timeout: "test('t', () => new Promise(() => {}), 10)",
    uncaught: `test('t', () => (setTimeout(() => expect(1).toBe(2)), ${later}))`,
  };
  for (const [name, code] of Object.entries(failures)) writeTest(name, code);
  writeTest('valid');
  const names = Object.keys(failures);
  expect(run({}, '--maxWorkers=2')).toMatchObject({ status: 1, loaded: [...names, 'valid'] });
  for (const name of names) writeTest(name);
  expect(run({ FAILED: '1' })).toMatchObject({ status: 0, loaded: names });
});

test('RESUME runs what a killed run has not finished, even if it passed before', () => {
  // Without a cache, Jest starts with the largest file.
  writeTest('a', `test('${'t'.repeat(200)}', () => {})`);
  writeTest('b', "test('t', () => void (process.env.KILL && process.kill(process.pid, 'SIGKILL')))");
  writeTest('c');
  expect(run()).toMatchObject({ status: 0 });
  expect(run({ KILL: '1' })).toMatchObject({ status: null, loaded: ['a', 'b'] });
  expect(run({ RESUME: '1' })).toMatchObject({ status: 0, loaded: ['b', 'c'] });
});

test('a file runs only in its tier or by its name, and the summary has the skips', () => {
  writeTest('a', "console.error('SKIPPED: no engine'); test.skip('t', () => {})");
  writeTest('b.sim');
  expect(run()).toMatchObject({
    loaded: ['a'],
    stdout: expect.stringMatching(/no engine[^]*\n0 passed, 0 failed, 1 skipped\n$/),
  });
  expect(run({ TIERS: 'sim' })).toMatchObject({ loaded: ['b.sim'] });
  expect(run({}, 'b.sim.test.ts')).toMatchObject({ loaded: ['b.sim'] });
});

test('a CI log has the times of every file, and another summary only those of the slowest', () => {
  for (const name of 'abcd') writeTest(name);
  const timesIn = ({ stdout }: { stdout: string }) => stdout.match(/\.test\.ts \(\d+ s, \d+ s of CPU\)/g);
  expect(timesIn(run({ CI: 'true' }, '--maxWorkers=2'))).toHaveLength(4);
  expect(timesIn(run())).toHaveLength(3);
});
