import { mkdtempDisposable, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { readRubricProgress } from '../../../stages/progress.ts';
import { defaultRubric, readRubric } from '../rubric/read-rubric.ts';
import type { Part } from '../rubric/rubric.ts';
import { partsLeft } from './verify-stages.ts';

const keysOf = (parts: readonly Part[]) =>
  parts.flatMap(({ name, items }) => items.map((item) => `${name}/${item.name}`));

test('resumes from the drill.json of an earlier release', async () => {
  await using store = await mkdtempDisposable(join(tmpdir(), 'raft-lab-parts-'));
  const marks = ['contract/starts', 'contract/registers', 'skipped:contract/refusals'];
  await writeFile(join(store.path, 'drill.json'), JSON.stringify({ '--cmd a': marks }));
  const rubric = await readRubric(defaultRubric);
  const progress = await readRubricProgress(store.path, '--cmd a');
  expect([...progress.outcomes.values()]).toEqual(['passed', 'passed', 'skipped']);
  expect(keysOf(partsLeft(rubric.parts, { progress, isSelected: false }).slice(0, 1))).toEqual([
    'contract/refusals',
  ]);
  expect(partsLeft(rubric.parts, { progress, isSelected: true })).toEqual(rubric.parts);
  expect((await readRubricProgress(store.path, '--cmd b')).outcomes.size).toBe(0);

  progress.outcomes.clear();
  await progress.save();
  expect((await readRubricProgress(store.path, '--cmd a')).outcomes.size).toBe(0);
});
