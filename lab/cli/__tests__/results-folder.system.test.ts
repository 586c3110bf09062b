/** What a call may do to the folder of its results. */
import { existsSync } from 'node:fs';
import { cp, mkdir, readdir, readFile, readlink, stat, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { beforeAll, expect, test } from '@jest/globals';
import { withVariables } from '../../support/testing/with-variables.ts';
import { folder, raftLab, singleNodeCommand, testSingleNode } from '../testdata/command-line.ts';

const verify = ['verify', '--reference', '--only', 'one-vote'];
const read = (...path: string[]): Promise<string> => readFile(join(...path), 'utf8');

async function put(file: string, text: string): Promise<void> {
  await mkdir(dirname(file), { recursive: true });
  await writeFile(file, text);
}

/** Has a passed run, and the reports of a passed `verify`. */
let passed: string;
beforeAll(async () => {
  const [tested, verified] = [await folder(), await folder()];
  expect((await testSingleNode(tested, undefined)).exitCode).toBe(0);
  expect((await raftLab(verify, verified)).exitCode).toBe(0);
  passed = join(verified, 'store');
  await cp(join(tested, 'store'), passed, { recursive: true, verbatimSymlinks: true });
});

async function withPasses(options = { verbatimSymlinks: true, dereference: false }): Promise<string> {
  const cwd = await folder();
  await cp(passed, join(cwd, 'store'), { recursive: true, ...options });
  return cwd;
}

test('a new results folder is closed to other accounts', async () => {
  const cwd = await folder();
  await raftLab([...verify, '--out', 'reports'], cwd);
  expect((await stat(join(cwd, 'reports'))).mode & 0o777).toBe(0o700);
});

test('calls under sudo keep to one default folder', async () => {
  const cwd = await folder();
  using _ = withVariables({ SUDO_UID: '4242' });
  await raftLab(verify, cwd);
  expect((await raftLab(verify, cwd)).stdout).toContain(' store/verify.html');
});

test("a user's files stay, and the results go beside those that are in the way", async () => {
  const cwd = await folder();
  const own = ['tests/summary.md', 'tests/junit.xml', 'tests/conformance/rules.json'];
  for (const path of own) await put(join(cwd, path), 'mine');
  const { exitCode, stderr } = await raftLab([...verify, '--out', 'tests'], cwd);
  for (const path of own) expect(await read(cwd, path)).toBe('mine');
  expect([exitCode, stderr]).toEqual([0, expect.stringContaining('tests/raft-lab-store')]);
  expect(await read(cwd, 'tests/raft-lab-store/summary.md')).toMatch(/^## PASS/);
});

test("the stage scenarios keeps a user's scenarios, also inside its own folders", async () => {
  const cwd = await folder();
  await raftLab(['new', 'typescript', 'node'], cwd);
  const scenarios = ['verify', 'node', '--stage', 'scenarios', '--only', 'election/first-leader'];
  await raftLab(scenarios, cwd);
  const own = ['mine.scenario', 'election-first-leader/edited.scenario'];
  for (const path of own) await put(join(cwd, 'store/scenarios', path), 'mine');
  const { stdout } = await raftLab(scenarios, cwd);
  expect(stdout).toContain(' store/scenarios/election-first-leader/failed.scenario');
  for (const path of own) expect(await read(cwd, 'store/scenarios', path)).toBe('mine');
});

test.each([
  ['verify --no-such-flag'],
  ['verify --reference --seed many'],
  ['test --reference --plan missing.scenario'],
  ['replay missing.json'],
])('no report shows a pass after the refusal of %s', async (command) => {
  const cwd = await withPasses();
  expect((await raftLab(command.split(' '), cwd)).exitCode).toBe(64);
  const reports = ['verify.html', 'summary.md', 'junit.xml', 'conformance/junit.xml', 'latest'];
  expect(reports.filter((path) => existsSync(join(cwd, 'store', path)))).toEqual([]);
});

test.each([
  ['verify --help'],
  ['verify --list'],
  ['check store/latest'],
  ['replay store/latest --no-such-flag'],
])('latest stays after %s', async (command) => {
  const cwd = await withPasses();
  await raftLab(command.split(' '), cwd);
  expect(await read(cwd, 'store/latest/summary.md')).toMatch(/^## PASS/);
});

test('no report shows a pass after a call is killed', async () => {
  const cwd = await withPasses();
  let isKilled = false;
  const { exitCode } = await raftLab(
    ['verify', '--reference'],
    cwd,
    (pid) => (isKilled ||= process.kill(pid, 'SIGKILL')),
  );
  expect(exitCode).toBeNull();
  expect(
    (await readdir(join(cwd, 'store'))).filter((name) => /\.(?:html|md|xml)$|^latest$/.test(name)),
  ).toEqual([]);
});

test('a replay whose last file passes leaves no pass if another has failed', async () => {
  const cwd = await folder();
  const record = (node: object) => ({ version: 1, cluster: 'process', node, env: {}, withheld: [] });
  for (const [file, mutant] of [
    ['a.json', 'votes-twice'],
    ['b.json', undefined],
  ] as const) {
    const saved = {
      format: 'raft-lab reproducer',
      version: 1,
      tests: '--only one-vote',
      node: record({ kind: 'reference', mutant }),
    };
    await put(join(cwd, file), JSON.stringify(saved));
  }
  const { exitCode, stdout } = await raftLab(['replay', 'a.json', 'b.json'], cwd);
  expect([exitCode, stdout]).toEqual([1, expect.stringContaining('b.json: passed')]);
  expect(existsSync(join(cwd, 'store/summary.md'))).toBe(false);
});

test('a refused replay removes its old JUnit file', async () => {
  const cwd = await folder();
  await cp(join(passed, 'junit.xml'), join(cwd, 'replays.xml'));
  await raftLab(['replay', 'missing.json', '--junit', 'replays.xml'], cwd);
  expect(await readdir(cwd)).toEqual([]);
});

test('a run replaces the folder that a copy has made of latest', async () => {
  const cwd = await withPasses({ verbatimSymlinks: false, dereference: true });
  const { exitCode } = await raftLab(['replay', 'store/latest', '--cmd', singleNodeCommand], cwd);
  expect(exitCode).toBe(0);
  expect(await readlink(join(cwd, 'store/latest'))).toMatch(/^\d{8}T/);
});
