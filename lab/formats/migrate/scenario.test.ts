import { mkdtempDisposable, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { generatePlan } from '../plan/generate/generate-plan.ts';
import { readPlanFile, readStoredPlan } from '../plan/read-plan-file.ts';
import { isShrunkPlan, savedKindOf } from '../plan/scenario/shrunk.ts';
import { migrateScenarioFile } from './scenario.ts';

const base = generatePlan({ seed: 1, nodes: 5, durationMs: 1_000, kinds: [], rate: 1 });

const combination = `let a = follower
kill a
heal
restart
let behind = minority except leader a
isolate behind
write before
let ahead = minority except behind a
isolate ahead
heal behind
write after
read-back
`;

test.each(['', '# a node crashes; then it restarts\n', '# Every majority needs a for this write.\n'])(
  'the lines decide whether a file is a saved combination, and not the comment %j',
  (comment) => {
    const own = `${comment}isolate n1\nkill n1\nheal\nrestart`;
    expect(migrateScenarioFile(own, {})).toBe(own);
    expect(migrateScenarioFile(comment + combination, {})).toContain('\ntry heal\n');
  },
);

test("a user's file runs as it is written, even if it ends like a combination", async () => {
  await using folder = await mkdtempDisposable(join(tmpdir(), 'raft-lab-upgrade-'));
  const file = join(folder.path, 'mine.scenario');
  await writeFile(file, `nodes 5\n${combination.replace('kill a\nheal\nrestart', 'isolate a\nheal')}`);
  expect((await readPlanFile(file, base)).scenarios?.[0]?.text).toContain('\nheal\n');
});

test('a scenario that only a comment marks as shrunk is shrunk, in its file and in a plan', async () => {
  const run = join(import.meta.dirname, 'testdata/4b30e0a2/runs/simulated-episode');
  for (const plan of [
    await readPlanFile(join(run, 'failed.scenario'), base),
    await readStoredPlan(join(run, 'plan.json')),
  ]) {
    expect(isShrunkPlan(plan)).toBe(true);
    expect(savedKindOf(plan)).toBeUndefined();
  }
});
