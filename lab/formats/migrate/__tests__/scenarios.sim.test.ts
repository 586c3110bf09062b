/** Released scenario files of both dialects keep their meaning: they reach their states, and catch their bugs. */
import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { folder, raftLab } from '../../../cli/testdata/command-line.ts';
import type { Plan } from '../../plan/plan.ts';
import { readPlanFile } from '../../plan/read-plan-file.ts';
import { plannedFaults } from '../../plan/scenario/plan-scenarios.ts';
import { partsOf } from '../../../scenario/effects.ts';
import { changedNode } from '../../../sim/reference/changed-node.ts';
import { generateSimRun, simDefaults } from '../../../sim/sim-plan.ts';
import { simulateReference } from '../../../sim/sim-run.ts';

const stored = (path: string): string => join(import.meta.dirname, '../testdata/77fd8581', path);
const later = (path: string): string => join(import.meta.dirname, '../testdata/4b30e0a2', path);
const setup = generateSimRun({ ...simDefaults, seed: 1, isDefaultRun: true });

test.each([
  ['scenarios/stale-read.scenario', 'stale-reads'],
  ['scenarios/power-cut.scenario', 'never-flushes'],
])('%s passes the reference node, and fails %s', async (file, mutant) => {
  const plan = await readPlanFile(stored(file), setup.plan);
  expect((await simulateReference(undefined, { ...setup, plan })).verdict).toBe('pass');
  expect((await simulateReference(changedNode({ mutant }), { ...setup, plan })).verdict).toBe('fail');
});

test.each(['scenarios/every-line.scenario', 'runs/scenario-fail/failed.scenario'])(
  '%s is valid',
  async (file) => {
    expect((await readPlanFile(stored(file), setup.plan)).scenarios).toHaveLength(1);
  },
);

test.each([
  ['scenarios/every-clocked-line.scenario', 'submission_301', '', 0],
  ['scenarios/forgotten-vote.scenario', 'submission_301', '\trf.readPersist(', 1],
  ['counterexamples/second-vote.scenario', 'submission_302', '', 1],
])('%s on %s, without the line %j, exits with %i', async (file, submission, omitted, exitCode) => {
  const course = await folder();
  cpSync(stored(`class/${submission}`), course, { recursive: true });
  const lines = readFileSync(join(course, 'raft.go'), 'utf8').split('\n');
  writeFileSync(
    join(course, 'raft.go'),
    lines.filter((line) => omitted === '' || !line.startsWith(omitted)).join('\n'),
  );
  expect(await raftLab(['replay', stored(file), '--course', course], await folder())).toMatchObject({
    exitCode,
  });
});

test('a stored default plan keeps its scenarios, their faults and their ids', async () => {
  const file = stored('plans/default-run.json');
  const { schedule } = JSON.parse(readFileSync(file, 'utf8')) as Plan;
  const plan = await readPlanFile(file, setup.plan);
  const firstSteps = schedule.filter(
    ({ round }, at) => round !== undefined && round !== schedule[at - 1]?.round,
  );
  expect(plan.scenarios?.map(({ name, idPrefix, before }) => [name, `${idPrefix}1`, before])).toEqual(
    firstSteps.map(({ round, id }) => [round, id, 'q1']),
  );
  expect(plannedFaults(plan).flatMap((fault) => partsOf(fault).map(() => fault.kind))).toEqual(
    schedule.map(({ fault }) => fault.kind),
  );
});

test('a saved built-in scenario passes, although its heal has no effect', async () => {
  const { scenarios = [] } = JSON.parse(readFileSync(stored('plans/default-run.json'), 'utf8')) as Plan;
  const file = join(await folder(), 'failed.scenario');
  writeFileSync(file, scenarios.find(({ name }) => name === 'joined/write-and-kill')?.text ?? '');
  const plan = await readPlanFile(file, setup.plan);
  expect((await simulateReference(undefined, { ...setup, plan })).verdict).toBe('pass');
});

test.each([
  'scenarios/every-new-line.scenario',
  'scenarios/stop-hold-wipe.scenario',
  'scenarios/copies.scenario',
  'runs/simulated-episode/failed.scenario',
  'search/seed-2700017648/failed.scenario',
])('4b30e0a2/%s is valid', async (file) => {
  expect((await readPlanFile(later(file), setup.plan)).scenarios).toHaveLength(1);
});

test.each([
  ['scenarios/every-new-clocked-line.scenario', undefined, 0],
  ['scenarios/clerks.scenario', 'ann', 0],
  ['counterexamples/lost-response.scenario', 'bob', 1],
])('4b30e0a2/%s on the submission %s exits with %i', async (file, submission, exitCode) => {
  const course = await folder();
  if (submission !== undefined) cpSync(later(`class/${submission}`), course, { recursive: true });
  const node = submission === undefined ? ['--reference'] : ['--course', join(course, 'kvraft1')];
  expect(await raftLab(['replay', later(file), ...node], await folder())).toMatchObject({ exitCode });
});
