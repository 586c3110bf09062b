/**
 * Allows only one process per data directory. Two processes would interleave their log writes and overwrite
 * each other's votes.
 */
import { once } from 'node:events';
import { stat } from 'node:fs/promises';
import { createServer } from 'node:net';
import { StorageError } from './storage.ts';

/**
 * Locks the directory until the lock is disposed or the process exits, even by SIGKILL. The lock is a socket
 * in Linux's abstract namespace, so it leaves no stale file behind, and it is visible to every process in the
 * same network namespace. On systems other than Linux, this function does not lock anything.
 * @throws StorageError `in-use` if another process holds the lock, or `unreadable` if the directory is
 * missing.
 */
export async function lockDirectory(directory: string): Promise<AsyncDisposable> {
  const found = await stat(directory).catch((cause: unknown) => {
    throw new StorageError(
      'unreadable',
      `RAFT_DATA: expected an existing directory, but ${directory} cannot be used: ${String(cause)}.`,
      { cause },
    );
  });
  if (process.platform !== 'linux') return { [Symbol.asyncDispose]: () => Promise.resolve() };
  const server = createServer((socket) => socket.destroy());
  try {
    server.listen(`\0raft-lab-node/${found.dev}/${found.ino}`);
    await once(server, 'listening');
  } catch (cause) {
    if ((cause as NodeJS.ErrnoException).code !== 'EADDRINUSE') throw cause;
    throw new StorageError(
      'in-use',
      `RAFT_DATA: another process is using ${directory}. Stop that process, or give this node its own directory.`,
      { cause },
    );
  }
  server.unref();
  return { [Symbol.asyncDispose]: () => new Promise((resolve) => server.close(() => resolve())) };
}
