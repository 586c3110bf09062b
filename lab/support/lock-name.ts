import { createServer } from 'node:net';
import { LabError } from './lab-error.ts';

/**
 * Locks a name on this machine, or resolves with undefined while another process holds it. The lock is a
 * socket of Linux's abstract namespace: the kernel releases it however its owner ends. It reaches as far as
 * ports do, one network namespace.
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
