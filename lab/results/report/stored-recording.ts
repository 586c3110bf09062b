/** Stores the recording of a simulated run, so that `raft-lab check` can put it into the report again. */
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { gunzipSync, gzipSync } from 'node:zlib';
import type { Recording } from '../../formats/recording/recording.ts';
import { usage } from '../../support/lab-error.ts';
import { redactDocument } from '../../support/secrets.ts';

const recordingFile = 'recording.json.gz';
/** The limit on the unpacked file. The lab parses it in memory, and embeds it in the report. */
export const recordingMebibytesMax = 256;

export function writeRecording(directory: string, recording: Recording): Promise<void> {
  return writeFile(join(directory, recordingFile), gzipSync(redactDocument(JSON.stringify(recording))));
}

/**
 * Returns undefined if the file is missing or damaged. No verdict depends on it.
 * @throws LabError `usage` if it unpacks to more than the limit
 */
export async function readRecording(directory: string): Promise<Recording | undefined> {
  const path = join(directory, recordingFile);
  try {
    const json = gunzipSync(await readFile(path), { maxOutputLength: recordingMebibytesMax * 2 ** 20 });
    return JSON.parse(json.toString()) as Recording;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ERR_BUFFER_TOO_LARGE') return undefined;
    throw usage(
      `${path} unpacks to more than ${recordingMebibytesMax} MiB, the limit for a recording. Delete that file, and check again: only the step-by-step view needs it.`,
    );
  }
}
