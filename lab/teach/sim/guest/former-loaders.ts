/** Recognizes the starters of earlier releases that do not load all of a student's files again for each node. */
import type { Manifest } from '../../../formats/manifest.ts';
import { readHelpers } from '../../sources/helper-files.ts';
import { readSource, readStarter } from '../../sources/starters.ts';

const loaders = [
  { language: 'python', path: 'simulation/loader.py', missed: /\// },
  { language: 'typescript', path: 'simulation/main.ts', missed: /(?<!\.ts)$/ },
];

export async function keepsHelpers(folder: string, { steps }: Manifest): Promise<boolean> {
  for (const { language, path, missed } of steps === true ? loaders : []) {
    const loader = await readSource(folder, path);
    if (loader === undefined) continue;
    const starter = await readStarter(language);
    if (loader === (await readSource(starter.folder, path))) return false;
    return (await readHelpers(folder, starter)).some((helper) => missed.test(helper.path));
  }
  return false;
}
