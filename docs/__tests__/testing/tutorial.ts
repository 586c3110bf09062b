/** Reads the tutorial's pages and solutions for their tests. */
import { execFileSync } from 'node:child_process';
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { readSteps } from '../../../lab/teach/tutorial/steps.ts';
import { labRoot } from '../../../lab/support/lab-root.ts';
import { stepsIn, type Step as Example } from './console.ts';
import { fencesIn, readPage } from './markdown.ts';

export const steps = await readSteps();
/** The page of each lab, relative to `docs/`. */
export const labPages = [...new Set(steps.map(({ link }) => link.replaceAll(/^docs\/|#.*/g, '')))];
export const languages = readdirSync(join(labRoot, 'examples/starters')).toSorted();
/** The languages with a patch for each step. The others have one for the whole tutorial. */
export const stepwiseLanguages = ['python', 'typescript'];
export const stepCommand = '../raft-lab verify';
/** Takes the place of a step's id for the starter without any patch. */
export const bareStarter = 'starter';

/** Returns the commands in a page's `console lab` blocks, each with the id of the last step heading above it. */
export function examplesIn(page: string): (Example & { readonly id: string })[] {
  const ids = readPage(page)
    .split('\n')
    .map((line) => /^## Step (\d+\.\d+):/.exec(line)?.[1]);
  return fencesIn(page)
    .filter(({ marks }) => marks.includes('lab'))
    .flatMap(({ line, text }) => {
      const id = ids.slice(0, line).findLast((each) => each !== undefined) ?? bareStarter;
      return stepsIn(text).map((example) => ({ id, ...example }));
    });
}

/** Returns the patches of a solution in order, relative to `examples/solved`. */
export function patchesOf(language: string): string[] {
  return stepwiseLanguages.includes(language)
    ? steps.map(({ id }) => `${language}/${id}.patch`)
    : [`${language}.patch`];
}

export function applyPatch(patch: string, cwd: string): void {
  execFileSync('git', ['apply', join(labRoot, 'examples/solved', patch)], { cwd, stdio: 'pipe' });
}
