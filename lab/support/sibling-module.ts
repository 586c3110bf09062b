import { fileURLToPath } from 'node:url';

/**
 * Returns the path of the module `name` in the folder of `moduleUrl`, for starting it as a process. The
 * extension is `.ts` when the lab runs from source, and `.js` otherwise.
 */
export function siblingModule(moduleUrl: string, name: string): string {
  return fileURLToPath(new URL(`${name}${moduleUrl.endsWith('.ts') ? '.ts' : '.js'}`, moduleUrl));
}
