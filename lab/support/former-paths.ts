/** Users' commands and rubrics name built-in rubrics and plans by the paths that these had up to 0.8.0. */
import { existsSync } from 'node:fs';
import { resolve } from 'node:path';

/** Returns where such a file is now, in the same clone or package. Any other path stays as it is. */
export function currentPath(path: string): string {
  const moved = resolve(path).replace(/\/(lab|dist)\/(?=grade\/rubrics?\/)/, '/$1/teach/');
  return !existsSync(path) && existsSync(moved) ? moved : path;
}
