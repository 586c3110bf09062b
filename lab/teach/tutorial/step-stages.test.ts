/** Follows a student through the tutorial. The checkpoints are fakes; `lab/cli/verify-steps.system.test.ts` runs real ones. */
import { mkdtempDisposable, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { concludeCheck, failedCheck } from '../../check/check-result.ts';
import { inconclusiveStage, skippedStage } from '../../stages/result.ts';
import { runStages } from '../../stages/run-stages.ts';
import type { CheckpointResult } from './checkpoint.ts';
import { readProgress, type SavedProgress } from '../../stages/progress.ts';
import { describeSteps, StepStages } from './step-stages.ts';
import { readSteps, stepsNamed } from './steps.ts';
import { lostWrite } from '../../check/rules/impacts.ts';
import { withFindings } from '../../stages/findings.ts';

const steps = await readSteps();
const screen = { headline: '', links: [] };
const results = {
  passes: (name) => ({ checks: [concludeCheck(name, { runs: 1 })], summary: '', evidence: undefined }),
  fails: (name) => ({ checks: [failedCheck(name, 'safety', '')], screen, summary: '', evidence: undefined }),
  stuck: (name) => ({ ...inconclusiveStage(name, 'node', ''), screen }),
  unlisted: (name) => ({ ...inconclusiveStage(name, 'node', ''), screen, lacks: 'feature' }),
  skipped: (name) => skippedStage(name, 'machine', { reason: '', remedy: '' }),
} satisfies Record<string, (name: string) => CheckpointResult>;

function after(list: string): SavedProgress {
  return {
    outcomes: new Map(stepsNamed(list, steps).map(({ id }) => [id, 'passed'])),
    save: () => Promise.resolve(),
  };
}

/** @param node what the node does in the last test case of a step, and in the `search`. By default it passes. */
async function verify(
  progress: SavedProgress,
  node: Partial<Record<string, keyof typeof results>>,
  isVirtual = false,
) {
  const stages = new StepStages(steps, {
    clockFor: () => (isVirtual ? 'virtual' : 'real'),
    run(_, { cases, search }) {
      if (search) return Promise.resolve(results[node.search ?? 'passes']('seeds'));
      const step = steps.find(
        ({ id, cases: own }) => id in node && cases.some((each) => each === own.at(-1)),
      );
      return Promise.resolve(results[node[step?.id ?? ''] ?? 'passes'](step?.cases.at(-1)?.name ?? ''));
    },
  });
  const verdict = await runStages(stages.resume(progress), { out: '', signal: new AbortController().signal });
  const read = stages.explain()?.links.find(([label]) => label === 'read')?.[1];
  return {
    ran: verdict.stages
      .filter(({ name }) => !name.startsWith('substep '))
      .map(({ name }) => name.replace(/ ?steps? ?/, '')),
    next: steps.find(({ link }) => link === read)?.id,
    exitCode: verdict.exitCode,
  };
}

test('resumes after the steps that passed, and stops at the first that fails', async () => {
  const progress = after('1.1');
  expect(await verify(progress, { '1.3': 'fails' })).toEqual({
    ran: ['1.2', '1.3'],
    next: '1.3',
    exitCode: 1,
  });
  expect(await verify(progress, { '1.3': 'fails' })).toMatchObject({ ran: ['1.3'] });
});

test('a test case of an earlier step’s line links to that step too', async () => {
  const name = 'late-acknowledgement-commits-nothing';
  const finding = {
    name,
    ...lostWrite,
    provenRule: 'committed-on-quorum',
    screen,
  } as const;
  const failed = results.fails(name);
  const stages = new StepStages(steps, {
    clockFor: () => 'virtual',
    run: () => Promise.resolve({ ...failed, checks: withFindings(failed.checks, [finding]) }),
  });
  await runStages(stages.only(stepsNamed('2.2', steps)), { out: '', signal: new AbortController().signal });
  expect(stages.explain()?.links).toContainEqual(['taught in', stepsNamed('1.4', steps)[0]?.link]);
});

test('a regression at the end of a lab moves the student back, and the lab is checked again', async () => {
  const progress = after('1.1,1.2,1.3');
  expect(await verify(progress, { '1.2': 'fails' })).toMatchObject({ ran: ['1.4', 'earlier'], next: '1.2' });
  expect(await verify(progress, { '2.1': 'fails' })).toMatchObject({ ran: ['1.2', '1.4', 'earlier', '2.1'] });
});

test('looks for the cause of an inconclusive step in the earlier ones, unless a feature is missing', async () => {
  const ran = ['2.1', 'earlier'];
  expect(await verify(after('1'), { '2.1': 'stuck' })).toEqual({ ran, next: '2.1', exitCode: 3 });
  expect(await verify(after('1'), { '2.1': 'stuck', '1.2': 'fails' })).toEqual({
    ran,
    next: '1.2',
    exitCode: 1,
  });
  expect(await verify(after('1'), { '2.1': 'unlisted' })).toEqual({ ran: ['2.1'], next: '2.1', exitCode: 3 });
});

test('a skipped step neither passes nor stops the student, and is tried again at the end', async () => {
  const progress = after('1.1');
  const node = { '1.2': 'skipped', '1.3': 'fails' } as const;
  expect(await verify(progress, node)).toMatchObject({ ran: ['1.2', '1.3'] });
  expect(await verify(progress, node)).toMatchObject({ ran: ['1.3'] });
  const { ran, exitCode } = await verify(progress, { '1.2': 'skipped' });
  expect([ran.at(-1), exitCode]).toEqual(['1.2', 3]);
});

test('the tutorial passes without the optional step, but not if that step fails', async () => {
  const progress = after('1,2,3,4,5');
  expect(await verify(progress, { '6.5': 'unlisted' })).toMatchObject({ exitCode: 0 });
  expect(await verify(progress, { '6.5': 'unlisted' })).toEqual({ ran: ['6.5', 'earlier'], exitCode: 0 });
  expect(await verify(progress, { '6.5': 'fails' })).toMatchObject({ exitCode: 1 });
});

test('in virtual time, the earlier steps follow the current one once, whether that passes or fails', async () => {
  const ran = ['2.2', 'earlier'];
  expect(await verify(after('1,2.1'), { '2.2': 'fails' }, true)).toEqual({ ran, next: '2.2', exitCode: 1 });
  expect(await verify(after('1,2.1'), { '1.2': 'fails' }, true)).toEqual({ ran, next: '1.2', exitCode: 1 });
  expect(await verify(after('1,2.1'), { '1.2': 'fails', '2.2': 'fails' }, true)).toMatchObject({
    ran,
    next: '1.2',
  });
  expect(await verify(after('1,2.1'), { '2.3': 'fails' }, true)).toMatchObject({ ran: [...ran, '2.3'] });
});

test('in virtual time, a lab is complete only after its search', async () => {
  const progress = after('1.1,1.2,1.3');
  const ran = ['1.4', 'earlier', 'lab 1'];
  expect(await verify(progress, { search: 'fails' }, true)).toEqual({ ran, next: '1.4', exitCode: 1 });
  expect(await verify(progress, { '2.1': 'fails' }, true)).toMatchObject({ ran: [...ran, '2.1'] });
});

test('progress belongs to one node, and a damaged file counts as none', async () => {
  await using store = await mkdtempDisposable(join(tmpdir(), 'raft-lab-steps-'));
  await writeFile(join(store.path, 'steps.json'), '{"a": [');
  await verify(await readProgress(store.path, 'a'), { '1.2': 'fails' });
  expect([...(await readProgress(store.path, 'a')).outcomes]).toEqual([['1.1', 'passed']]);
  expect([...(await readProgress(store.path, 'b')).outcomes]).toEqual([]);
});

test('selects steps and labs, and rejects other names', () => {
  expect(describeSteps(stepsNamed('2.3, 1,2.1', steps), steps)).toBe('1.1 to 2.1, 2.3');
  for (const list of ['', '1.9', 'election']) expect(() => stepsNamed(list, steps)).toThrow('--step');
});
