/**
 * Runs a graded plan under load on a starter, with and without a bug.
 */
import { mkdtempDisposable, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { guestSimulator } from '../../sim/simulator/guest-simulator.ts';
import { buildGuest, edited, writeSolution } from '../../tutorial/testing/solution.ts';
import { searchPlan } from './search-plans.ts';

const campaignsWhileDeparting = 'this.config.index > this.commitIndex &&';

test.each([
  ['campaigns', campaignsWhileDeparting, 'pass'],
  ['does not campaign', 'false &&', 'fail'],
])('a starter that %s until its removal is committed', async (_, condition, verdict) => {
  await using folder = await mkdtempDisposable(join(tmpdir(), 'raft-lab-load-'));
  const { file, source } = await writeSolution('typescript', folder.path);
  await writeFile(file, edited(source, `${campaignsWhileDeparting} votersOf`, `${condition} votersOf`));
  const { program } = await buildGuest(folder.path);
  const run = await guestSimulator(program).run({
    plan: searchPlan('load', {}, 1),
    mode: { stalls: false, reliable: true },
  });
  expect(run.judgement.verdict).toBe(verdict);
});
