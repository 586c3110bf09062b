import type { Writable } from 'node:stream';
// Not the global: the data must also be written if the user's test installs fake timers.
import { setTimeout } from 'node:timers';

const batchMs = 50;

/**
 * Writes a chunk together with those of the next moments, or when the stream ends. Each write to a file wakes a
 * thread, which costs more than producing a line.
 */
export function writeBatched(stream: Writable, chunk: string | Buffer): void {
  if (stream.writableCorked === 0) {
    stream.cork();
    setTimeout(() => stream.uncork(), batchMs);
  }
  stream.write(chunk);
}
