/** Turns the paths that a sandbox shows and hides into the arguments of bubblewrap. The innermost path decides. */
import { realpathSync, statSync } from 'node:fs';
import { dirname } from 'node:path';
import { isWithin } from '../../support/is-within.ts';

export interface Mount {
  readonly path: string;
  /** `private` is writable, but the changes stay in memory. */
  readonly access: 'hidden' | 'readable' | 'writable' | 'private';
}

/** For equal paths, the later access wins. */
const precedence: readonly Mount['access'][] = ['readable', 'hidden', 'writable', 'private'];
const everyoneMayEnter = 0o001;

/**
 * Leaves out the paths that do not exist. Each is mounted at its real path, because the recorder of power cuts compares
 * paths from inside and outside.
 * @param isOtherUser whether the command runs as a user who owns none of the folders on the way
 */
export function mountArguments(wanted: readonly Mount[], isOtherUser: boolean): string[] {
  const found = wanted
    .flatMap(({ path: given, access }) => {
      const path = realPathOf(given);
      if (path === undefined || path === '/') return [];
      const isOptional = access === 'readable' || access === 'hidden';
      return isOptional && isOtherUser && isClosed(dirname(path)) ? [] : [{ given, path, access }];
    })
    .toSorted(
      (a, b) => a.path.length - b.path.length || precedence.indexOf(a.access) - precedence.indexOf(b.access),
    );
  const mounts: Mount[] = [];
  const isShown = (path: string): boolean =>
    (mounts.findLast((mount) => isWithin(path, mount.path))?.access ?? 'hidden') !== 'hidden';
  for (const mount of found) {
    const { path, access } = mount;
    const isOverruled = found.some((other) => other.path === path && other.access === 'hidden');
    if (access === 'readable' ? !isShown(path) && !isOverruled : access !== 'hidden' || isShown(path))
      mounts.push(mount);
  }
  const links = new Map<string, string>();
  for (const { given, path } of found.toSorted((a, b) => a.given.length - b.given.length))
    if (isShown(path) && !isShown(given) && !links.keys().some((link) => isWithin(given, link)))
      links.set(given, path);
  return [
    ...mounts.flatMap(argumentsOf),
    ...links.entries().flatMap(([link, path]) => ['--symlink', path, link]),
  ];
}

function argumentsOf({ path, access }: Mount): string[] {
  switch (access) {
    case 'readable':
      return ['--ro-bind', path, path];
    case 'writable':
      return ['--bind', path, path];
    case 'private':
      return ['--overlay-src', path, '--tmp-overlay', path];
    case 'hidden':
      return statSync(path).isDirectory()
        ? ['--size', '1', '--tmpfs', path]
        : ['--ro-bind', '/dev/null', path];
  }
}

function realPathOf(path: string): string | undefined {
  try {
    return realpathSync.native(path);
  } catch {
    return undefined;
  }
}

function isClosed(folder: string): boolean {
  return (statSync(folder).mode & everyoneMayEnter) === 0 || (folder !== '/' && isClosed(dirname(folder)));
}
