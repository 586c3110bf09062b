/** Runs the stage on a starter. `examples/mit/counterexamples.sim.test.ts` has the bugs of each scenario. */
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from '@jest/globals';
import { findNode } from '../../prepare/find-node.ts';
import { writeSolution } from '../../teach/tutorial/testing/solution.ts';
import { outcomeOf } from '../../stages/result.ts';
import { buildVirtualTestbed } from '../../prepare/build-testbed.ts';
import { counterexampleStage } from './counterexample-stage.ts';
import { testsNamed, usualTests } from './select-tests.ts';

const root = await mkdtemp(join(tmpdir(), 'raft-lab-scenarios-'));
afterAll(() => rm(root, { recursive: true, force: true }));

async function stageOn(folder: string, tests = usualTests({ hasRaces: false })) {
  const context = { out: join(root, 'store'), signal: new AbortController().signal };
  return counterexampleStage(await buildVirtualTestbed(await findNode({ folder }), context), context, tests);
}

async function starter(lastStep: string, edit = (source: string) => source): Promise<string> {
  const folder = await mkdtemp(join(root, 'starter-'));
  const { file, source } = await writeSolution('typescript', folder, lastStep);
  await writeFile(file, edit(source));
  return folder;
}

test('the finished starter, which has PreVote and CheckQuorum, reaches every state without harm', async () => {
  const { checks } = await stageOn(await starter('6.5'));
  expect(checks.filter(({ outcome }) => outcome !== 'passed')).toEqual([]);
});

test('a lost write shows even if the status has no hash', async () => {
  const folder = await starter('6.5', (source) =>
    source.replaceAll(/this\.journal\.flush\(\);|appliedHash: .*/g, ''),
  );
  const { evidence } = await stageOn(folder, testsNamed(['persistence/power-cut']));
  expect(evidence?.results).toMatchObject([{ finding: { harm: 'lost-write', needs: 'persistence' } }]);
});

test('the snapshots of a node without them are skipped', async () => {
  expect(outcomeOf(await stageOn(await starter('3.4'), testsNamed(['snapshots/restart-all'])))).toBe(
    'skipped',
  );
});
