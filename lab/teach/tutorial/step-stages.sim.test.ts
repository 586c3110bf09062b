/** Real checkpoints on code that is half typed, or has another design than the tutorial's. */
import { mkdtempDisposable } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import type { GuestProgram } from '../sim/guest/guest.ts';
import { outcomeOf } from '../../stages/result.ts';
import { threadGuest } from '../web/runtime/testing/thread-guest.ts';
import { readSteps, stepsNamed } from './steps.ts';
import { resumeLast } from './testing/resume.ts';
import { edited, writeSolution } from './testing/solution.ts';

const steps = await readSteps();

async function solutionWith(step: string, from = '', to = ''): Promise<GuestProgram> {
  await using folder = await mkdtempDisposable(join(tmpdir(), 'raft-lab-edit-'));
  return threadGuest(edited((await writeSolution('typescript', folder.path, step)).source, from, to));
}

test('a substep stops a node whose cluster does not work yet, and cannot be waived', async () => {
  const { stages, stored } = await resumeLast(await solutionWith('1.1f'), stepsNamed('1.1', steps));
  expect([stages.nextSubstep?.id, stages.lastResult?.recommendation, stored]).toEqual([
    '1.1g',
    undefined,
    [],
  ]);
});

test('a substep does not stop a node that passes the step', async () => {
  const program = await solutionWith(
    '1.1',
    'role: this.role,',
    "role: this.role === 'leader' ? 'leader' : 'follower',",
  );
  const { ended, stored } = await resumeLast(program, stepsNamed('1.1', steps));
  expect([ended.map(outcomeOf), stored]).toEqual([['skipped', 'passed'], ['1.1']]);
});

test.each(['constructor() {', 'VoteResponse {', 'becomeLeader(): void {'])(
  'a call of a missing helper after "%s" keeps the step and the progress',
  async (place) => {
    const program = await solutionWith('1.1', place, `${place} this.helper();`);
    const { stages, stored } = await resumeLast(program, stepsNamed('1.1,1.2', steps));
    expect([stages.next?.id, stages.lastResult?.hasCrashed, stored]).toEqual(['1.2', true, ['1.1']]);
    expect(stages.explain()?.links.join()).not.toContain('#step-11');
  },
);

test('a waived recommendation is skipped, and the other checks of its step still run', async () => {
  const name = 'writes-need-no-heartbeat';
  const program = await solutionWith('2.1', 'this.nextIndex.get(peer) === this.lastIndex()', 'false');
  const selected = stepsNamed('2.1', steps);
  expect((await resumeLast(program, selected)).stages.lastResult?.recommendation).toBe(name);
  const { stages, stored } = await resumeLast(program, selected, [name]);
  expect(stored).toEqual(['2.1']);
  expect(stages.lastResult?.checks).toMatchObject(
    selected
      .flatMap(({ api, cases }) => [...api, ...cases])
      .map((check) => ({ name: check.name, outcome: check.name === name ? 'skipped' : 'passed' })),
  );
});

test.each([
  ['a violation', '1.1', '1.2', 'one-vote'],
  ['a lack of progress', '2.2', '2.3', 'follower-led-back'],
])('%s cannot be waived', async (_, solved, step, name) => {
  const { stages } = await resumeLast(await solutionWith(solved), stepsNamed(step, steps), [name]);
  expect([stages.next?.id, stages.lastResult?.waived, stages.lastResult?.recommendation]).toEqual([
    step,
    undefined,
    undefined,
  ]);
});
