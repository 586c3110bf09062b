/** Finds the processes that listen on a TCP port, by reading Linux's /proc. */
import { readdir, readlink } from 'node:fs/promises';
import { readListeners } from '../../network/socket-table.ts';
import type { ProcessStat } from '../../os/proc.ts';

/**
 * Returns the members of `processes` that listen on `port`. If there are none, returns:
 * - `outsider` if some other process listens on the port;
 * - `nobody` if no process listens on it;
 * - `unknown` if the lab cannot read the open files of one of `processes`.
 * @param networkOf a process in their network namespace
 */
export async function listenersOn(
  port: number,
  processes: readonly ProcessStat[],
  networkOf = process.pid,
): Promise<readonly ProcessStat[] | 'outsider' | 'nobody' | 'unknown'> {
  const sockets = socketsOn(port, networkOf);
  if (sockets.length === 0) return 'nobody';
  const files = await Promise.all(processes.map(({ pid }) => openFilesOf(pid)));
  const listeners = processes.filter((_, at) => files[at]?.some((file) => sockets.includes(file)));
  if (listeners.length > 0) return listeners;
  if (files.includes(undefined)) return 'unknown';
  // Check that the port still has a listener. The listener may have been one of `processes`, and may have
  // exited during the search.
  return socketsOn(port, networkOf).length > 0 ? 'outsider' : 'nobody';
}

/** Returns the sockets that listen on `port`, in the form `socket:[INODE]` that /proc/PID/fd uses. */
function socketsOn(port: number, networkOf: number): string[] {
  const listeners = readListeners(networkOf);
  return listeners.filter((listener) => listener.port === port).map(({ inode }) => `socket:[${inode}]`);
}

/**
 * Returns a process's open files, or undefined if the lab may not read them. That happens, for example, if
 * the program has file capabilities (`setcap`).
 */
async function openFilesOf(pid: number): Promise<string[] | undefined> {
  const emptyIfGone = (error: NodeJS.ErrnoException): never[] => {
    if (error.code === 'ENOENT' || error.code === 'ESRCH') return [];
    throw error;
  };
  try {
    const names = await readdir(`/proc/${pid}/fd`).catch(emptyIfGone);
    const links = names.map((name) => readlink(`/proc/${pid}/fd/${name}`).catch(emptyIfGone));
    return (await Promise.all(links)).flat();
  } catch {
    return undefined;
  }
}
