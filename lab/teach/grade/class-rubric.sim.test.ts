/**
 * Tests that a class of students keeps its original test cases, even if a later release of the lab adds new
 * ones.
 */
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, jest, test } from '@jest/globals';
import type { Plan } from '../../formats/plan/plan.ts';
import { classRubric } from './class-rubric.ts';
import { grade } from './grade.ts';
import { courseRubric, defaultRubric, predecessorOf, readRubric } from './rubric/read-rubric.ts';
import { caseNamesOf, withDigest, type Item, type Rubric } from './rubric/rubric.ts';
import { examined, pass, submission } from './testdata/small-class.ts';
import { keyVariable } from './work/journal-key.ts';
import { beginGrading, jobContents } from './work/journal.ts';

let out: string;
let printed: string[];
const logLine = (line: string): void => void printed.push(line);
beforeEach(async () => {
  out = await mkdtemp(join(tmpdir(), 'raft-lab-class-rubric-'));
  printed = [];
  jest.replaceProperty(process, 'env', { ...process.env, [keyVariable]: 'k'.repeat(32) });
});
afterEach(async () => {
  jest.restoreAllMocks();
  await rm(out, { recursive: true, force: true });
});

async function rubricWith(test: string, description = 'Votes.'): Promise<Rubric> {
  const item = `{ name: votes, points: 2, description: ${description}, ${test} }`;
  await writeFile(join(out, 'quiet.yaml'), 'durationMs: 1000\n');
  await writeFile(
    join(out, 'rubric.yaml'),
    `{ version: 1, title: T, parts: [{ name: p, says: P., items: [${item}] }] }`,
  );
  return readRubric(join(out, 'rubric.yaml'));
}

const oldCase = 'vote-survives-restart';
const newCase = 'own-vote-survives-restart';
const byRule = 'rules: [votes-remembered]';
const ada = submission();

/** Grades one submission like an older version of the lab, in which the rule had a single test case. */
async function gradeWithOneCase(keepsSelectors: boolean): Promise<Rubric> {
  const now = await rubricWith(byRule);
  const older = (item: Item): Item => {
    if (item.kind !== 'rules') return item;
    const { selectors: _, ...released } = item;
    return { ...(keepsSelectors ? item : released), questions: [oldCase] };
  };
  const parts = now.parts.map((part) => ({ ...part, items: part.items.map(older) }));
  const rubric = withDigest({ ...now, parts });
  await using cleanup = new AsyncDisposableStack();
  const journal = await beginGrading(
    cleanup,
    out,
    { cluster: 'process', rubric, submissions: [ada] },
    logLine,
  );
  const took = { ms: 1, by: { worker: 'here', widening: 1 } };
  const check = { check: oldCase, section: 'votes-remembered', says: '', outcome: 'pass', text: '' } as const;
  await journal.done(ada, 'prepare', pass, took);
  await journal.done(ada, 'contract', examined({}, ['rpc']), took);
  await journal.done(ada, 'rules', { verdict: 'examined', checks: [check], features: [] }, took);
  return rubric;
}

describe.each([
  ['this version', true],
  ['a version that stored no selectors', false],
])('a class that was graded by %s', (_, keepsSelectors) => {
  test('stays graded, and the new test cases are reported', async () => {
    await gradeWithOneCase(keepsSelectors);
    const options = { submissions: [ada], rubric: await rubricWith(byRule), out, logLine, workers: 1 };
    // The signal is already aborted, so that no nodes are started even if the grader wrongly reruns a job.
    const signal = AbortSignal.abort();
    const grades = await grade({ ...options, queue: undefined, cluster: 'process', signal });
    expect(grades).toMatchObject([{ finished: true, earned: 2 }]);
    expect(printed.join('\n')).toMatch(new RegExp(`p/votes: .*${newCase}[^]*--regrade`));
  });

  test('stays graded after the descriptions of its rubric are reworded', async () => {
    await gradeWithOneCase(keepsSelectors);
    const options = {
      submissions: [ada],
      rubric: await rubricWith(byRule, 'Reworded.'),
      out,
      logLine,
      workers: 1,
    };
    const grades = await grade({
      ...options,
      queue: undefined,
      cluster: 'process',
      signal: AbortSignal.abort(),
    });
    expect(grades).toMatchObject([{ finished: true, earned: 2 }]);
  });

  test('keeps its test cases for late submissions, and its digest for merging', async () => {
    const { digest } = await gradeWithOneCase(keepsSelectors);
    const rubric = await classRubric(await rubricWith(byRule), { out, logLine });
    expect(caseNamesOf(rubric)).toEqual([oldCase]);
    expect(rubric.digest).toBe(digest);
  });

  test('adopts the new test cases with --regrade, and still uses them afterwards', async () => {
    await gradeWithOneCase(keepsSelectors);
    const rubric = await classRubric(await rubricWith(byRule), { out, logLine, regrade: true });
    expect(caseNamesOf(rubric)).toContain(newCase);
    {
      await using cleanup = new AsyncDisposableStack();
      const gradedClass = { cluster: 'process', rubric, submissions: [ada] } as const;
      const journal = await beginGrading(cleanup, out, gradedClass, logLine);
      expect([...journal.progressOf(ada).keys()]).toEqual(['prepare', 'contract']);
    }
    expect(await classRubric(await rubricWith(byRule), { out, logLine })).toEqual(rubric);
  });

  test.each(['rules: [votes-remembered, one-vote]', 'rules: [one-vote]'])(
    'follows an edit of the item to %s',
    async (edited) => {
      await gradeWithOneCase(keepsSelectors);
      const rubric = await rubricWith(edited);
      expect(await classRubric(rubric, { out, logLine })).toEqual(rubric);
      expect(printed).toEqual([]);
    },
  );
});

test('a scenario file is not run again because an earlier release compiled it', async () => {
  await writeFile(join(out, 'a.scenario'), 'kill n1');
  const now = await rubricWith('plan: a.scenario, seeds: [1]');
  const compiled: Pick<Plan, 'schedule' | 'scenarios'> = {
    schedule: [{ id: 's1', afterMs: 0, round: 'a', fault: { kind: 'kill', target: 'n1' }, forMs: 1 }],
    scenarios: [
      { name: 'a', text: 'kill n1', features: [], actions: [{ kind: 'inject', step: 's1', line: 1 }] },
    ],
  };
  const older = (item: Item): Item =>
    item.kind === 'plan' ? { ...item, plan: { ...item.plan, ...compiled } } : item;
  const rubric = withDigest({
    ...now,
    parts: now.parts.map((part) => ({ ...part, items: part.items.map(older) })),
  });
  await using cleanup = new AsyncDisposableStack();
  await beginGrading(cleanup, out, { cluster: 'process', rubric, submissions: [ada] }, logLine);
  expect(jobContents(now)).not.toEqual(jobContents(rubric));
  expect(jobContents(await classRubric(now, { out, logLine }))).toEqual(jobContents(rubric));
});

test('plans are not run again when the lab gains a property', async () => {
  const now = await rubricWith('plan: quiet.yaml, seeds: [1]');
  const parts = now.parts.map((part) => ({
    ...part,
    judgedBy: part.judgedBy.filter((name) => name !== 'messages'),
  }));
  const rubric = withDigest({ ...now, parts });
  await using cleanup = new AsyncDisposableStack();
  await beginGrading(cleanup, out, { cluster: 'process', rubric, submissions: [ada] }, logLine);
  expect(jobContents(await classRubric(now, { out, logLine }))).toEqual(jobContents(rubric));
  expect(printed.join('\n')).toContain('p: messages');
});

describe.each([
  ['default', defaultRubric],
  ['course', courseRubric],
])('a class with the %s rubric', (_, file) => {
  async function begin(rubric: Rubric): Promise<Rubric> {
    await using cleanup = new AsyncDisposableStack();
    await beginGrading(cleanup, out, { cluster: 'process', rubric, submissions: [ada] }, logLine);
    return rubric;
  }

  test.each(['all-or-nothing', 'deductions'] as const)(
    'keeps %s if it began so, even with --regrade',
    async (scoring) => {
      const former = await begin(await readRubric(predecessorOf(file, scoring)));
      const current = await readRubric(file);
      for (const regrade of [false, true])
        expect(await classRubric(current, { out, logLine, regrade })).toEqual(former);
      const edited = withDigest({ ...current, caps: { data: 1, progress: 1, harmless: 100 } });
      expect(await classRubric(edited, { out, logLine })).toEqual(edited);
    },
  );

  test('gets a new test case of a covered part only with --regrade', async () => {
    const current = await readRubric(file);
    const older = (item: Item): Item =>
      item.kind === 'rules'
        ? { ...item, questions: item.questions.filter((name) => name !== newCase) }
        : item;
    const parts = current.parts.map((part) => ({ ...part, items: part.items.map(older) }));
    const begun = await begin(withDigest({ ...current, parts }));
    expect(await classRubric(current, { out, logLine })).toEqual(begun);
    expect(caseNamesOf(await classRubric(current, { out, logLine, regrade: true }))).toContain(newCase);
  });
});

test('a class with the default rubric of 0.6.0 gets the corrected plans only with --regrade', async () => {
  const current = await readRubric(defaultRubric);
  const corrected = await readRubric(predecessorOf(defaultRubric, 'deductions'));
  const rubric = { ...corrected, digest: '0cd4f6a9d47b0a8a', buildSeconds: 1 };
  await using cleanup = new AsyncDisposableStack();
  await beginGrading(cleanup, out, { cluster: 'process', rubric, submissions: [ada] }, logLine);
  expect(await classRubric(current, { out, logLine })).toEqual(rubric);
  expect(await classRubric(current, { out, logLine, regrade: true })).toEqual(corrected);
});
