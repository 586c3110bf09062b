/** Stores the recording of a simulated run, so that `raft-lab check` can put it into the report again. */
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { gunzipSync, gzipSync } from 'node:zlib';
import type { Recording } from '../../formats/recording/recording.ts';

const recordingFile = 'recording.json.gz';

export function writeRecording(directory: string, recording: Recording): Promise<void> {
  return writeFile(join(directory, recordingFile), gzipSync(JSON.stringify(recording)));
}

/** Returns undefined if the file is missing or damaged. No verdict depends on it. */
export async function readRecording(directory: string): Promise<Recording | undefined> {
  try {
    return JSON.parse(gunzipSync(await readFile(join(directory, recordingFile))).toString()) as Recording;
  } catch {
    return undefined;
  }
}
