import { fileURLToPath } from 'node:url';

/**
 * Returns the path of the module `name` in the folder of `moduleUrl`, for starting it as a process. The
 * extension is `.ts` when the lab runs from source, and `.js` otherwise.
 */
export function siblingModule(moduleUrl: string, name: string): string {
  return fileURLToPath(new URL(`${name}${moduleUrl.endsWith('.ts') ? '.ts' : '.js'}`, moduleUrl));
}

/**
 * Returns the Node options for a worker thread that runs `file`. From TypeScript source, it must load the workspace
 * packages from source too. This process does not always have that option, for example under Jest.
 */
export function threadArguments(file: string): string[] {
  return file.endsWith('.ts') ? [...process.execArgv, '--conditions=raft-lab:source'] : process.execArgv;
}
