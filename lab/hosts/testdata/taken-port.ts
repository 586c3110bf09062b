import { once } from 'node:events';
import { createServer } from 'node:net';
import { reservePorts } from '../process/ports.ts';

/**
 * Finds four consecutive free ports, and returns the first. Occupies the third port until the result is
 * disposed of.
 */
export async function rangeWithTakenPort(): Promise<{ readonly firstPort: number } & AsyncDisposable> {
  const range = await reservePorts(4, undefined, Math.random);
  const server = createServer().listen(range.first + 2, '127.0.0.1');
  await once(server, 'listening');
  range[Symbol.dispose]();
  return { firstPort: range.first, [Symbol.asyncDispose]: () => server[Symbol.asyncDispose]() };
}
