/** Tests `raft-lab sim --course` on the sample solution, with and without a rare bug. The soak test has the others. */
import { spawn } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { afterAll, expect, test } from '@jest/globals';
import type { Judgement } from '../../lab/check/verdict.ts';
import { allCases } from '../../lab/conformance/cases/all-cases.ts';
import { searchPlan } from '../../lab/formats/plan/generate/plan-shape.ts';
import { judgeItem } from '../../lab/teach/grade/work/judge-item.ts';
import { buildCourseWasm } from '../../lab/teach/raftgo/build-wasm.ts';
import type { Results } from '../../lab/results/report/results.ts';
import { loadGoProgram, type GoProgram } from '../../lab/teach/sim/go/go-program.ts';
import { simulateProgram } from '../../lab/teach/sim/program/simulate-program.ts';
import { coursePlanLimits } from '../../lab/teach/sim/simulator/go-simulator.ts';
import { testProgram } from '../../lab/teach/sim/simulator/program-cases.ts';
import { describeWithGo, search, seedsMax } from '../__tests__/testing/rare-bugs.ts';
import { leadsToLine } from './bugs.ts';
import { writeSolution } from './write-solution.ts';

const root = resolve(import.meta.dirname, '../..');
const directory = mkdtempSync(join(tmpdir(), 'raft-lab-sim-course-'));
afterAll(() => rmSync(directory, { recursive: true, force: true }));

/** @param interruptAt sends SIGINT once standard error matches it */
function raftLab(args: readonly string[], interruptAt?: RegExp) {
  return new Promise<{ code: number | null; stdout: string; stderr: string }>((done) => {
    const lab = spawn(join(root, 'raft-lab'), args, { cwd: directory });
    const output = { stdout: '', stderr: '' };
    for (const stream of ['stdout', 'stderr'] as const)
      lab[stream].on('data', (text) => {
        output[stream] += String(text);
        if (!lab.killed && interruptAt?.test(output.stderr) === true) lab.kill('SIGINT');
      });
    lab.on('close', (code) => done({ code, ...output }));
  });
}

const latest = () =>
  JSON.parse(readFileSync(join(directory, 'store/latest/results.json'), 'utf8')) as Results;

const race = 'goroutine-uses-current-term';

describeWithGo('a rare bug', () => {
  test(`${race} leads to its stall, and its stored run can be checked and replayed with prints`, async () => {
    const { course, seed = 0 } = await search(directory, race);
    // A given plan keeps its faults, so only the stalls are shrunk.
    const plan = join(directory, 'race.json');
    writeFileSync(plan, JSON.stringify(searchPlan(coursePlanLimits, seed)));
    const args = ['sim', '--course', course, '--plan', plan];
    const { code, stdout, stderr } = await raftLab(args);
    expect({ code, isOneScreen: stdout.split('\n').length <= 41 }).toEqual({ code: 1, isOneScreen: true });
    const found = latest();
    expect(leadsToLine(found.source, race)).toBe(true);
    expect(found.source?.steps.map(({ kind }) => kind)).toContain('stall');

    expect(await raftLab(['check', 'store/latest'])).toMatchObject({ code: 1 });
    expect(latest()).toMatchObject({ source: found.source, cause: found.cause, replay: found.replay });

    const file = join(course, 'replication.go');
    const printing = '\tprintln("marker", rf.currentTerm)\n\tterm = rf.currentTerm\n';
    writeFileSync(file, readFileSync(file, 'utf8').replace('\tterm = rf.currentTerm\n', printing));
    const again = await raftLab(['replay', 'store/latest', '--no-shrink']);
    const [digest] = /digest\s\w+/.exec(stderr) ?? [];
    expect(again).toMatchObject({ code: 1, stderr: expect.stringContaining(String(digest)) });
    expect(
      latest()
        .source?.steps.flatMap(({ printed }) => printed)
        .join(),
    ).toContain('marker');
  });
});

const load = async (course: string) => loadGoProgram(await buildCourseWasm(course));

async function outcomeOf(program: GoProgram, name: string): Promise<string | undefined> {
  const cases = allCases.filter((testCase) => testCase.name === name);
  const { signal } = new AbortController();
  for await (const result of testProgram(program, cases, signal)) return result.outcome;
  return undefined;
}

describeWithGo('snapshots are sent and installed', () => {
  const quirks = ['snapshots-from-zero', 'appends-from-zero', 'no-term-at-snapshot'] as const;
  test.each(quirks)('by a solution with %s', async (quirk) => {
    const program = await load(await writeSolution(join(directory, quirk), { quirk }));
    for (const name of ['lagging-follower-brought-back', 'log-goes-on-after-snapshot'])
      expect([name, await outcomeOf(program, name)]).toEqual([name, 'passed']);
  });
});

describeWithGo('a gap in applyCh after a restart', () => {
  const quirk = 'persists-last-applied';

  test('is a limit of the lab if the tests of its year allow it', async () => {
    const program = await load(await writeSolution(join(directory, 'resumes'), { year: 2021, quirk }));
    expect(await outcomeOf(program, 'state-survives-restart')).toBe('skipped');
    expect(await outcomeOf(program, 'vote-survives-restart')).toBe('passed');

    const plan = {
      ...searchPlan(coursePlanLimits, 1, { durationMs: 6_000, rate: 10 }),
      scenarios: undefined,
      snapshotEntries: 1_000,
    };
    const schedule = [
      { id: 'all', afterMs: 3_000, fault: { kind: 'kill', target: 'all' }, forMs: 400 },
    ] as const;
    const { judgement } = await simulateProgram(program, { plan: { ...plan, schedule: [...schedule] } });
    expect(judgement.verdict).toBe('undecided');
    expect(judgeItem(judgement, { run: '', replay: '' }).verdict).toBe('skipped');
  });

  test('fails if the tests of its year forbid it', async () => {
    const program = await load(await writeSolution(join(directory, 'resumes-2025'), { quirk }));
    expect(await outcomeOf(program, 'state-survives-restart')).toBe('failed');
  });

  test('fails in any year if the snapshot was lost', async () => {
    const course = await writeSolution(join(directory, 'loses-snapshot'), { year: 2021 });
    const file = join(course, 'raft.go');
    writeFileSync(
      file,
      readFileSync(file, 'utf8').replace('state.Bytes(), rf.snapshot', 'state.Bytes(), nil'),
    );
    expect(await outcomeOf(await load(course), 'own-snapshot-and-log-make-state')).toBe('failed');
  });
});

describeWithGo('a term that is lost in a restart', () => {
  const kill = { kind: 'kill', target: 'all' } as const;
  // Each crash after the first comes when the restarted nodes begin an election.
  const schedule = [2_000, 700, 800, 900, 700, 800, 900].map((afterMs, nth) => ({
    id: `kill-${nth}`,
    afterMs,
    fault: kill,
    forMs: 100,
  }));

  /** Returns the judgement of the first seed in which a node reports a lower term than before. */
  async function judgeLoss(course: string, firstSeed = 1): Promise<Judgement | undefined> {
    const program = loadGoProgram(await buildCourseWasm(course));
    for (let seed = firstSeed; seed < firstSeed + seedsMax; seed += 1) {
      const plan = {
        ...searchPlan(coursePlanLimits, seed, { nodes: 3, durationMs: 8_000 }),
        snapshotEntries: 1_000,
        workload: { name: 'registers', rate: 5, concurrency: 6, keys: 2 } as const,
        scenarios: undefined,
        schedule,
      };
      const { judgement } = await simulateProgram(program, { plan, stalls: 'none' });
      const terms = [...judgement.facts.pollsByNode.values()].map((polls) =>
        polls.map(({ status }) => status.term),
      );
      if (terms.some((own) => own.some((term, nth) => term < (own[nth - 1] ?? 0)))) return judgement;
    }
    return undefined;
  }

  test('passes if no message was sent in it', async () => {
    const course = await writeSolution(join(directory, 'lazy'), { quirk: 'persists-before-sending' });
    // With the Go version of CI, no earlier seed loses a term.
    expect((await judgeLoss(course, 14))?.verdict).toBe('pass');
  });

  test('fails if the node has responded in it, even if the lab cannot read the messages', async () => {
    const course = await writeSolution(join(directory, 'forgets-term'), { quirk: 'unreadable' });
    const file = join(course, 'raft.go');
    writeFileSync(file, readFileSync(file, 'utf8').replace('Encode(rf.currentTerm)', 'Encode(0)'));
    const status = (await judgeLoss(course))?.properties.find(({ name }) => name === 'status-promises');
    expect(status?.evidence.map(({ rule }) => rule)).toContain('term-remembered');
  });
});

describeWithGo('the correct solution', () => {
  test('passes, and the blocks of Kill are unreached', async () => {
    const course = await writeSolution(join(directory, 'correct'));
    expect(
      await raftLab(['sim', '--course', course, '--seeds', '2', '--time', '5', '--workers', '1']),
    ).toMatchObject({ code: 0 });
    const lines = readFileSync(join(course, 'raft.go'), 'utf8').split('\n');
    const { runs, unreached = [] } = latest().search ?? {};
    const code = unreached.flatMap(({ file, from, to }) =>
      file === 'raft.go' ? lines.slice(from - 1, to) : [],
    );
    expect(runs).toBe(2);
    expect(code.join()).toContain('StoreInt32');
    expect(code.join()).not.toContain('rf.startElection');
  });

  test('starts an election if it sleeps until its deadline, and then tests whether that has passed', async () => {
    const course = await writeSolution(join(directory, 'sleeps'));
    const file = join(course, 'raft.go');
    const sleep =
      'rf.mu.Lock(); rf.resetElectionTimer(); at := rf.electionAt; rf.mu.Unlock(); time.Sleep(time.Until(at))';
    const [polling, text] = ['time.Sleep(10 * time.Millisecond)', readFileSync(file, 'utf8')];
    expect(text.split(polling)).toHaveLength(2);
    writeFileSync(file, text.replace(polling, sleep));
    const args = ['sim', '--course', course, '--rules', '--only', 'candidate-votes-for-itself-only'];
    expect(await raftLab(args)).toMatchObject({ code: 0 });
  });

  test('is inconclusive if the search is interrupted', async () => {
    const course = await writeSolution(join(directory, 'correct'));
    const args = ['sim', '--course', course, '--for', '10m', '--workers', '1'];
    expect(await raftLab(args, /Searching/)).toMatchObject({ code: 3, stdout: '' });
  });

  test('without persistence fails at a restart, and passes with the suggested faults', async () => {
    const course = await writeSolution(join(directory, 'volatile'));
    const file = join(course, 'raft.go');
    writeFileSync(file, readFileSync(file, 'utf8').replace('rf.persister.Save(', '// rf.persister.Save('));
    const args = ['sim', '--course', course, '--time', '8', '--workers', '1', '--no-shrink'];
    expect(await raftLab([...args, '--seeds', String(seedsMax)])).toMatchObject({ code: 1 });
    const [, faults = ''] = /--nemesis\s([\w,]+)/.exec(latest().notes.join()) ?? [];
    expect(await raftLab([...args, '--seed', '1', '--nemesis', faults])).toMatchObject({ code: 0 });
  });
});
