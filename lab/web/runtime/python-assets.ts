/** The Python code that surrounds the student's file in a browser. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { labRoot } from '../../support/lab-root.ts';

const starter = join(labRoot, 'examples/starters/python');

/** The text of each file, by its path in the starter. */
export const pythonFiles: Readonly<Record<string, string>> = Object.fromEntries(
  ['plumbing', 'simulation'].flatMap((folder) =>
    readdirSync(join(starter, folder))
      .filter((name) => name.endsWith('.py'))
      .map((name) => [`${folder}/${name}`, readFileSync(join(starter, folder, name), 'utf8')]),
  ),
);

export const pythonHost: string = readFileSync(
  join(labRoot, 'lab/web/runtime/worker/python-host.py'),
  'utf8',
);
