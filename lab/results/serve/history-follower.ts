import { open } from 'node:fs/promises';
import type { HistoryEvent } from '../../formats/history/history.ts';
import { LabError } from '../../support/lab-error.ts';
import { ifPresent } from '../run-store/if-present.ts';

const lineFeed = 0x0a;
const chunkBytes = 2 ** 20;

/**
 * Reads a history while it is written, from another process too: its writer does nothing for it. Returns a
 * function that reads the lines that were added since its last call, up to the last whole one. They are not
 * validated: that would cost more than all the rest, on the machine of the run. It rejects with a `LabError`
 * `store` if a line is no JSON.
 * @param see is told every event, once and in order
 */
export function followHistory(file: string, see: (event: HistoryEvent) => void): () => Promise<void> {
  let readBytes = 0;
  let lines = 0;
  const parsed = (line: string): HistoryEvent => {
    lines += 1;
    try {
      return JSON.parse(line) as HistoryEvent;
    } catch (cause) {
      throw new LabError('store', `${file}, line ${lines}, is damaged.`, { cause });
    }
  };
  return async () => {
    const handle = await ifPresent(open(file));
    if (handle === undefined) return;
    try {
      let buffer = Buffer.allocUnsafe(chunkBytes);
      for (;;) {
        const { bytesRead } = await handle.read(buffer, 0, buffer.length, readBytes);
        const end = buffer.subarray(0, bytesRead).lastIndexOf(lineFeed);
        if (end === -1 && bytesRead < buffer.length) return;
        // A line may be longer than a chunk: a node's output is in some.
        if (end === -1) buffer = Buffer.allocUnsafe(2 * buffer.length);
        else for (const line of buffer.toString('utf8', 0, end).split('\n')) see(parsed(line));
        readBytes += end + 1;
      }
    } finally {
      await handle.close();
    }
  };
}
