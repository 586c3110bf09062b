/**
 * Tests how skipped and inconclusive rubric items are retried, both within one invocation of the grader and
 * by the next invocation. The workers are mocked.
 */
import { mkdir, mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { allCases } from '../../conformance/cases/all-cases.ts';
import { announceSkips } from './announce-skips.ts';
import { gradeSubmission } from './grade-submission.ts';
import { gradeOf, itemsOf } from './score/grade.ts';
import {
  examined,
  fail,
  noDisks,
  pass,
  skipped,
  planItem,
  rubricOfItems,
  submission,
  undecided,
} from './testdata/small-class.ts';
import type { JobCheck, JobOutcome } from './work/job-outcome.ts';
import { circumstancesOf, Journal } from './work/journal.ts';
import type { Task } from './work/task.ts';
import type { WorkerPool } from './work/worker-pool.ts';

let out: string;
beforeEach(async () => (out = await mkdtemp(join(tmpdir(), 'raft-lab-retries-'))));
afterEach(() => rm(out, { recursive: true, force: true }));

const quiet = planItem('quiet', 2.5, [1]);
const cut = { id: 'cut', afterMs: 100, fault: { kind: 'power-cut', target: 'all' }, forMs: 100 } as const;
const dark = { ...quiet.plan, schedule: [cut] };
const about = { points: 1, says: 'Holds.', needs: [] };
const diskCase = 'vote-survives-restart';
const items = [
  { ...quiet, name: 'quiet' },
  { ...quiet, name: 'dark', plan: dark },
  { kind: 'rules', name: 'votes', ...about, cases: ['one-vote'] },
  { kind: 'rules', name: 'saved', ...about, cases: ['gap-refused', diskCase] },
] as const;
const part = { name: 'p', says: 'P.', needs: [], judgedBy: [] };
const rubric = rubricOfItems([{ ...part, items }]);
const ada = submission();

interface Machine {
  readonly hasDisks: boolean;
  /**
   * By default, everything that the machine can run passes. These fields set other outcomes: `plans` for
   * rubric items, `cases` for test cases, and `prepare` for the build.
   */
  readonly plans?: Readonly<Record<string, () => JobOutcome>>;
  readonly cases?: Readonly<Record<string, Partial<JobCheck>>>;
  readonly prepare?: JobOutcome;
}

const nameOf = (task: Task): string =>
  task.kind === 'plan'
    ? (/p-(\w+)-/.exec(task.run)?.[1] ?? '')
    : task.kind === 'rules'
      ? task.cases.join()
      : task.kind;

function outcomeOn({ hasDisks, plans, cases, prepare = pass }: Machine, task: Task): JobOutcome {
  if (task.kind === 'prepare') return prepare;
  if (task.kind === 'course-tests') return pass;
  if (task.kind === 'contract') return examined({}, ['rpc']);
  if (task.kind === 'plan')
    return plans?.[nameOf(task)]?.() ?? (nameOf(task) === 'dark' && !hasDisks ? skipped : pass);
  const checks = ('cases' in task ? task.cases : []).map((check): JobCheck => {
    const result =
      check === diskCase && !hasDisks ? ({ outcome: 'not-tried', skipped: noDisks } as const) : {};
    return { check, section: '', says: '', text: '', outcome: 'pass', ...result, ...cases?.[check] };
  });
  return { verdict: 'examined', checks, features: [] };
}

async function gradeOn(machine: Machine) {
  const done: string[] = [];
  const notices: string[] = [];
  const pool: Pick<WorkerPool, 'do' | 'whyNoDiskFaults'> = {
    async do(task, { copy }) {
      await mkdir(copy, { recursive: true });
      done.push(nameOf(task));
      return {
        response: { kind: 'outcome', outcome: outcomeOn(machine, task) },
        ms: 1,
        by: { worker: 'here', widening: 1 },
      };
    },
    whyNoDiskFaults: () => Promise.resolve(machine.hasDisks ? undefined : noDisks),
  };
  const gradedClass = { rubric, cluster: 'process', submissions: [ada] } as const;
  const logLine = (): void => undefined;
  const path = join(out, 'journal.jsonl');
  await using journal = await Journal.open({
    path,
    key: Buffer.alloc(32),
    logLine,
    circumstances: circumstancesOf(gradedClass),
  });
  const grade = () => gradeOf(rubric, ada, journal.progressOf(ada));
  const hasDiskFaults = await announceSkips(gradedClass, [grade()], pool, (line) => notices.push(line));
  const rest = { out, copies: join(out, 'work'), signal: new AbortController().signal, logLine };
  await gradeSubmission(
    { ...gradedClass, ...rest, journal, pool, hasDiskFaults, write: () => Promise.resolve() },
    ada,
    1,
  );
  const states = Object.fromEntries(itemsOf(grade()).map(({ name, status }) => [name, status.state]));
  return { done, states, notice: notices.join('\n'), grade: grade() };
}

const allEarned = { quiet: 'earned', dark: 'earned', votes: 'earned', saved: 'earned' };

test('without disk faults, the items that need them are announced, run once, and skipped', async () => {
  const { done, states, notice, grade } = await gradeOn({ hasDisks: false });
  expect(notice.match(/p\/\w+/g)).toEqual(['p/dark', 'p/saved']);
  expect(notice).toContain(noDisks.reason);
  expect(notice).toContain(noDisks.remedy);
  expect(done).toEqual(['prepare', 'contract', `gap-refused,one-vote,${diskCase}`, 'quiet', 'dark']);
  expect(states).toEqual({ ...allEarned, dark: 'skipped', saved: 'skipped' });
  expect(grade).toMatchObject({ earned: 3.5, maximum: 3.5, points: 7 });
  expect((await gradeOn({ hasDisks: false })).done).toEqual([]);
});

test.each([
  ['a starter', { steps: true }, 'virtual', 'process', ['p/torn']],
  ['a starter', { steps: true }, 'real', 'process', ['p/dark', 'p/saved', 'p/torn']],
  ['a starter', { steps: true, image: 'python' }, 'virtual', 'docker', ['p/dark', 'p/saved', 'p/torn']],
  ['a mutant', { mutant: 'votes-twice' }, 'virtual', 'process', ['p/dark', 'p/torn']],
  ['another node', {}, 'virtual', 'process', ['p/dark', 'p/saved', 'p/torn']],
] as const)(
  'only what needs a real disk is announced for %s %j in %s time',
  async (_, manifest, clock, cluster, names) => {
    const crashPoints = allCases.flatMap(({ name, crashPlan }) => (crashPlan === undefined ? [] : name));
    const torn = { kind: 'rules', name: 'torn', ...about, cases: crashPoints } as const;
    const longer = rubricOfItems([{ ...part, items: [...items, torn] }]);
    const node = submission(manifest);
    const notices: string[] = [];
    await announceSkips(
      { rubric: longer, cluster, clock, submissions: [node] },
      [gradeOf(longer, node, new Map())],
      { whyNoDiskFaults: () => Promise.resolve(noDisks) },
      (line) => notices.push(line),
    );
    expect(notices.join().match(/p\/\w+/g)).toEqual(names);
  },
);

test('a machine with disk faults later grades only the skipped items', async () => {
  await gradeOn({ hasDisks: false });
  const { done, states, notice } = await gradeOn({ hasDisks: true, plans: { dark: () => fail } });
  expect(done).toEqual([diskCase, 'dark']);
  expect(states).toEqual({ ...allEarned, dark: 'lost' });
  expect(notice).toBe('');
  expect(await gradeOn({ hasDisks: false })).toMatchObject({ done: [], states, notice: '' });
});

test('a failure that a plain kill finds counts, and is final', async () => {
  const { states } = await gradeOn({ plans: { dark: () => fail }, hasDisks: false });
  expect(states).toMatchObject({ dark: 'lost' });
  expect((await gradeOn({ hasDisks: true })).done).toEqual([diskCase]);
});

test('a test case that was inconclusive under load is retried on its own, also by the next grader run', async () => {
  const busy = await gradeOn({
    hasDisks: true,
    cases: { 'one-vote': { outcome: 'not-tried', cause: 'lab' } },
  });
  expect(busy.done.slice(-2)).toEqual(['one-vote', 'one-vote']);
  expect(busy.states).toEqual({ ...allEarned, votes: 'not-graded' });
  expect(await gradeOn({ hasDisks: true })).toMatchObject({ done: ['one-vote'], states: allEarned });
});

test('a submission that the machine could not build is graded once the machine is fixed', async () => {
  const broken = await gradeOn({ hasDisks: true, prepare: undecided('lab') });
  expect(broken).toMatchObject({ done: ['prepare', 'prepare', 'prepare'], grade: { maximum: 0 } });
  expect((await gradeOn({ hasDisks: true })).states).toEqual(allEarned);
});

test('points are lost only after two inconclusive runs on an idle machine, not counting overloaded runs', async () => {
  const causes = ['lab', 'lab'] as const;
  let runs = 0;
  const machine = { hasDisks: true, plans: { quiet: () => undecided(causes[runs++] ?? 'node') } };
  expect((await gradeOn(machine)).states).toMatchObject({ quiet: 'not-graded' });
  expect(await gradeOn(machine)).toMatchObject({ done: ['quiet'], states: { quiet: 'lost' } });
});
