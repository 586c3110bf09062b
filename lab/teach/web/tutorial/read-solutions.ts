import { existsSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { labRoot } from '../../../support/lab-root.ts';
import type { ProgrammingLanguage } from '../runtime/languages.ts';
import type { Solution, StepInfo } from './content.ts';

/** Returns none in an instructor's copy of the repository that has no `examples/solved`. */
export async function readSolutions(
  language: ProgrammingLanguage,
  steps: readonly Pick<StepInfo, 'id' | 'substeps'>[],
): Promise<Solution[]> {
  const folder = join(labRoot, 'examples/solved', language);
  if (!existsSync(folder)) return [];
  const names = steps.flatMap(({ id, substeps }) =>
    substeps.length === 0 ? id : substeps.map((substep) => `substeps/${substep}`),
  );
  return Promise.all(
    names.map(async (name) => ({
      id: basename(name),
      patch: await readFile(join(folder, `${name}.patch`), 'utf8'),
    })),
  );
}
