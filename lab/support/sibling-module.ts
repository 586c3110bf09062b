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
 * packages from source too. This process's own options are left out, because `Worker` rejects those that apply to
 * the whole process, such as V8's.
 */
export function threadArguments(file: string): string[] {
  return file.endsWith('.ts')
    ? ['--conditions=raft-lab:source', '--disable-warning=ExperimentalWarning']
    : [];
}
