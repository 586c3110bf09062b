/**
 * Runs examples/ci as a user would: with the lab installed from its npm tarball, not from this checkout's
 * source. The example's tests must pass with the reference node. With a mutant, they must fail and describe
 * the violation.
 */
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import {
  cpSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readlinkSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { fencesIn } from '../docs/testing/markdown.ts';
import { eventually } from '../lab/cluster/testdata/eventually.ts';
import { leftoversOf } from '../lab/cluster/testdata/leftovers.ts';
import { retryTest } from '../lab/support/testing/retry-test.ts';

const root = resolve(import.meta.dirname, '..');
const packs = join(root, '.cache/packs');
let project: string;
beforeAll(() => {
  run('make', ['--silent', '--directory', root, 'pack']);
  project = mkdtempSync(join(tmpdir(), 'raft-lab-example-'));
  cpSync(join(root, 'examples/ci'), project, {
    recursive: true,
    filter: (path) => !/node_modules|store/.test(path.slice(root.length)),
  });
  installAsPacked(join(project, 'node_modules'));
});
afterAll(() => rmSync(project, { recursive: true, force: true }));

/** Links this checkout's dependencies, and unpacks the lab's tarball as npm would. */
function installAsPacked(modules: string): void {
  mkdirSync(modules);
  const workspaces = ['@raft-lab', 'porcupine-ts'];
  for (const name of readdirSync(join(root, 'node_modules')))
    if (!name.startsWith('.') && !workspaces.includes(name))
      symlinkSync(join(root, 'node_modules', name), join(modules, name));
  const [pack, ...others] = readdirSync(packs).filter((file) => file.startsWith('raft-lab-0'));
  if (pack === undefined || others.length > 0) throw new Error(`expected one raft-lab-0… in ${packs}`);
  const target = join(modules, 'raft-lab');
  mkdirSync(target);
  run('tar', ['-xzf', join(packs, pack), '-C', target, '--strip-components=1']);
}

function run(command: string, args: readonly string[]): void {
  const { status, stderr, stdout } = spawnSync(command, args, { encoding: 'utf8' });
  if (status !== 0)
    throw new Error(`${command} ${args.join(' ')} exited with ${status}:\n${stdout}${stderr}`);
}

/** Starts the equivalent of `npm test` with the current Node binary. */
function startTests(env: Readonly<Record<string, string>>) {
  return spawn(process.execPath, ['node_modules/jest/bin/jest.js', '--colors=false'], {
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

test('the example and the samples of docs/jest.md compile against the packed types', () => {
  const samples = fencesIn('jest.md').filter(({ language }) => language === 'ts');
  expect(samples.length).toBeGreaterThan(1);
  mkdirSync(join(project, 'samples'));
  for (const { line, text } of samples)
    writeFileSync(join(project, `samples/jest-md-${line}.test.ts`), `${text}\n`);
  const compilerOptions = { noEmit: true, paths: {} };
  const tsconfig = {
    extends: join(root, 'tsconfig.base.json'),
    compilerOptions,
    include: ['tests', 'samples'],
  };
  writeFileSync(join(project, 'tsconfig.json'), JSON.stringify(tsconfig));
  run(process.execPath, [join(root, 'node_modules/typescript/bin/tsc'), '-p', project]);
});

const attemptsMax = 3;

test("the example's tests pass with the reference node", async () => {
  const { exitCode, output } = await npmTest({});
  expect(output).toContain('Tests:       2 passed, 2 total');
  expect(exitCode).toBe(0);
});

test('the tests fail with a mutant, and print the operations that prove the violation', async () => {
  // Retry, because a lost write is detected only if a client reads that key, and an overloaded machine
  // completes few reads.
  const { exitCode, output } = await retryTest(attemptsMax, async () => {
    const result = await npmTest({ RAFT_LAB_MUTANT: 'early-ack' });
    expect(result.output).toContain('Tests:       2 failed, 2 total');
    return result;
  });
  expect(exitCode).toBe(1);
  expect(output).toContain('expect(history).toBeLinearizable()');
  expect(output).toMatch(/\bn\d, [\d.]+ s.*write x\d+ := "/);
  expect(output).toMatch(/history\.jsonl\D+\d+/);
  expect(output).toMatch(/isolate n\d.*[\d.]+ s/);
  expect(output).toMatch(/store\/\S+\/report\.html/);
  expect(output).toMatch(/npx raft-lab replay store\/\S+/);
});

test('killing Jest leaves no processes or folders behind', async () => {
  rmSync(join(project, 'store'), { recursive: true, force: true });
  const child = startTests({});
  const exited = once(child, 'exit');
  const runId = await eventually(() => `${readlinkSync(join(project, 'store/latest'))}-${child.pid}`);
  // Wait until the cluster is up: three nodes, the network proxy, the watchdog and the cluster's directory.
  await eventually(() => expect(leftoversOf(runId).length).toBeGreaterThanOrEqual(6));
  child.kill('SIGKILL');
  await exited;
  await eventually(() => expect(leftoversOf(runId)).toEqual([]));
});
