/** Finds Pyodide, which is too large to be part of the package. */
import { createRequire } from 'node:module';
import { dirname, join } from 'node:path';

/** What a browser loads. A page expects them in the folder `pyodide` beside it. */
export const pyodideFiles = [
  'pyodide.mjs',
  'pyodide.asm.mjs',
  'pyodide.asm.wasm',
  'pyodide-lock.json',
  'python_stdlib.zip',
];

/** Returns the folder of the npm package `pyodide`, if it is installed beside the lab or in the current project. */
export function findPyodide(): string | undefined {
  for (const from of [import.meta.filename, join(process.cwd(), 'package.json')])
    try {
      return dirname(createRequire(from).resolve('pyodide/package.json'));
    } catch {
      continue;
    }
  return undefined;
}
