import { open } from 'node:fs/promises';
import type { HistoryEvent } from '../../formats/history/history.ts';
import { LabError } from '../../support/lab-error.ts';
import { ifPresent } from '../run-store/if-present.ts';

const lineFeed = 0x0a;
const chunkBytes = 2 ** 20;

/**
 * Tails a history file that another process may still be writing. Each call of the returned function reads
 * the complete lines that were added since the previous call. The call rejects with LabError `store` if a
 * line is not JSON. Events are not validated against their schema, because that would take too much CPU time
 * away from the run.
 * @param see called once for each event, in order
 */
export function followHistory(file: string, see: (event: HistoryEvent) => void): () => Promise<void> {
  let readBytes = 0;
  let lines = 0;
  const parsed = (line: string): HistoryEvent => {
    lines += 1;
    try {
      return JSON.parse(line) as HistoryEvent;
    } catch (cause) {
      throw new LabError('store', `${file}, line ${lines}, is not valid JSON.`, { cause });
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
        // If the buffer is full but has no line break, the line is too long for it, so double the buffer. A
        // line can be that long if it contains a node's output.
        if (end === -1) buffer = Buffer.allocUnsafe(2 * buffer.length);
        else for (const line of buffer.toString('utf8', 0, end).split('\n')) see(parsed(line));
        readBytes += end + 1;
      }
    } finally {
      await handle.close();
    }
  };
}
