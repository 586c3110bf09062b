import { createWriteStream } from 'node:fs';
import { readHistory } from '../formats/history/read-history.ts';
import { writeError, type LabError } from '../support/lab-error.ts';
import { writeBatched } from '../support/write-batched.ts';
import type { HistorySink } from './recorder.ts';
import { redactDocument } from '../support/secrets.ts';

/**
 * Returns a sink that writes the history to a file, one JSON object per line.
 * @param onFailure is called once if a write fails. The lines written before the failure stay in the file
 */
export function historyFile(
  path: string,
  onFailure: (error: LabError) => void,
  isPooled = false,
): HistorySink {
  const stream = createWriteStream(path, { flags: 'wx' });
  let failure: LabError | undefined;
  stream.on('error', (cause) => {
    const advice = 'The history up to that point is kept.';
    failure ??= writeError(`cannot write ${path}`, cause, advice);
    onFailure(failure);
  });
  return {
    append(line) {
      if (failure === undefined) writeBatched(stream, `${redactDocument(line)}\n`, isPooled);
    },
    async close() {
      if (failure === undefined) {
        await new Promise<void>((resolve) => {
          stream.once('error', () => resolve());
          stream.end(resolve);
        });
      }
      if (failure !== undefined) throw failure;
    },
    read: () => readHistory(path),
  };
}
