/** Valid Go is simulated, or else the reason names the simulator. Only the code's own failures are blamed on it. */
import { cp, mkdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { beforeAll, expect, test } from '@jest/globals';
import { writeSolution } from '../../../../examples/mit/write-solution.ts';
import { folder, latest, raftLab } from '../../../cli/testdata/command-line.ts';
import { searchPlan } from '../../../formats/plan/generate/plan-shape.ts';
import { startsNatively } from '../../raftgo/starts-natively.ts';
import { describeWith } from '../../../support/testing/test-with.ts';
import { coursePlanLimits } from '../simulator/go-simulator.ts';
import { buildForSimulator } from './build-for-simulator.ts';
import { simulateProgram } from '../program/simulate-program.ts';

// The first build compiles Go's standard library.

async function simulate(course: string, env: Record<string, string> = {}) {
  const built = await buildForSimulator({ course, env });
  if (!('program' in built)) throw new Error(`${built.reason}\n${built.output}`);
  return () =>
    simulateProgram(built.program, { plan: searchPlan(coursePlanLimits, 1, { durationMs: 2_000 }) });
}

describeWith('go')('with Go', () => {
  let course: string;
  beforeAll(async () => {
    course = await writeSolution(await folder());
    await cp(join(import.meta.dirname, 'testdata/needs.go'), join(course, 'needs.go'));
    const file = join(course, 'raft.go');
    await writeFile(file, (await readFile(file, 'utf8')).replace('go rf.ticker()', 'go setUp(me); $&'));
  });

  test('the simulator has the devices, files, account and package sync of a real machine', async () => {
    const env = { NEEDS: 'machine' };
    expect(await startsNatively(course, { env })).toBe(true);
    const run = await simulate(course, env);
    const { judgement, prints } = await run();
    expect(judgement.verdict).toBe('pass');
    expect(prints.flatMap(({ node, text }) => (node === 'n1' ? text : [])).slice(0, 5)).toEqual([
      'written to /dev/stdout',
      'written to /dev/stderr',
      expect.stringMatching(/^random \w{16}$/),
      'first line',
      'second line',
    ]);
    expect((await run()).prints).toEqual(prints);
  });

  test('code that starts only as a process is found in its folder, and passes in real time', async () => {
    const { exitCode, stderr } = await raftLab(
      ['verify', '--only', 'one-vote', '--env', 'NEEDS=pipe'],
      course,
    );
    expect({ exitCode, stderr }).toEqual({ exitCode: 0, stderr: expect.stringMatching(/simulator[^]*pipe/) });
  });

  test('code is not blamed if only one of its nodes needs a process', async () => {
    const env = { NEEDS: 'pipe on one node' };
    expect(await buildForSimulator({ course, env })).toMatchObject({ cause: 'does-not-start' });
  });

  test('code that starts nowhere fails, and so do its replays, which get the same variables', async () => {
    const home = await folder();
    const flags = ['--env', 'NEEDS=impossible', '--seed', '1', '--no-shrink'];
    const failure = { exitCode: 1, stdout: expect.stringContaining('no machine has it') };
    expect(await raftLab(['verify', '--stage', 'search', '--course', course, ...flags], home)).toMatchObject(
      failure,
    );
    const { replay } = JSON.parse(await latest(home, 'results.json')) as { replay: string };
    expect(await raftLab(replay.split(' ').slice(1), home)).toMatchObject(failure);
    expect(await raftLab(['replay', 'store/latest'], home)).toMatchObject(failure);
  });

  test('code that passes its lock to another package is simulated, in the same way as without that', async () => {
    const sharing = await writeSolution(await folder());
    await mkdir(join(sharing, '../locks'));
    await writeFile(
      join(sharing, '../locks/locks.go'),
      'package locks\nimport "sync"\nfunc Watch(*sync.Mutex) {}\n',
    );
    const plain = await (await simulate(sharing))();
    const file = join(sharing, 'raft.go');
    const text = (await readFile(file, 'utf8')).replace(/^package raft$/m, '$&; import "6.5840/locks"');
    await writeFile(file, text.replace('go rf.ticker()', 'locks.Watch(&rf.mu); $&'));
    const { judgement, digest } = await (await simulate(sharing))();
    expect({ verdict: judgement.verdict, digest }).toEqual({ verdict: 'pass', digest: plain.digest });
  });

  test('an import that needs a terminal is named, unless it has a version without one, as logrus does', async () => {
    const logging = await writeSolution(await folder());
    const write = async (path: string, text: string) => {
      await mkdir(join(logging, '..', path, '..'), { recursive: true });
      await writeFile(join(logging, '..', path), text);
    };
    await writeFile(join(logging, 'util.go'), 'package raft\n\nimport _ "6.5840/logs"\n');
    await write('logs/logs.go', 'package logs\nimport _ "6.5840/terminal"\n');
    await write('terminal/terminal.go', 'package terminal\nvar Is = detected\n');
    await write('terminal/native.go', '//go:build unix\n\npackage terminal\nconst detected = true\n');
    expect(await buildForSimulator({ course: logging })).toMatchObject({
      cause: 'not-portable',
      reason: expect.stringMatching(/util\.go:3 .*6\.5840\/logs/),
    });
    await write('terminal/none.go', '//go:build appengine\n\npackage terminal\nconst detected = false\n');
    expect(await buildForSimulator({ course: logging })).toHaveProperty('program');
  });

  test("a clash with the simulator's insertions is not blamed on WebAssembly", async () => {
    const clashing = await writeSolution(await folder());
    await writeFile(join(clashing, 'util.go'), 'package raft\nvar raftLabSchedule int\n');
    expect(await buildForSimulator({ course: clashing })).toMatchObject({ cause: 'not-instrumented' });
  });
});
