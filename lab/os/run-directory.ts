/** The temporary directory of a process cluster. It contains the nodes' data and their disk images. */
import { execFile } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { readdir, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { hasLinuxFacilities } from '../support/linux-facilities.ts';

const run = promisify(execFile);
const directoryPrefix = 'raft-lab-';
const imagesPrefix = 'disks-';
const mountTable = '/proc/self/mounts';

export function runDirectoryOf(runId: string): string {
  return join(tmpdir(), `${directoryPrefix}${runId}`);
}

export function dataDirectoryIn(runDirectory: string, node: string): string {
  return join(runDirectory, node, 'data');
}

/**
 * Returns the folder for a run's disk images. The folder's name includes the machine's boot ID. This
 * identifies images from before a reboot, which are no longer mounted and can be deleted.
 */
export function imagesOf(runDirectory: string): string {
  return join(runDirectory, imagesPrefix + bootId());
}

/**
 * Removes the disk images of test runs that were interrupted by a reboot. Those runs had no chance to clean
 * up.
 */
export async function removeOldImages(): Promise<void> {
  const runs = (await readdir(tmpdir())).filter((name) => name.startsWith(directoryPrefix));
  for (const directory of runs.map((name) => join(tmpdir(), name))) {
    const names = await readdir(directory).catch((): string[] => []);
    const old = names.filter((name) => name.startsWith(imagesPrefix) && !name.endsWith(bootId()));
    for (const name of old) await rm(join(directory, name), { recursive: true, force: true });
  }
}

/** Unmounts the disks of a run whose processes have exited, and removes its directory. */
export async function removeRunDirectory(directory: string): Promise<void> {
  const mounted = mountPoints().filter((path) => path.startsWith(`${directory}/`));
  // Unmount lazily. The loop device is freed when the last process has closed its files.
  if (mounted.length > 0) await run('umount', ['-l', ...mounted]);
  await rm(directory, { recursive: true, force: true, maxRetries: 5 });
}

/** Returns all mount points that this process sees. Empty on systems other than Linux. */
function mountPoints(): string[] {
  if (!hasLinuxFacilities() || !existsSync(mountTable)) return [];
  const lines = readFileSync(mountTable, 'utf8').trim().split('\n');
  return lines.map((line) =>
    // The mount table escapes spaces and similar characters in octal.
    (line.split(' ')[1] ?? '').replace(/\\([0-7]{3})/g, (_, code: string) =>
      String.fromCharCode(Number.parseInt(code, 8)),
    ),
  );
}

function bootId(): string {
  return readFileSync('/proc/sys/kernel/random/boot_id', 'utf8').trim();
}
