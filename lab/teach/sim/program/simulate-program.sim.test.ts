/** Builds the sample solution as WebAssembly with the installed Go, and runs it in virtual time. */
import { execFile } from 'node:child_process';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { writeSolution } from '../../../../examples/mit/write-solution.ts';
import { searchPlan } from '../../../formats/plan/generate/plan-shape.ts';
import { buildCourseWasm } from '../../raftgo/build-wasm.ts';
import { runtimeOverlay } from '../../raftgo/runtime-edits.ts';
import { courseProgram, writeBridgeInto } from '../../raftgo/write-bridge.ts';
import { judgeStored } from '../../../results/run-store/stored-run.ts';
import { writeSimulatedRun } from '../../../sim/stages/write-simulated-run.ts';
import { describeWith } from '../../../support/testing/test-with.ts';
import { coursePlanLimits } from '../simulator/go-simulator.ts';
import { realConditions } from '../../../sim/world/conditions.ts';
import { loadGoProgram, type GoProgram } from '../go/go-program.ts';
import type { SourceLine } from '../../../formats/recording/program-run.ts';
import { simulateProgram, type ProgramRunOptions } from './simulate-program.ts';
import { addPrints } from '../go/testdata/with-prints.ts';

/** A lost request would make a storm pause. The rate is not zero, so that no time limits are checked. */
const conditions = { ...realConditions, network: { ...realConditions.network, lost: 1e-9 } };
const seeds = [1, 2];

describeWith('go')('course code in virtual time', () => {
  let home: string;
  let folder: string;
  let program: GoProgram;

  /** Writes the sample solution, with the goroutine of `../go/testdata/misbehave.go`. */
  async function writeSample(name: string): Promise<string> {
    const raft = await writeSolution(join(home, name));
    const added = await readFile(join(import.meta.dirname, '../go/testdata/misbehave.go'), 'utf8');
    await writeFile(
      join(raft, 'misbehave.go'),
      `${added}\nconst hostFile = ${JSON.stringify(join(home, 'host-file'))}\n`,
    );
    const text = await readFile(join(raft, 'raft.go'), 'utf8');
    await writeFile(join(raft, 'raft.go'), text.replace('go rf.ticker()', '$&; go rf.misbehave()'));
    return raft;
  }

  beforeAll(async () => {
    home = await mkdtemp(join(tmpdir(), 'raft-lab-simulate-course-'));
    await writeFile(join(home, 'host-file'), '');
    folder = await writeSample('sample');
    program = loadGoProgram(await buildCourseWasm(folder));
  });
  afterAll(() => rm(home, { recursive: true, force: true }));

  const runSeed = (seed: number, options: Partial<ProgramRunOptions> = {}, built = program) =>
    simulateProgram(built, { plan: searchPlan(coursePlanLimits, seed, { durationMs: 4_000 }), ...options });

  function misbehave(snapshotEntries: number, recordsStacks = false) {
    const plan = {
      ...searchPlan(coursePlanLimits, 1, { durationMs: 2_000 }),
      scenarios: undefined,
      snapshotEntries,
    };
    return simulateProgram(program, { plan, conditions, stalls: 'none', recordsStacks });
  }

  async function lineWith(file: string, text: string): Promise<SourceLine> {
    const lines = (await readFile(join(folder, file), 'utf8')).split('\n');
    return { file, line: 1 + lines.findIndex((line) => line.includes(text)) };
  }

  test('a seed gives one run, whether or not stacks are recorded', async () => {
    const digests = new Set<string>();
    for (const seed of seeds) {
      const { judgement, digest, stalls } = await runSeed(seed);
      expect(judgement.verdict).toBe('pass');
      expect((await runSeed(seed, { recordsStacks: true })).digest).toBe(digest);
      expect((await runSeed(seed, { stalls: stalls.map(({ id }) => id) })).digest).toBe(digest);
      digests.add(digest);
    }
    expect(digests.size).toBe(seeds.length);
  });

  test('leaving out the later stalls keeps the earlier ones', async () => {
    const all = await runSeed(1);
    const kept = all.stalls.slice(0, 20);
    const some = await runSeed(1, { stalls: kept.map(({ id }) => id) });
    expect(some.stalls).toEqual(kept);
    expect(some.digest).not.toBe(all.digest);
  });

  test('added prints do not change a run, and neither does building with the shell command', async () => {
    await addPrints(await writeSample('printing'));
    const copy = join(home, 'printing');
    const command = await writeBridgeInto(copy, 'src/raft1', { target: 'wasm' });
    await promisify(execFile)('sh', ['-c', command], { cwd: copy });
    const printing = loadGoProgram(await readFile(join(copy, courseProgram)));
    expect([program.isPrintSafe, printing.isPrintSafe]).toEqual([true, true]);
    for (const seed of seeds) {
      const { digest, prints } = await runSeed(seed, {}, printing);
      expect(prints.length).toBeGreaterThan(100);
      expect(digest).toBe((await runSeed(seed)).digest);
    }
  });

  test('requests, deliveries, stalls and blocks have the lines of the source', async () => {
    const { sent, applied, stalls, blockCounts } = await runSeed(1, { recordsStacks: true });
    const append = sent.find(({ method }) => method === 'AppendEntries');
    expect(append?.stack.frames[0]).toEqual(await lineWith('replication.go', '"Raft.AppendEntries"'));
    expect(applied[0]?.stack?.frames).toEqual([await lineWith('raft.go', 'applyCh <- message')]);
    const atLocks = stalls.filter(({ kind }) => kind === 'lock');
    expect(atLocks.length).toBeGreaterThan(0);
    expect(atLocks.map(({ stack }) => stack?.frames[0])).toEqual(atLocks.map(({ at }) => at));
    const countAt = ({ file, line }: SourceLine) =>
      blockCounts[
        program.blocks.findIndex(
          (block) => block.file === file && block.line <= line && line <= block.endLine,
        )
      ];
    expect(countAt(await lineWith('raft.go', 'applyCh <- message'))).toBeGreaterThanOrEqual(applied.length);
    expect(countAt(await lineWith('misbehave.go', '// panics'))).toBe(0);
  });

  test('a busy loop that holds no lock does no harm', async () => {
    expect((await misbehave(1001)).judgement.verdict).toBe('pass');
  });

  test('a busy loop that holds the lock fails the run, and is named as its holder', async () => {
    const { judgement, deadlocks } = await misbehave(1002, true);
    expect(judgement.verdict).toBe('fail');
    const lockedAt = await lineWith('misbehave.go', '// locks before spinning');
    const frames = [await lineWith('misbehave.go', '// spins with the lock')];
    expect(deadlocks).toMatchObject([{ node: 'n1', lockedAt, holder: { frames } }]);
    expect(deadlocks[0]?.waiters.length).toBeGreaterThan(0);
  });

  test('a lock whose holder has returned is named', async () => {
    const lockedAt = await lineWith('misbehave.go', '// never unlocks');
    expect((await misbehave(1008, true)).deadlocks).toMatchObject([
      { node: 'n1', lockedAt, holder: 'exited' },
    ]);
  });

  test.each([
    ['a loop that cannot be made to sleep', 1003, 'step-work'],
    ['a storm of requests', 1004, 'messages'],
    ['growing memory', 1005, 'memory'],
    ['an endless recursion', 1006, 'memory'],
  ])('%s makes the run inconclusive, also once it is stored', async (_, behaviour, kind) => {
    const run = await misbehave(behaviour);
    expect(run.limit).toMatchObject({ kind });
    expect(run.judgement.verdict).toBe('undecided');
    const directory = join(home, `run-${behaviour}`);
    await writeSimulatedRun(directory, run);
    const { properties, skipped } = await judgeStored({ plan: run.plan, history: run.history }, directory);
    expect({ properties, skipped }).toEqual({
      properties: run.judgement.properties,
      skipped: run.judgement.skipped,
    });
  });

  test('a panic fails the run, with its line', async () => {
    const { judgement, crashes, prints } = await misbehave(1007);
    expect(prints.filter(({ text }) => /^(?:panic|fatal error):/.test(text))).toHaveLength(1);
    expect(judgement.exitCode).toBe(1);
    expect(crashes).toMatchObject([
      { node: 'n1', stack: { frames: [await lineWith('misbehave.go', '// panics')] } },
    ]);
  });

  test("a node sees neither the machine's files nor its environment, and its log file counts as printed", async () => {
    expect((await misbehave(1009)).prints).toMatchObject([{ node: 'n1', text: 'true true' }]);
  });

  test('an edit that does not fit the runtime leaves the runtime as it is', async () => {
    expect(
      await runtimeOverlay({ cwd: home }, [{ file: 'proc.go', from: 'noSuchFunction', to: '' }]),
    ).toBeUndefined();
  });

  test.each([
    ['compiles only natively', 'syscall.Mlockall', 'environment'],
    ['compiles nowhere', 'syscall.NoSuchCall', 'usage'],
  ])('code that %s uses %s, and is an error of kind %s', async (_, call, code) => {
    const raft = await writeSolution(join(home, code));
    await writeFile(join(raft, 'util.go'), `package raft\nimport "syscall"\nvar _ = ${call}\n`);
    await expect(buildCourseWasm(raft)).rejects.toMatchObject({
      code,
      message: expect.stringContaining(call),
    });
  });

  test('an older Go is an error of the environment', async () => {
    const { PATH } = process.env;
    const script = `#!/bin/sh\n[ "$1" = version ] && echo go version go1.23.4 && exit\nPATH='${PATH}' exec go "$@"\n`;
    await writeFile(join(home, 'go'), script, { mode: 0o755 });
    process.env.PATH = `${home}:${PATH}`;
    try {
      await expect(buildCourseWasm(folder)).rejects.toMatchObject({ code: 'environment' });
    } finally {
      process.env.PATH = PATH;
    }
  });
});
