import { mkdtempDisposable, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { readRubricProgress } from '../../../stages/progress.ts';
import { jobContents } from '../work/journal.ts';
import { itemSelection } from './item-selection.ts';
import { partsLeft } from './part-stages.ts';
import { courseRubric, defaultRubric, readRubric } from './read-rubric.ts';
import { caseNamesOf, type Part } from './rubric.ts';

const keysOf = (parts: readonly Part[]) =>
  parts.flatMap(({ name, items }) => items.map((item) => `${name}/${item.name}`));

test.each([defaultRubric, courseRubric])(
  'the parts select the test cases and plans that grade has (%#)',
  async (file) => {
    const rubric = await readRubric(file);
    const selections = rubric.parts.flatMap((part) =>
      part.items.map((item) => ({ key: `${part.name}/${item.name}`, ...itemSelection(part, item) })),
    );
    expect(selections.flatMap(({ cases }) => cases.map(({ name }) => name)).toSorted()).toEqual(
      caseNamesOf(rubric),
    );
    expect(selections.flatMap(({ key, plans }) => plans.map(({ plan }) => `${key}/${plan.seed}`))).toEqual(
      [...jobContents(rubric).keys()].filter((job) => /\/\d+$/.test(job)),
    );
  },
);

test('resumes from the drill.json of an earlier release, always with the first item', async () => {
  await using store = await mkdtempDisposable(join(tmpdir(), 'raft-lab-parts-'));
  const marks = ['contract/starts', 'contract/registers', 'skipped:contract/refusals'];
  await writeFile(join(store.path, 'drill.json'), JSON.stringify({ '--cmd a': marks }));
  const rubric = await readRubric(defaultRubric);
  const progress = await readRubricProgress(store.path, '--cmd a');
  expect([...progress.outcomes.values()]).toEqual(['passed', 'passed', 'skipped']);
  expect(keysOf(partsLeft(rubric, { progress }).slice(0, 1))).toEqual([
    'contract/starts',
    'contract/refusals',
  ]);
  expect(partsLeft(rubric, { progress, only: ['contract'] })).toEqual(rubric.parts.slice(0, 1));
  expect((await readRubricProgress(store.path, '--cmd b')).outcomes.size).toBe(0);

  progress.outcomes.clear();
  await progress.save();
  expect((await readRubricProgress(store.path, '--cmd a')).outcomes.size).toBe(0);
});
