/**
 * Tests that the grader rebuilds its copy of a submission if the copy was deleted between two invocations.
 * The builds are mocked.
 */
import { mkdir, mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { gradeSubmission } from './grade-submission.ts';
import { examined, fail, pass, smallRubric, submission } from './testdata/small-class.ts';
import { circumstancesOf, Journal } from './work/journal.ts';
import type { JobOutcome } from './work/job-outcome.ts';
import type { WorkerPool } from './work/worker-pool.ts';

let out: string;
beforeEach(async () => {
  out = await mkdtemp(join(tmpdir(), 'raft-lab-grade-submission-'));
});
afterEach(() => rm(out, { recursive: true, force: true }));

const ada = submission();
const by = { worker: 'here', widening: 1 };

/**
 * @param builds the outcomes of successive builds; an interrupted build leaves an incomplete copy
 * @param plansMax grading is interrupted after this many plans
 */
async function grade(builds: (JobOutcome | 'interrupted')[], plansMax = 4) {
  const done: string[] = [];
  const interrupt = new AbortController();
  const pool: Pick<WorkerPool, 'do'> = {
    async do(task, { copy }) {
      done.push(task.kind);
      if (task.kind === 'prepare') await mkdir(copy, { recursive: true });
      const plans = done.filter((kind) => kind === 'plan').length;
      const others = plans > plansMax ? 'interrupted' : task.kind === 'contract' ? examined() : pass;
      const outcome = task.kind === 'prepare' ? (builds.shift() ?? pass) : others;
      if (outcome !== 'interrupted') return { response: { kind: 'outcome', outcome }, ms: 1, by };
      interrupt.abort();
      return { response: { kind: 'stopped' }, ms: 1, by };
    },
  };
  return { done, printed: await gradeWith(pool, interrupt.signal) };
}

/** Resolves with the grader's output. */
async function gradeWith(pool: Pick<WorkerPool, 'do'>, signal = new AbortController().signal) {
  const printed: string[] = [];
  const about = { rubric: smallRubric, cluster: 'process' } as const;
  const logLine = (line: string): void => void printed.push(line);
  await using journal = await Journal.open({
    path: join(out, 'journal.jsonl'),
    key: Buffer.alloc(32),
    logLine,
    circumstances: circumstancesOf(about),
  });
  const write = (): Promise<void> => Promise.resolve();
  await gradeSubmission({ ...about, out, copies: copies(), journal, pool, signal, logLine, write }, ada, 1);
  return printed.join('\n');
}

const copies = () => join(out, 'work');

test('a missing copy is rebuilt, and a failure of the rebuild costs no points', async () => {
  expect((await grade([pass], 0)).done).toEqual(['prepare', 'contract', 'plan']);
  await rm(copies(), { recursive: true });
  const { done, printed } = await grade([fail, fail, fail]);
  expect(done).toEqual(['prepare', 'prepare', 'prepare']);
  expect(printed).toMatch(/^ada {2}not finished.*linearizable/m);

  const again = await grade([fail, pass]);
  expect(again.done).toEqual(['prepare', 'prepare', 'plan', 'plan', 'plan', 'plan']);
  expect(again.printed).toContain('graded: 12.5 of 12.5');
});

test('a copy whose build was interrupted does not count as built', async () => {
  await grade([pass], 0);
  await rm(copies(), { recursive: true });
  expect((await grade(['interrupted'])).done).toEqual(['prepare']);
  expect((await grade([])).done).toEqual(['prepare', 'plan', 'plan', 'plan', 'plan']);
});

test('a built copy is reused by the next grader run', async () => {
  await grade([pass], 1);
  expect((await grade([])).done).toEqual(['plan', 'plan', 'plan']);
});
