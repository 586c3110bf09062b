/** Finds the control groups of this process. A limit on any of their ancestors applies too. */
import { readFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { hasLinuxFacilities } from '../../support/linux-facilities.ts';
import { withoutStack } from '../../support/without-stack.ts';

/** Returns the text of a file of the kernel, or an empty string. */
export type ReadFile = (path: string) => string;

export const readKernelFile: ReadFile = (path) => {
  if (!hasLinuxFacilities()) return '';
  try {
    return withoutStack(() => readFileSync(path, 'utf8'));
  } catch {
    return '';
  }
};

/** Returns the folder of this process's group, and then those of its visible ancestors, in cgroup v1 or else v2. */
export function cgroupFolders(controller: 'memory' | 'pids' | 'cpu', read: ReadFile): string[] {
  const groups = [...read('/proc/self/cgroup').matchAll(/^\d+:(.*?):(.*)$/gm)];
  const v1 = groups.find(([, controllers = '']) => controllers.split(',').includes(controller));
  const group = (v1 ?? groups.find(([, controllers]) => controllers === ''))?.[2];
  const mounts = read('/proc/self/mountinfo').matchAll(
    /^\S+ \S+ \S+ (\S+) (\S+) .* - (cgroup2?) \S+ (\S+)$/gm,
  );
  const [, root, top] =
    [...mounts].findLast(([, , , type, options = '']) =>
      v1 === undefined ? type === 'cgroup2' : options.split(',').includes(controller),
    ) ?? [];
  if (group === undefined || root === undefined || top === undefined) return [];
  const below = relative(root, group);
  const folders = [top];
  if (!below.startsWith('..'))
    for (let path = below; path !== '' && path !== '.'; path = dirname(path))
      folders.splice(-1, 0, join(top, path));
  return folders;
}

/** Returns the number that a file starts with. Undefined for `max`, and for a missing file. */
export function numberIn(text: string): number | undefined {
  const number = Number.parseInt(text, 10);
  return Number.isNaN(number) ? undefined : number;
}

/** Returns the number after `name` in a file with one name on each line. */
export function fieldIn(text: string, name: string): number | undefined {
  return numberIn(new RegExp(`^${name}:?\\s+(\\S+)`, 'm').exec(text)?.[1] ?? '');
}
