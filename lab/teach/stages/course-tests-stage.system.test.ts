/** Tests the stage `course-tests` on the sample solution, with the testers in lab/teach/raftgo/go-test/testdata. */
import { existsSync } from 'node:fs';
import { cp, readdir, readFile, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { beforeAll, expect, test } from '@jest/globals';
import { writeSolution } from '../../../examples/mit/write-solution.ts';
import { livingProcesses } from '../../os/proc.ts';
import { exitCodeOf } from '../../stages/result.ts';
import { eventually } from '../../support/testing/eventually.ts';
import { buildTests } from '../raftgo/go-test/build-tests.ts';
import { runTest } from '../raftgo/go-test/run-test.ts';
import { testLimits } from '../raftgo/go-test/test-limits.ts';
import { readTestSuite } from '../raftgo/go-test/test-suite.ts';
import { writeSolutionWithTester } from '../raftgo/go-test/testdata/with-tester.ts';
import { courseTestsStage } from './course-tests-stage.ts';
import { describeWith } from '../../support/testing/test-with.ts';
import { folder, raftLab } from '../../cli/testdata/command-line.ts';
import { findingsIn } from '../../stages/findings.ts';
import { sampled } from '../../support/testing/sampled.ts';

const course = join(import.meta.dirname, '../raftgo');

const goTest = (raft: string, pattern: string, ...more: string[]) =>
  raftLab(['verify', '--course', raft, '--stage', 'course-tests', '--only', pattern, ...more]);
const argumentsOf = (command = '') =>
  command
    .replaceAll("'", '')
    .replace(/^(?:npx )?raft-lab /, '')
    .split(' ');
const context = { signal: new AbortController().signal };

describeWith('go')('with Go', () => {
  let raft: string;
  beforeAll(async () => {
    raft = await writeSolutionWithTester(await folder());
  });

  test('finds the failing seeds, replays one, and leaves the folder unchanged', async () => {
    const files = () => readdir(dirname(raft), { recursive: true });
    const before = await files();
    const search = await courseTestsStage({ course: raft }, context, {
      pattern: '3[ABC]',
      seeds: 20,
      timeMs: Infinity,
    });
    const { runs, problems } = search.evidence;
    expect(exitCodeOf(search)).toBe(2);
    expect(problems).toMatchObject([{ test: 'TestUnlucky3C', outcome: 'failed' }]);
    const [{ seeds, reason, replay } = { seeds: [], reason: '', replay: '' }] = problems;
    expect(runs).toEqual({ passed: 60 - seeds.length, failed: seeds.length, inconclusive: 0, skipped: 0 });
    expect(seeds.length).toBeLessThan(20);
    expect(reason).toMatch(/^tester_test\.go:\d+:/);
    const again = await raftLab(argumentsOf(replay));
    expect(again.exitCode).toBe(2);
    expect(again.stdout).toContain(`    ${reason}`);
    expect(await files()).toEqual(before);
  });

  test('a seed gives the same output after prints were added, and another seed does not', async () => {
    const noisy = await writeSolutionWithTester(await folder());
    for (const name of ['election.go', 'replication.go']) {
      const text = await readFile(join(noisy, name), 'utf8');
      const print = 'log.Printf("ADDED %v %0999d", map[int]int{1: rf.me, 2: rf.currentTerm}, 0)';
      const printing = text.replaceAll('rf.mu.Lock()\n', `rf.mu.Lock()\n${print}\n`);
      await writeFile(join(noisy, name), printing.replace(/^package raft$/m, '$&\nimport "log"'));
    }
    const linesOf = async (solution: string, seed: string) => {
      const { exitCode, stdout } = await goTest(solution, '3B', '--seed', seed);
      expect(exitCode).toBe(0);
      // The verdict names the folder, the duration and the report.
      const ofTests = stdout.slice(stdout.indexOf('\n'), stdout.lastIndexOf('--- PASS'));
      return Object.groupBy(ofTests.split('\n'), (line) => (line.includes('ADDED') ? 'added' : 'others'));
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
    const ended = await goTest(raft, '4B', '--seed', '1', '--env', 'GREETING=hello');
    expect(ended).toMatchObject({ exitCode: 0, stdout: expect.stringContaining('hello true\n') });
  });

  test('a stall does not outlast Kill', async () => {
    await using program = await buildTests(await readTestSuite(raft), 'virtual');
    expect(await runTest(program, 'TestKill4A', 1)).toMatchObject({ outcome: 'passed' });
  });

  test('a test that misbehaves ends, and never passes', async () => {
    await using program = await buildTests(await readTestSuite(raft), 'virtual');
    const limits = { ...testLimits, tickCpuSeconds: 1 };
    const run = (name: string) => runTest(program, `Test${name}9Z`, 1, { limits });
    const ended = (outcome: string, reason: RegExp) =>
      expect.objectContaining({ outcome, reason: expect.stringMatching(reason) });
    expect(await run('Panics')).toEqual(ended('failed', /^panic:.*\braft\.go:\d+$/));
    expect(await run('Fatal')).toEqual(ended('failed', /^apply/));
    expect(await run('Deadlocks')).toEqual(ended('failed', /deadlock/));
    expect(await run('Spins')).toEqual(ended('inconclusive', /CPU.*tester_test\.go:\d+/));
    expect(await run('Grows')).toEqual(ended('inconclusive', /memory/));
    expect(await run('Skips')).toEqual({ outcome: 'skipped' });
    expect(await run('Pretends')).not.toMatchObject({ outcome: 'passed' });
  });

  test('code that busy-waits passes, and code that hangs or exceeds a limit of work fails at its line', async () => {
    const working = await writeSolutionWithTester(await folder());
    await cp(join(course, 'go-test/testdata/work'), working, { recursive: true });
    await using program = await buildTests(await readTestSuite(working), 'virtual');
    const work = { ...testLimits.work, burst: 1e6, rpcs: 1e3, goroutines: 1e3, encoded: 1e5, printed: 1e4 };
    const run = (name: string) =>
      runTest(program, `Test${name}`, 1, { stalls: false, limits: { ...testLimits, work } });
    for (const name of ['BusyWaits', 'Computes', 'EncodesInts'])
      expect([name, await run(name)]).toMatchObject([name, { outcome: 'passed' }]);
    const lines = (await readFile(join(working, 'work.go'), 'utf8')).split('\n');
    for (const name of ['LocksTwice', 'Loops', 'Counts', 'Floods', 'Leaks', 'Encodes', 'Prints']) {
      const line = lines.findIndex((text) => text.endsWith(`// ${name}`)) + 1;
      expect(await run(name)).toMatchObject({
        outcome: 'failed',
        kind: ['LocksTwice', 'Loops'].includes(name) ? 'hang' : 'speed',
        reason: expect.stringContaining(`work.go:${line}`),
      });
    }
  });

  test('tests that are all skipped are inconclusive, and a pattern without tests is an error', async () => {
    expect(await goTest(raft, 'Skips', '--seed', '2')).toMatchObject({ exitCode: 3 });
    for (const pattern of ['3D', '('])
      expect(await goTest(raft, pattern)).toMatchObject({
        exitCode: 64,
        stderr: expect.stringContaining('TestUnlucky3C'),
      });
  });

  test('a folder without tests is an error for --only, and otherwise skips the stage', async () => {
    const solution = await writeSolution(await folder());
    const reason = expect.stringContaining('_test.go');
    expect(await goTest(solution, '3A')).toMatchObject({ exitCode: 64, stderr: reason });
    expect((await courseTestsStage({ course: solution }, context)).checks).toMatchObject([
      { outcome: 'skipped', reason },
    ]);
  });

  test('a failure does not count if only stalls cause it', async () => {
    const { checks } = await courseTestsStage({ course: raft }, context, {
      pattern: '5A|Panics',
      seeds: 1,
    });
    expect(checks).toMatchObject([
      { name: 'TestImpatient5A', outcome: 'skipped', reason: expect.stringContaining('stalls') },
      { name: 'TestSlow5A', outcome: 'failed', concern: 'liveness' },
      { name: 'TestPanics9Z', outcome: 'failed', concern: 'safety' },
    ]);
    expect(findingsIn({ checks })).toMatchObject([
      { name: 'TestSlow5A', severity: 'progress' },
      { symptom: 'crash', location: { file: 'raft.go', function: 'GetState' } },
    ]);
  });

  test('verify passes a correct service, finds a race in its duplicate detection, and replays that exactly', async () => {
    const source = dirname(await writeSolutionWithTester(await folder()));
    const verify = async () =>
      JSON.parse((await raftLab(['verify', 'kvraft', '--json'], source)).stdout) as {
        failure: { links: string[][] };
      };
    expect(await verify()).toMatchObject({
      exitCode: 0,
      stages: [{ name: 'course-tests', outcome: 'passed' }],
    });
    // The request is now recorded by a goroutine, which is late only if the service's own code stalls.
    const server = join(source, 'kvraft/server.go');
    const planted = 'go func() {\nkv.mu.Lock()\n$&\nkv.mu.Unlock()\n}()';
    await writeFile(
      server,
      (await readFile(server, 'utf8')).replace('kv.applied[request.ID] = true', planted),
    );
    const found = await verify();
    expect(found).toMatchObject({
      exitCode: 1,
      stages: [{ outcome: 'failed', failed: 'TestAppendsOnce4B' }],
    });
    expect(found.failure).toMatchObject({
      output: [expect.any(String), expect.stringMatching(/(<\d>).*\1/)],
    });
    const replay = argumentsOf(found.failure.links.find(([label]) => label === 'replay')?.[1]);
    const first = await raftLab(replay, source);
    expect(first).toMatchObject({
      exitCode: 1,
      stdout: expect.stringMatching(/\d{19} appended[^]*duplicate element/),
    });
    const withoutDuration = (text: string): string => text.replaceAll(/ +\d+ s {2}/g, ' ');
    expect(withoutDuration((await raftLab(replay, source)).stdout)).toBe(withoutDuration(first.stdout));
    const file = join(source, replay[1] ?? '');
    const saved = JSON.parse(await readFile(file, 'utf8')) as { tests: string };
    await writeFile(file, JSON.stringify({ ...saved, tests: `${saved.tests} --no-stalls` }));
    expect(await raftLab(replay, source)).toMatchObject({ exitCode: 0 });
  });

  test('a tester that starts processes runs in real time, also in isolation, and leaves nothing behind', async () => {
    const top = await folder();
    const solution = await writeSolution(top);
    for (const name of ['labrpc', 'labgob', 'raftapi', 'tester1'])
      await cp(
        join(course, name === 'labrpc' ? 'go-test/testdata/one-process' : 'bridge', name),
        join(solution, '..', name),
        { recursive: true },
      );
    await cp(join(course, 'go-test/testdata/processes'), dirname(solution), { recursive: true });
    const before = await readdir(top, { recursive: true });
    for (const options of [{}, { isolation: { top, cluster: 'process', image: undefined } }] as const) {
      const { evidence } = await courseTestsStage({ course: solution }, context, options);
      expect(evidence).toMatchObject({ outcome: 'failed', clock: 'real', runs: { passed: 1, failed: 1 } });
      const [, pid, user] = /server (\d+) of user (\d+)/.exec(evidence.problems[0]?.reason ?? '') ?? [];
      expect(Number(user) > 0).toBe('isolation' in options || process.getuid?.() !== 0);
      await eventually(() => expect(livingProcesses().map((other) => other.pid)).not.toContain(Number(pid)));
    }
    expect(await readdir(top, { recursive: true })).toEqual(before);
  });

  test.each(sampled(['SIGINT', 'SIGKILL'] as const))(
    '%s leaves no test running, and no files',
    async (signal) => {
      let lab: number | undefined;
      const ending = raftLab(
        ['verify', '--course', raft, '--stage', 'course-tests', '--only', 'Spins', '--seed', '1'],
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
    },
  );
});
