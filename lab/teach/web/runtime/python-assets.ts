/** The Python code that surrounds the student's file in a browser. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { labRoot } from '../../../support/lab-root.ts';
import { ownFiles } from '../../../support/own-files.ts';

const starter = join(labRoot, 'examples/starters/python');

/** The text of each file, by its path in the starter. */
export const pythonFiles: Readonly<Record<string, string>> = Object.fromEntries(
  ownFiles(starter)
    .filter((path) => /^(?:plumbing|simulation)\//.test(path))
    .map((path) => [path, readFileSync(join(starter, path), 'utf8')]),
);

export const pythonHost: string = readFileSync(
  join(labRoot, 'lab/teach/web/runtime/worker/python-host.py'),
  'utf8',
);
