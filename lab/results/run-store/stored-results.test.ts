import { mkdtempDisposable, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { powerEstimate } from '../../check/notes/power-estimate.ts';
import { judge } from '../../check/verdict.ts';
import { features } from '../../formats/plan/features.ts';
import { generatePlan } from '../../formats/plan/generate/generate-plan.ts';
import { faultKinds } from '../../formats/plan/plan.ts';
import { renderResults } from '../report/results.ts';
import { smallRun, smallRunInfo } from '../report/testdata/small-run.ts';
import { readStoredResults, simulatorViolationIn, type StoredResults } from './stored-results.ts';

async function readBack(results: object): Promise<StoredResults | undefined> {
  await using folder = await mkdtempDisposable(join(tmpdir(), 'raft-lab-results-'));
  await writeFile(join(folder.path, 'results.json'), JSON.stringify(results));
  return await readStoredResults(folder.path);
}

const { plan, history } = smallRun({ stale: false });
const judgement = judge({ plan, history });
const plain = renderResults(judgement, smallRunInfo);

test('the power estimate is marked among the notes, and is dropped whatever its wording', async () => {
  const measured = generatePlan({
    seed: 1,
    nodes: 5,
    durationMs: 60_000,
    kinds: faultKinds,
    rate: 400,
    hasRounds: true,
  });
  const facts = { ...judgement.facts, plan: measured, features: new Set(features) };
  const notes = ['other', powerEstimate(facts) ?? ''];
  const results = renderResults({ ...judgement, facts }, { ...smallRunInfo, notes });
  expect(results).toMatchObject({ notes, powerEstimate: notes[1] });
  const reworded = { ...results, notes: ['other', 'reworded'], powerEstimate: 'reworded' };
  for (const stored of [results, reworded]) expect((await readBack(stored))?.notes).toEqual(['other']);
});

test('the wording identifies the estimate only in a file that does not mark it', async () => {
  const notes = ['Of 80 known bugs, a run detects 60.', 'This run finds fewer bugs than others.', 'other'];
  expect((await readBack({ ...plain, notes, powerEstimate: undefined }))?.notes).toEqual(['other']);
  expect((await readBack({ ...plain, notes }))?.notes).toEqual(notes);
});

const violation = { node: 'n1', message: 'At 1.00 s: n1 voted twice.', atNs: 7 };
const simViolation = { ...violation, invariant: 'one-vote-a-term' } as const;

test("the simulator's violation fails the run and is read back unchanged", async () => {
  const results = renderResults(judge({ plan, history, simViolation }), { ...smallRunInfo, cluster: 'sim' });
  expect(results).toMatchObject({ verdict: 'fail', cause: { rule: simViolation.invariant } });
  expect(simulatorViolationIn(await readBack(results), history)).toEqual(simViolation);
});
