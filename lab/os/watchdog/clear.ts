import { execFile } from 'node:child_process';
import { tmpdir } from 'node:os';
import { basename, resolve, sep } from 'node:path';
import { promisify } from 'node:util';
import { killMarked } from '../kill-all.ts';
import { killUser } from '../sandbox-user.ts';
import { killGroup, processGroupOf } from '../process-group.ts';
import { processesOf, type TreeRoot } from '../process-tree.ts';
import { removeRunDirectory } from '../run-directory.ts';

/** A resource that the watchdog cleans up when the lab is gone. */
export type Leftover =
  /**
   * Every process of a process group. Skipped if `pid` now belongs to a process with a different start time.
   */
  | { readonly kind: 'process-group'; readonly pid: number; readonly startTime: number }
  /** A node's command and all its descendants. */
  | ({ readonly kind: 'process-tree' } & TreeRoot)
  /** Every process with this `NAME=value` in its environment, even if it left its process group. */
  | { readonly kind: 'environment'; readonly variable: string }
  /** Every process of a sandbox user. */
  | { readonly kind: 'user'; readonly uid: number }
  /** A run's directory below the system's temporary directory. */
  | { readonly kind: 'directory'; readonly path: string }
  /**
   * A cleanup command to run with a timeout, such as the one that removes containers, networks and volumes.
   */
  | { readonly kind: 'command'; readonly argv: readonly [string, ...string[]] };

/**
 * A message from the lab to its watchdog. It registers a resource for cleanup (`guard`), unregisters one
 * (`release`), or has some cleaned up at once (`clear`). The watchdog responds to `clear` with the message's `id`.
 */
export type WatchdogMessage =
  | { readonly guard: Leftover; readonly id: number }
  | { readonly release: number }
  | { readonly clear: readonly number[]; readonly id: number };

const run = promisify(execFile);
/** Only ends a hang. It must exceed one clean-up command on a busy machine. */
const commandTimeoutMs = 30_000;

/**
 * Cleans up all resources, and resolves with the errors; one failure does not stop the rest. Directories are
 * removed last, because processes might otherwise still write to them.
 */
export async function clear(leftovers: readonly Leftover[]): Promise<Error[]> {
  const directories = leftovers.filter(({ kind }) => kind === 'directory');
  const others = leftovers.filter(({ kind }) => kind !== 'directory');
  const outcomes = [
    ...(await Promise.allSettled(others.map(clearOne))),
    ...(await Promise.allSettled(directories.map(clearOne))),
  ];
  return outcomes.flatMap((outcome) => (outcome.status === 'rejected' ? [outcome.reason as Error] : []));
}

async function clearOne(leftover: Leftover): Promise<void> {
  switch (leftover.kind) {
    case 'process-group':
      // Compare the start time too, because the pid may have been reused.
      if (processGroupOf(leftover.pid).startTime === leftover.startTime) await killGroup(leftover);
      return;
    case 'process-tree':
      return processesOf(leftover).kill();
    case 'environment':
      return killMarked(leftover.variable);
    case 'user':
      return killUser(leftover);
    case 'directory':
      return removeDirectory(leftover.path);
    case 'command':
      await run(leftover.argv[0], leftover.argv.slice(1), {
        timeout: commandTimeoutMs,
        killSignal: 'SIGKILL',
      });
      return;
  }
}

async function removeDirectory(path: string): Promise<void> {
  const absolute = resolve(path);
  if (!absolute.startsWith(tmpdir() + sep) || !basename(absolute).startsWith('raft-lab-')) {
    throw new Error(`refused to remove ${path}: it is not a run's directory below ${tmpdir()}`);
  }
  await removeRunDirectory(absolute);
}
