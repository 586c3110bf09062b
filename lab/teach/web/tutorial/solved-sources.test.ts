import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { labRoot } from '../../../support/lab-root.ts';
import { substepsOf } from '../../tutorial/substeps.ts';
import { readSteps } from '../../tutorial/steps.ts';
import { languages } from '../runtime/languages.ts';
import { readSolutions } from './read-solutions.ts';
import { solvedSources } from './solved-sources.ts';
import { solutionOf } from './testing/tutorial-page.ts';

const steps = (await readSteps()).map((step) => ({
  id: step.id,
  substeps: substepsOf(step).map(({ id }) => id),
}));

test.each(['typescript', 'python'] as const)(
  'in %s, the page gets the same files from the substeps as Git does from the steps',
  async (language) => {
    const starter = await readFile(
      join(labRoot, 'examples/starters', language, languages[language].file),
      'utf8',
    );
    for (const last of ['1.1', '2.1', '6.5']) {
      const solutions = await readSolutions(
        language,
        steps.filter(({ id }) => id <= last),
      );
      expect(solvedSources(starter, solutions).at(-1)).toBe(await solutionOf(language, last));
    }
  },
);
