/**
 * Runs examples/ci and examples/runners as a user would: with the lab installed from its npm tarball, not from
 * this checkout's source. The examples' tests must pass with the reference node. With a mutant, they must fail
 * and describe the violation. Needs access to an npm registry.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, mkdtempSync, readFileSync, rmSync, mkdirSync, realpathSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join, resolve } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { fencesIn } from '../../docs/__tests__/testing/markdown.ts';
import { sharedPacks } from '../../lab/cli/testdata/packs.ts';
import {
  failedPropertiesIn,
  run,
  runConclusively,
  runUntilFailure,
  succeed,
} from '../../lab/cli/testdata/user-shell.ts';
import { clusterIdOf } from '../../lab/results/run-store/run-into.ts';
import { leftoversOf } from '../../lab/hosts/testdata/leftovers.ts';
import { labVersion } from '../../lab/support/lab-version.ts';
import { eventually } from '../../lab/support/testing/eventually.ts';
import { sampled } from '../../lab/support/testing/sampled.ts';

const root = resolve(import.meta.dirname, '../..');
const runners = ['jest-esm', 'ts-jest', 'vitest', 'node-test'];
/** The parent folder of all examples. They share one installation here, which saves time. */
const directory = mkdtempSync(join(tmpdir(), 'raft-lab-example-'));
const project = join(directory, 'ci');

beforeAll(() => {
  const filter = (path: string): boolean => !/node_modules|store/.test(path.slice(root.length));
  cpSync(join(root, 'examples/ci'), project, { recursive: true, filter });
  cpSync(join(root, 'examples/runners'), directory, { recursive: true, filter });
  const packages = ['ci', ...runners].flatMap((example) => {
    const manifest = readFileSync(join(directory, example, 'package.json'), 'utf8');
    const { devDependencies = {} } = JSON.parse(manifest) as { devDependencies?: Record<string, string> };
    return Object.entries(devDependencies).map(([name, version]) => `${name}@${version}`);
  });
  const tarball = join(sharedPacks(), `raft-lab-${labVersion()}.tgz`);
  succeed(`npm install --prefix . '${tarball}' ${packages.join(' ')}`, {
    cwd: directory,
    // Saves compiling the optional native code.
    env: { NODE_GYP_FORCE_PYTHON: 'false' },
  });
});
afterAll(() => rmSync(directory, { recursive: true, force: true }));

describe.each(sampled(runners, (runner) => runner === 'ts-jest'))('the example for %s', (runner) => {
  const cwd = join(directory, runner);

  test('passes with the reference node', async () => {
    expect(await runConclusively(() => run('npm test', { cwd }))).toMatchObject({ status: 0 });
    expect(failedPropertiesIn(cwd)).toEqual([]);
  });

  test('fails with stale reads, and prints the path of the report', async () => {
    const env = { RAFT_LAB_MUTANT: 'stale-reads' };
    expect(await runUntilFailure(() => run('npm test', { cwd, env }))).toEqual({
      status: 1,
      output: expect.stringMatching(/store\/\S+\/report\.html/),
    });
    expect(failedPropertiesIn(cwd)).toContain('linearizable');
  });
});

test('the CommonJS build loads an adapter from a file, and its entry points share their classes', () => {
  const cwd = join(directory, 'ts-jest');
  mkdirSync(join(cwd, 'modules'));
  writeFileSync(
    join(cwd, 'modules/adapter.ts'),
    `export const adapter = (globalThis as { etcd?: unknown }).etcd;`,
  );
  writeFileSync(
    join(cwd, 'modules/modules.check.ts'),
    `import { expect, test } from '@jest/globals';
    import * as lab from 'raft-lab';
    import * as labJest from 'raft-lab/jest';
    import * as testkit from 'raft-lab/testkit';
    test('modules', async () => {
      expect(labJest.startCluster).toBe(testkit.startCluster);
      expect(lab.LabError).toBe(testkit.LabError);
      const etcd = await lab.adapterFor('etcd');
      Object.assign(globalThis, { etcd });
      expect(await lab.adapterFor('./modules/adapter.ts')).toEqual(etcd);
    });`,
  );
  expect(succeed(`npm test -- --testMatch '**/*.check.ts'`, { cwd })).toContain('1 passed, 1 total');
});

/** Starts the equivalent of `npm test` with the current Node binary. */
function startTests(env: Readonly<Record<string, string>>) {
  return spawn(process.execPath, [join(directory, 'node_modules/jest/bin/jest.js'), '--colors=false'], {
    cwd: project,
    env: {
      ...process.env,
      NODE_OPTIONS: '--experimental-vm-modules --disable-warning=ExperimentalWarning',
      ...env,
    },
    stdio: ['ignore', 'pipe', 'pipe'],
  });
}

function npmTest(
  env: Readonly<Record<string, string>>,
): Promise<{ exitCode: number | null; output: string }> {
  return new Promise((done) => {
    const child = startTests(env);
    let output = '';
    for (const stream of [child.stdout, child.stderr])
      stream.on('data', (chunk) => (output += String(chunk)));
    child.on('close', (exitCode) => done({ exitCode, output }));
  });
}

test('the example and the samples of the manual compile against the packed types', () => {
  const samples = ['test/jest.md', 'reference/testkit.md']
    .flatMap(fencesIn)
    .filter(({ language }) => language === 'ts');
  expect(samples.length).toBeGreaterThan(1);
  mkdirSync(join(project, 'samples'));
  for (const { file, line, text } of samples)
    writeFileSync(join(project, `samples/${basename(file)}-${line}.test.ts`), `${text}\n`);
  const compilerOptions = { noEmit: true, paths: {} };
  const tsconfig = {
    extends: join(root, 'tsconfig.base.json'),
    compilerOptions,
    include: ['tests', 'samples'],
  };
  writeFileSync(join(project, 'tsconfig.json'), JSON.stringify(tsconfig));
  succeed(`node '${join(root, 'node_modules/typescript-native/bin/tsc')}'`, { cwd: project });
});

test("the example's tests pass with the reference node", async () => {
  const { exitCode, output } = await npmTest({});
  expect(output).toContain('Tests:       2 passed, 2 total');
  expect(exitCode).toBe(0);
});

test('the tests fail with a mutant, and print the operations that prove the violation', async () => {
  const { exitCode, output } = await npmTest({ RAFT_LAB_MUTANT: 'early-ack' });
  expect(output).toContain('Tests:       2 failed, 2 total');
  expect(exitCode).toBe(1);
  expect(output).toContain('expect(history).toBeLinearizable()');
  // The old leader may also acknowledge one of the lab's own writes just after the partition heals. The run then
  // ends at that violation, before x is read.
  const scripted = output.split(/FAIL (?=tests\/)/).find((section) => section.startsWith('tests/scripted'));
  expect(scripted).toMatch(/\bn\d, [\d.]+ s.*write (x := "minority"|x\d+ := "c\d+-\d+")/);
  expect(output).toMatch(/history\.jsonl\D+\d+/);
  expect(output).toMatch(/isolate n\d.*[\d.]+ s/);
  expect(output).toMatch(/store\/\S+\/report\.html/);
  // If the mutant fails before the first fault, there are no faults to replay, and the command runs the plan again.
  expect(output).toMatch(/npx raft-lab replay store\/\S+/);
});

test('killing Jest leaves no processes or folders behind', async () => {
  rmSync(join(project, 'store'), { recursive: true, force: true });
  const child = startTests({});
  const exited = once(child, 'exit');
  const runId = await eventually(() => clusterIdOf(realpathSync(join(project, 'store/latest')), child.pid));
  // Wait until the cluster is up: three nodes, the network proxy and the cluster's directory.
  await eventually(() => expect(leftoversOf(runId).length).toBeGreaterThanOrEqual(5));
  child.kill('SIGKILL');
  await exited;
  await eventually(() => expect(leftoversOf(runId)).toEqual([]));
});
