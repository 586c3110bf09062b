import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { testOnLinux } from '../../support/testing/test-with.ts';
import { expectGolden } from '../../support/testing/golden.ts';
import { classClock } from './class-clock.ts';
import { merge } from './merge/merge.ts';
import { describeClock, describeClocks } from './outputs/describe-clock.ts';
import { gradeOf } from './score/grade.ts';
import { examined, pass, prepared, progress, smallRubric, submission } from './testdata/small-class.ts';
import type { JobOutcome } from './work/job-outcome.ts';
import { keyVariable } from './work/journal-key.ts';
import { beginGrading } from './work/journal.ts';
import type { GradingClock } from './work/task.ts';

const testGrading = testOnLinux('grading');

const logLine = (): void => undefined;
const student = (name: string) => submission({ name, course: '.' }, name);
const ada = student('ada');

let directory: string;
beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), 'raft-lab-clock-'));
  process.env[keyVariable] = 'a secret of thirty-two characters';
});
afterEach(async () => {
  delete process.env.RAFT_LAB_JOURNAL_KEY;
  await rm(directory, { recursive: true, force: true });
});

/** Writes an output folder with one finished job. */
async function graded(
  name: string,
  clock: GradingClock,
  who = ada,
  build: JobOutcome = pass,
): Promise<string> {
  const out = join(directory, name);
  await using cleanup = new AsyncDisposableStack();
  const gradedClass = { cluster: 'process', clock, rubric: smallRubric, submissions: [who] } as const;
  const journal = await beginGrading(cleanup, out, gradedClass, logLine);
  await journal.done(who, 'prepare', build, { ms: 1, by: { worker: 'here', widening: 1 } });
  return out;
}
const clockIn = (out: string, wanted?: GradingClock) =>
  classClock(wanted, { out, submissions: [ada], logLine });

test('a new class is graded in virtual time, unless real time is asked for', async () => {
  expect([await clockIn(directory), await clockIn(directory, 'real')]).toEqual(['virtual', 'real']);
});

testGrading.each([
  ['virtual', 'virtual', 'real'],
  ['real', 'real', 'virtual'],
] as const)(
  'a journal with the clock %s resumes in %s time, and never in %s time',
  async (recorded, same, other) => {
    const out = await graded('grades', recorded);
    expect([await clockIn(out), await clockIn(out, same)]).toEqual([same, same]);
    await expect(clockIn(out, other)).rejects.toMatchObject({ code: 'usage' });
  },
);

testGrading.each([
  ['this release', { ...pass, isSimulated: true }, 'virtual', /virtual time/],
  [
    'this release, with edited plumbing',
    { ...pass, whyRealTime: 'it differs' },
    'virtual',
    /real time.*it differs/,
  ],
] as const)(
  'a late starter gets the clock of those that %s has graded, and a grade names its own',
  async (_, build, clock, named) => {
    const starter = submission(
      { steps: true, simulation: { command: 'simulate', sources: ['raft.py'] } },
      'sam',
    );
    const out = await graded('grades', 'virtual', starter, build);
    expect(await classClock(undefined, { out, submissions: [starter], logLine })).toBe(clock);
    expect(describeClock(gradeOf(smallRubric, starter, progress({ prepare: build }))).join()).toMatch(named);
  },
);

testGrading('shares with different clocks are merged only if one of them has no raft.go', async () => {
  const virtual = await graded('virtual', 'virtual');
  const real = await graded('real', 'real', student('bob'));
  const other = await graded('other', 'real', submission({}, 'eve'));
  const out = join(directory, 'out');
  await expect(merge([virtual, real], out, logLine)).rejects.toMatchObject({ code: 'usage' });
  expect(await merge([other, virtual], out, logLine)).toHaveLength(2);
  expect(await clockIn(out)).toBe('virtual');
});

test('a grade names its clock, and a class reports submissions that were not graded alike', () => {
  const gradeWith = (name: string, jobs: Readonly<Record<string, JobOutcome>>) =>
    gradeOf(smallRubric, student(name), progress({ ...prepared, contract: examined(), ...jobs }));
  const simulated = (simulatedWith: string) => ({ 'reads/deposed/1': { ...pass, simulatedWith } });
  const alike = [
    gradeWith('ada', simulated('go1.26.1')),
    gradeWith('bob', simulated('go1.26.1')),
    gradeWith('new', {}),
  ];
  const others = [
    gradeWith('cy', simulated('go1.24.9')),
    gradeWith('dee', { prepare: { ...pass, whyRealTime: 'Go is too old' }, 'reads/deposed/1': pass }),
    gradeWith('eve', {
      ...simulated('go1.26.1'),
      'reads/fresh/1': { ...pass, whyRealTime: 'it cuts the power' },
    }),
  ];
  expect(describeClocks(alike)).toHaveLength(1);
  for (const other of others) expect(describeClocks([...alike, other])).toHaveLength(3);
  const all = [...alike, ...others];
  const lines = [...describeClocks(alike), ...describeClocks(all), ...all.flatMap(describeClock)];
  expectGolden(`${lines.join('\n')}\n`, join(import.meta.dirname, 'testdata/clocks.golden.txt'));
});
