/** Names the settings of this machine that are known to break builds and nodes. They explain a failed control, and decide nothing. */
import { realpathSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { fieldIn, readKernelFile, type ReadFile } from '../../../../os/limits/cgroups.ts';
import { isWithin } from '../../../../support/is-within.ts';

/**
 * Returns each cause with its remedy.
 * @param copies the folder that holds the copies of submissions
 */
export function likelyCauses(copies: string, read: ReadFile = readKernelFile): string[] {
  return [
    ...noexecMount(read('/proc/self/mountinfo'), copies),
    ...limitedAddressSpace(read('/proc/self/limits')),
  ];
}

function noexecMount(mounts: string, copies: string): string[] {
  const path = realpathSync(copies);
  const [, top, options = ''] =
    [...mounts.matchAll(/^(?:\S+ ){4}(\S+) (\S+)/gm)].findLast(([, each = '']) =>
      isWithin(path, each.replaceAll(String.raw`\040`, ' ')),
    ) ?? [];
  if (!options.split(',').includes('noexec')) return [];
  const setting = isWithin(path, realpathSync(tmpdir())) ? 'TMPDIR' : '--out';
  return [
    `${top} holds the copies of the submissions, and is mounted noexec: mount it with exec, or choose another ${setting}.`,
  ];
}

function limitedAddressSpace(limits: string): string[] {
  const bytes = fieldIn(limits, 'Max address space');
  if (bytes === undefined) return [];
  return [
    `The address space is limited (ulimit -v ${bytes / 1_024}), and runtimes reserve far more than they use: lift that limit.`,
  ];
}
