/** Names the settings of this machine that are known to break builds and nodes. They explain a failed control, and decide nothing. */
import { realpathSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fieldIn, readKernelFile, type ReadFile } from '../../../../os/limits/cgroups.ts';
import { isRoot } from '../../../../os/sandbox-user.ts';

/**
 * Returns each cause with its remedy.
 * @param copies the folder that holds the copies of submissions
 */
export function likelyCauses(copies: string, read: ReadFile = readKernelFile, asRoot = isRoot()): string[] {
  const mounts = read('/proc/self/mountinfo');
  return [
    ...(asRoot ? closedUmask(read('/proc/self/status')) : []),
    ...noexecMount(mounts, copies, 'the copies of the submissions', 'choose another --out'),
    ...noexecMount(mounts, tmpdir(), 'the temporary files', 'set TMPDIR to another folder'),
    ...limitedAddressSpace(read('/proc/self/limits')),
  ];
}

function closedUmask(status: string): string[] {
  const umask = /^Umask:\s+0(\d\d[1-7])$/m.exec(status)?.[1];
  if (umask === undefined || umask.endsWith('2')) return [];
  return [`The umask ${umask} closes the lab's folders to the submissions' users: run "umask 022".`];
}

function noexecMount(mounts: string, folder: string, content: string, remedy: string): string[] {
  const path = join(realpathSync(folder), '/');
  const [, top, options = ''] =
    [...mounts.matchAll(/^(?:\S+ ){4}(\S+) (\S+)/gm)].findLast(([, each = '']) =>
      path.startsWith(join(each.replaceAll(String.raw`\040`, ' '), '/')),
    ) ?? [];
  if (!options.split(',').includes('noexec')) return [];
  return [`${top} holds ${content}, and is mounted noexec: mount it with exec, or ${remedy}.`];
}

function limitedAddressSpace(limits: string): string[] {
  const bytes = fieldIn(limits, 'Max address space');
  if (bytes === undefined) return [];
  return [
    `The address space is limited (ulimit -v ${bytes / 1_024}), and runtimes reserve far more than they use: lift that limit.`,
  ];
}
