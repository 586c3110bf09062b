/** Bugs that show only in one order of a node's inputs, behind a snapshot, or at a boundary. */
import { mkdtempDisposable } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { searchPlan } from '../../formats/plan/generate/plan-shape.ts';
import type { GuestProgram } from '../sim/guest/guest.ts';
import { guestPlanLimits, guestSimulator } from '../sim/simulator/guest-simulator.ts';
import { threadGuest } from '../web/runtime/testing/thread-guest.ts';
import { readSteps, stepsNamed } from './steps.ts';
import { firstUnmet } from './testing/first-unmet.ts';
import { edited, writeSolution } from './testing/solution.ts';

const steps = await readSteps();

async function solution(step: string, from = '', to = ''): Promise<GuestProgram> {
  await using folder = await mkdtempDisposable(join(tmpdir(), 'raft-lab-hidden-bug-'));
  const { source } = await writeSolution('typescript', folder.path, step);
  return threadGuest(edited(source, from, to));
}

test('a read that relies on the latest heartbeats fails lab 4, because it can overtake a tick', async () => {
  const program = await solution('4.4', 'arrivedAt: now()', 'arrivedAt: this.heartbeatAt - HEARTBEAT_MS - 1');
  const [check, lab] = ['sleeper-reads-nothing-old', stepsNamed('4', steps)];
  expect(await firstUnmet(program, lab, undefined, { findsLines: true })).toMatchObject({
    check,
    rule: 'reads-need-round',
    line: expect.any(Number),
  });
  const asArrived = lab.map((step) => ({ ...step, cases: step.cases.map(({ races: _, ...rest }) => rest) }));
  expect(await firstUnmet(program, asArrived)).toBeUndefined();
});

test('a recovery that truncates without the offset of the snapshot fails lab 5', async () => {
  const program = await solution('5.2', 'this.position(record.index)', 'record.index - 1');
  expect(await firstUnmet(program, stepsNamed('3.4,5.2', steps))).toMatchObject({
    step: '5.2',
    check: 'replaced-entries-stay-away-behind-snapshot',
  });
});

test.each([
  [
    '2.5',
    'this.propose({ term: this.currentTerm, command: null });',
    'if (VOTERS.length > 1) $&',
    'only-voter-reads-need-no-write',
  ],
  ['3.4', 'record.index !== undefined', 'record.index < this.lastIndex()', 'replaced-last-entry-stays-away'],
  [
    '4.2',
    'tick(): void {',
    "$& if (this.role === 'follower') this.leader = null;",
    'follower-keeps-its-leader',
  ],
])('at step %s, replacing "%s" with "%s" fails %s', async (step, from, to, check) => {
  expect(await firstUnmet(await solution(step, from, to), stepsNamed(step, steps))).toMatchObject({ check });
});

test('a seed orders the inputs of a run repeatably, and only if its mode says so', async () => {
  const simulator = guestSimulator(await solution('4.4'));
  const plan = searchPlan(guestPlanLimits, 1, {
    kinds: ['pause'],
    without: ['snapshot', 'membership'],
    durationMs: 4_000,
  });
  const run = (mode = {}) => simulator.run({ plan, mode: { stalls: true, ...mode } });
  const shuffled = await run({ shufflesInputs: true });
  expect(shuffled.judgement.verdict).toBe('pass');
  expect((await run({ shufflesInputs: true })).digest).toBe(shuffled.digest);
  expect((await run()).digest).not.toBe(shuffled.digest);
});
