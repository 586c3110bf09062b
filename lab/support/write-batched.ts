import type { Writable } from 'node:stream';
// Not the global: the data must also be written if the user's test installs fake timers.
import { setTimeout } from 'node:timers';

/** Nobody follows the files of a pooled cluster while it runs. */
const batchMs = { followed: 50, pooled: 3_000 };

/**
 * Writes a chunk together with those of the next moments, or when the stream ends. Each write to a file wakes a
 * thread, which costs more than producing a line.
 */
export function writeBatched(stream: Writable, chunk: string | Buffer, isPooled = false): void {
  if (stream.writableCorked === 0) {
    stream.cork();
    const timer = setTimeout(() => stream.uncork(), isPooled ? batchMs.pooled : batchMs.followed);
    if (isPooled) timer.unref();
  }
  stream.write(chunk);
}
