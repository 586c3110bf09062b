import { createServer } from 'node:net';
import { LabError } from './lab-error.ts';

/**
 * Takes a machine-wide lock, or resolves with undefined if another process holds the lock. The lock is a
 * socket in Linux's abstract namespace, so the kernel releases it even if the holder is killed. Processes in
 * different network namespaces do not share locks, just as they do not share ports.
 */
export function lockName(name: string): Promise<Disposable | undefined> {
  return new Promise((resolve, reject) => {
    const server = createServer((socket) => socket.destroy());
    server.once('error', (error: NodeJS.ErrnoException) => {
      if (error.code === 'EADDRINUSE') resolve(undefined);
      else reject(new LabError('environment', `cannot lock ${name}: ${error.message}`, { cause: error }));
    });
    server.listen({ path: `\0raft-lab-${name}` }, () => {
      server.unref();
      resolve({ [Symbol.dispose]: () => void server.close() });
    });
  });
}
