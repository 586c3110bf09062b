/** Checks that the course's pages, steps and solutions agree. `tutorial.system.test.ts` runs them. */
import { cpSync, globSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, test } from '@jest/globals';
import { scenarios } from '../../lab/teach/web/playground/scenarios/scenarios.ts';
import { labRoot } from '../../lab/support/lab-root.ts';
import { substepsOf } from '../../lab/teach/tutorial/substeps.ts';
import {
  applyPatch,
  bareStarter,
  examplesIn,
  labPages,
  languages,
  patchesOf,
  stepCommand,
  steps,
  stepwiseLanguages,
} from './testing/tutorial.ts';
import { linksIn, readPage } from './testing/markdown.ts';

describe.each(labPages.map((page, at) => ({ page, lab: at + 1 })))('lab $lab', ({ page, lab }) => {
  const own = steps.filter((step) => step.lab === lab);

  test('has four to six steps', () => {
    expect([4, 5, 6]).toContain(own.length);
  });

  test('has a section with hints for each step and substep', () => {
    const withHints = readPage(page)
      .split(/^(?=###? )/m)
      .filter((section) => section.includes('<summary>Hint'));
    const headings = own.flatMap((step) => [
      `## Step ${step.id}: ${step.title}`,
      ...substepsOf(step).map(({ id, title }) => `### Substep ${id}: ${title}`),
    ]);
    expect(readPage(page).match(/^(?:## Step|### Substep) .*/gm)).toEqual(headings);
    expect(withHints.map((section) => section.split('\n')[0])).toEqual(headings);
  });

  test('shows the command and its output once in each step', () => {
    const ids = [...(lab === 1 ? [bareStarter] : []), ...own.map(({ id }) => id)];
    expect(examplesIn(page)).toEqual(
      ids.map((id) => ({ id, command: stepCommand, output: expect.stringMatching(/\w/) })),
    );
  });

  test('has its diagram', () => {
    expect(linksIn(page)).toContain(`../pictures/lab-${lab}.svg`);
  });
});

describe('the solutions', () => {
  const folder = mkdtempSync(join(tmpdir(), 'raft-lab-solved-'));
  afterAll(() => rmSync(folder, { recursive: true }));

  test('have no missing or extra patch', () => {
    const found = globSync('**/*.patch', { cwd: join(labRoot, 'examples/solved') });
    const substeps = steps
      .flatMap(substepsOf)
      .flatMap(({ id }) => stepwiseLanguages.map((language) => `${language}/substeps/${id}.patch`));
    expect(found.toSorted()).toEqual([...languages.flatMap(patchesOf), ...substeps].toSorted());
  });

  test.each(languages)('apply in order to the starter in %s', (language) => {
    const node = join(folder, language);
    cpSync(join(labRoot, 'examples/starters', language), node, { recursive: true });
    for (const patch of patchesOf(language)) expect(() => applyPatch(patch, node)).not.toThrow();
  });
});

describe('the scenarios of the playground', () => {
  const names = scenarios.map(({ name }) => name);

  test('exist if a page names them', () => {
    const named = globSync('**/*.md', { cwd: join(import.meta.dirname, '..') }).flatMap(
      (page) => readPage(page).match(/(?<=raft-lab playground )(?!tutorial\b)\w[\w-]*/g) ?? [],
    );
    expect(named).toContain('figure-8');
    expect(named.filter((name) => !names.includes(name))).toEqual([]);
  });

  test('are all listed in playground.md', () => {
    expect(
      readPage('learn/playground.md')
        .match(/(?<=\| `)[\w-]+/g)
        ?.toSorted(),
    ).toEqual(names.toSorted());
  });
});
