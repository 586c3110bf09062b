/** Tests `sim --course --go-test` on the sample solution, with the small tester in lab/course/go-test/testdata. */
import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { cp, mkdir, readdir, readFile, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { beforeAll, describe, expect, jest, test } from '@jest/globals';
import { writeSolution } from '../../examples/mit/write-solution.ts';
import { livingProcesses } from '../cluster/process/proc.ts';
import { eventually } from '../cluster/testdata/eventually.ts';
import { buildTests } from '../course/go-test/build-tests.ts';
import { runTest } from '../course/go-test/run-test.ts';
import type { Problem, Tally } from '../course/go-test/search-seeds.ts';
import { testLimits } from '../course/go-test/test-limits.ts';
import { folder, raftLab } from './testdata/command-line.ts';

const hasGo = spawnSync('go', ['version']).status === 0;
if (!hasGo) process.stderr.write('\nSKIPPED: the tests of --go-test did not run. They need Go.\n\n');
// The first build compiles Go's standard library.
jest.setTimeout(600_000);

const course = join(import.meta.dirname, '../course');

/** Writes the sample solution in the layout of 2018, which has no go.mod, and adds the tester. */
async function writeSolutionWithTester(): Promise<string> {
  const raft = await writeSolution(await folder(), { year: 2018 });
  await cp(join(course, 'go-test/testdata/tester_test.go'), join(raft, 'tester_test.go'));
  await cp(join(course, 'go-test/testdata/labrpc.go'), join(raft, '../labrpc/labrpc.go'));
  await cp(join(course, 'bridge/labgob'), join(raft, '../labgob'), { recursive: true });
  return raft;
}

const goTest = (raft: string, pattern: string, ...more: string[]) =>
  raftLab(['sim', '--course', raft, '--go-test', pattern, ...more]);
const resultOf = ({ stdout }: { readonly stdout: string }) =>
  JSON.parse(stdout) as Omit<Tally, 'problems'> & { problems: (Problem & { replay: string })[] };

(hasGo ? describe : describe.skip)('with Go', () => {
  let raft: string;
  beforeAll(async () => {
    raft = await writeSolutionWithTester();
  });

  test('finds the failing seeds, replays one, and leaves the folder unchanged', async () => {
    const files = () => readdir(dirname(raft), { recursive: true });
    const before = await files();
    const search = await goTest(raft, '3[ABC]', '--seeds', '20', '--json');
    const { runs, problems } = resultOf(search);
    expect(search.exitCode).toBe(1);
    expect(problems).toMatchObject([{ test: 'TestUnlucky3C', outcome: 'failed' }]);
    const [{ seeds, reason, replay } = { seeds: [], reason: '', replay: '' }] = problems;
    expect(runs).toEqual({ passed: 60 - seeds.length, failed: seeds.length, inconclusive: 0, skipped: 0 });
    expect(seeds.length).toBeLessThan(20);
    expect(reason).toMatch(/^tester_test\.go:\d+:/);
    const again = await raftLab(replay.replaceAll("'", '').split(' ').slice(1));
    expect(again.exitCode).toBe(1);
    expect(again.stdout).toContain(`    ${reason}`);
    expect(await files()).toEqual(before);
  });

  test('a seed gives the same output after prints were added, and another seed does not', async () => {
    const noisy = await writeSolutionWithTester();
    for (const name of ['election.go', 'replication.go']) {
      const text = await readFile(join(noisy, name), 'utf8');
      const print = 'log.Printf("ADDED %v %0999d", map[int]int{1: rf.me, 2: rf.currentTerm}, 0)';
      const printing = text.replaceAll('rf.mu.Lock()\n', `rf.mu.Lock()\n${print}\n`);
      await writeFile(join(noisy, name), printing.replace(/^package raft$/m, '$&\nimport "log"'));
    }
    const linesOf = async (solution: string, seed: string) => {
      const { exitCode, stdout } = await goTest(solution, '3B', '--seed', seed);
      expect(exitCode).toBe(0);
      // The verdict names the folder.
      return Object.groupBy(stdout.replace(solution, '').split('\n'), (line) =>
        line.includes('ADDED') ? 'added' : 'others',
      );
    };
    const [plain, printed, other] = [
      await linesOf(raft, '7'),
      await linesOf(noisy, '7'),
      await linesOf(raft, '8'),
    ];
    expect(plain.others?.length).toBeGreaterThan(150);
    expect(printed.added?.length).toBeGreaterThan(1_000);
    expect(printed.others).toEqual(plain.others);
    expect(other.others).not.toEqual(plain.others);
  });

  test('a test gets the variables of --env, and can open /dev/stderr', async () => {
    const ended = await raftLab(['sim', '--go-test', '4B', '--seed', '1', '--env', 'GREETING=hello'], raft);
    expect(ended).toMatchObject({ exitCode: 0, stdout: expect.stringContaining('hello true\n') });
  });

  test('a stall does not outlast Kill', async () => {
    await using program = await buildTests(raft);
    expect(await runTest(program.path, 'TestKill4A', 1)).toMatchObject({ outcome: 'passed' });
  });

  test('a test that misbehaves ends, and never passes', async () => {
    await using program = await buildTests(raft);
    const limits = { ...testLimits, tickCpuSeconds: 1 };
    const run = (name: string) => runTest(program.path, `Test${name}9Z`, 1, { limits });
    const ended = (outcome: string, reason: RegExp) => ({ outcome, reason: expect.stringMatching(reason) });
    expect(await run('Panics')).toEqual(ended('failed', /^panic:.*\braft\.go:\d+$/));
    expect(await run('Fatal')).toEqual(ended('failed', /^apply/));
    expect(await run('Deadlocks')).toEqual(ended('failed', /deadlock/));
    expect(await run('Spins')).toEqual(ended('inconclusive', /CPU.*tester_test\.go:\d+/));
    expect(await run('Grows')).toEqual(ended('inconclusive', /memory/));
    expect(await run('Skips')).toEqual({ outcome: 'skipped' });
    expect(await run('Pretends')).not.toMatchObject({ outcome: 'passed' });
  });

  test('tests that are all skipped are inconclusive, and a pattern without tests is an error', async () => {
    expect(await goTest(raft, 'Skips', '--seeds', '2')).toMatchObject({ exitCode: 3 });
    for (const pattern of ['3D', '('])
      expect(await goTest(raft, pattern)).toMatchObject({
        exitCode: 64,
        stderr: expect.stringContaining('TestUnlucky3C'),
      });
  });

  test('a folder without tests, and a tester that starts processes, are errors', async () => {
    const solution = await writeSolution(await folder());
    expect(await goTest(solution, '3A')).toMatchObject({
      exitCode: 64,
      stderr: expect.stringContaining('_test.go'),
    });
    await writeFile(join(solution, 'raft_test.go'), 'package raft\n');
    await mkdir(join(solution, '../tester1'));
    await writeFile(join(solution, '../tester1/daemon.go'), 'package tester\n\nimport "os/exec"\n');
    expect(await goTest(solution, '3A')).toMatchObject({
      exitCode: 64,
      stderr: expect.stringContaining('daemon.go'),
    });
  });

  test.each(['SIGINT', 'SIGKILL'] as const)('%s leaves no test running, and no files', async (signal) => {
    let lab: number | undefined;
    const ending = raftLab(
      ['sim', '--course', raft, '--go-test', 'Spins', '--workers', '1'],
      undefined,
      (pid) => (lab = pid),
    );
    const { pid, parent, program } = await eventually(async () => {
      for (const child of livingProcesses().filter((other) => other.parent === lab)) {
        const [path = '', ...args] = (await readFile(`/proc/${child.pid}/cmdline`, 'utf8')).split('\0');
        if (args.includes('-test.run=^TestSpins9Z$')) return { ...child, program: path };
      }
      throw new Error('the test has not started');
    });
    process.kill(parent, signal);
    expect((await ending).exitCode).toBe(signal === 'SIGINT' ? 3 : null);
    await eventually(() => {
      expect(livingProcesses().map((other) => other.pid)).not.toContain(pid);
      expect(existsSync(dirname(program))).toBe(false);
    });
  });
});
