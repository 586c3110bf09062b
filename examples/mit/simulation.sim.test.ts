/** Simulates the sample solution with quirks of snapshots and persistence, and the bugs that resemble them. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from '@jest/globals';
import type { Judgement } from '../../lab/check/verdict.ts';
import { allCases } from '../../lab/conformance/cases/all-cases.ts';
import { searchPlan } from '../../lab/formats/plan/generate/plan-shape.ts';
import { labelOf } from '../../lab/stages/checks/reported-check.ts';
import { judgeItem } from '../../lab/teach/grade/work/judge-item.ts';
import { buildCourseWasm } from '../../lab/teach/raftgo/build-wasm.ts';
import { loadGoProgram, type GoProgram } from '../../lab/teach/sim/go/go-program.ts';
import { simulateProgram } from '../../lab/teach/sim/program/simulate-program.ts';
import { coursePlanLimits } from '../../lab/teach/sim/simulator/go-simulator.ts';
import { programCases } from '../../lab/teach/sim/simulator/program-cases.ts';
import { describeWithGo, seedsMax } from '../__tests__/testing/rare-bugs.ts';
import { writeSolution } from './write-solution.ts';

const directory = mkdtempSync(join(tmpdir(), 'raft-lab-sim-course-'));
afterAll(() => rmSync(directory, { recursive: true, force: true }));

const load = async (course: string) => loadGoProgram(await buildCourseWasm(course));

async function outcomeOf(program: GoProgram, name: string): Promise<string | undefined> {
  const cases = allCases.filter((testCase) => testCase.name === name);
  const { signal } = new AbortController();
  const [result] = await Promise.all(cases.map(programCases(program, signal)));
  return result && labelOf(result);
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
