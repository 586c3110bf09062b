import { describe, expect, test } from '@jest/globals';
import { jobKey, type Job } from '../work/job.ts';
import { dueJob } from '../jobs/due-job.ts';
import {
  examined,
  fail,
  pass,
  prepared,
  progress,
  smallRubric,
  submission,
  undecided,
} from '../testdata/small-class.ts';
import { gradeOf, type Grade } from './grade.ts';

type Outcomes = Parameters<typeof progress>[0];

const next = (outcomes: Outcomes, student = submission()): string | undefined => {
  const job: Job | undefined = dueJob(smallRubric, { submission: student, progress: progress(outcomes) });
  return job === undefined ? undefined : jobKey(job);
};
const graded = (outcomes: Outcomes, student = submission()): Grade =>
  gradeOf(smallRubric, student, progress(outcomes));
const states = (grade: Grade): string[] =>
  grade.parts.flatMap(({ items }) => items.map(({ status }) => status.state));
const three = (cause: 'lab' | 'node') => [undecided(cause), undecided(cause), undecided(cause)];
const all = {
  'reads/deposed/1': pass,
  'reads/deposed/2': pass,
  'reads/fresh/1': pass,
  'once/retries/1': pass,
};

describe('the next job', () => {
  test('is the build, then the contract checks, then each seed in rubric order', () => {
    expect(next({})).toBe('prepare');
    expect(next({ prepare: pass })).toBe('contract');
    expect(next(prepared)).toBe('reads/deposed/1');
    expect(next({ ...prepared, 'reads/deposed/1': pass })).toBe('reads/deposed/2');
    expect(next({ ...prepared, ...all })).toBeUndefined();
  });

  test('is never one that can no longer earn points', () => {
    expect(next({ prepare: fail })).toBeUndefined();
    expect(next({ prepare: pass, contract: examined({ starts: 'fail' }) })).toBeUndefined();
    expect(next({}, submission({ problem: 'no JSON' }))).toBeUndefined();
    expect(
      next({ prepare: pass, contract: examined({}, []), ...all, 'once/retries/1': undecided('lab') }),
    ).toBeUndefined();
    expect(next(prepared, submission({ parts: ['once'] }))).toBe('once/retries/1');
  });

  test('is a retry of an inconclusive job, up to a limit', () => {
    const lost = { ...prepared, ...all, 'reads/fresh/1': fail };
    expect(next(lost)).toBeUndefined();
    expect(next({ ...lost, 'reads/fresh/1': undecided('lab') })).toBe('reads/fresh/1');
    expect(next({ ...lost, 'reads/fresh/1': three('lab') })).toBeUndefined();
  });

  test('is the next seed after an inconclusive one, because that seed may still fail', () => {
    expect(next({ ...prepared, 'reads/deposed/1': three('lab') })).toBe('reads/deposed/2');
  });
});

describe('points', () => {
  test('are earned if every seed passes', () => {
    expect(graded({ ...prepared, ...all })).toMatchObject({ earned: 12.5, maximum: 12.5, finished: true });
    const partial = graded({ ...prepared, 'reads/deposed/1': pass });
    expect(partial).toMatchObject({ earned: 0, maximum: 12.5, finished: false });
    expect(new Set(states(partial))).toEqual(new Set(['pending']));
  });

  test('that are lost carry their evidence', () => {
    const grade = graded({ ...prepared, ...all, 'reads/deposed/1': fail });
    expect(grade).toMatchObject({ earned: 8.5, maximum: 12.5, finished: true });
    expect(grade.parts[1]?.items[0]?.status).toMatchObject({
      state: 'lost',
      shown: expect.arrayContaining([
        expect.objectContaining({
          seed: 1,
          findings: [expect.objectContaining({ property: 'linearizable' })],
        }),
      ]),
    });
  });

  test('that stay inconclusive because of the lab are excluded from score and maximum', () => {
    const grade = graded({ ...prepared, ...all, 'reads/deposed/2': three('lab') });
    expect(grade).toMatchObject({ earned: 8.5, maximum: 8.5, points: 12.5 });
    expect(states(grade)[2]).toBe('not-graded');
  });

  test('are lost if another seed fails', () => {
    const grade = graded({ ...prepared, ...all, 'reads/deposed/1': three('lab'), 'reads/deposed/2': fail });
    expect(grade).toMatchObject({ earned: 8.5, maximum: 12.5 });
  });

  test('are lost if the node did too little work for a verdict', () => {
    const grade = graded({ ...prepared, ...all, 'reads/fresh/1': three('node') });
    expect(grade).toMatchObject({ earned: 10, maximum: 12.5 });
  });

  test('of a part count in the maximum even if its feature is not listed, or the part is not attempted', () => {
    const unsupported = graded({ prepare: pass, contract: examined({}, []), ...all });
    expect(unsupported).toMatchObject({ earned: 9.5, maximum: 12.5, finished: true });
    expect(unsupported.parts[2]?.items[0]?.status).toMatchObject({
      state: 'unsupported',
      why: expect.stringContaining('"idempotency"'),
    });
    const brief = graded({ prepare: pass, contract: examined() }, submission({ parts: ['contract'] }));
    expect(brief).toMatchObject({ earned: 3, maximum: 12.5, finished: true });
    expect(states(brief)[2]).toBe('not-attempted');
  });

  test('are zero, and final, for a submission that does not build', () => {
    const grade = graded({ prepare: fail });
    expect(grade).toMatchObject({ earned: 0, maximum: 12.5, finished: true, blocker: { cause: 'node' } });
  });

  test('are zero if the node does not start', () => {
    const grade = graded({ prepare: pass, contract: examined({ starts: 'fail' }) });
    expect(grade).toMatchObject({ earned: 0, maximum: 12.5, finished: true });
    expect(new Set(states(grade))).toEqual(new Set(['out-of-reach']));
  });

  test('are not graded if the lab could not prepare the submission, or the doctor could not try a check', () => {
    expect(graded({ prepare: three('lab') })).toMatchObject({ earned: 0, maximum: 0, finished: true });
    const grade = graded({ prepare: pass, contract: examined({ 'body-not-json': 'lab' }), ...all });
    expect(grade).toMatchObject({ earned: 10.5, maximum: 10.5 });
  });

  test('are not given for checks that an earlier failure prevented', () => {
    const contract = examined({ 'body-not-json': 'earlier-failure' });
    expect(graded({ prepare: pass, contract, ...all })).toMatchObject({ earned: 10.5 });
  });
});
