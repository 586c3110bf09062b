import { mkdtemp } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { RecordedDisk } from '../../disks/recorded-disk.ts';
import { workingRecorder } from '../../disks/working-recorder.ts';

export { runRecorded } from '../../disks/working-recorder.ts';

/** Mounts a recorded disk on an existing directory, whose files count as flushed. */
export async function recordedDisk(directory: string): Promise<RecordedDisk & AsyncDisposable> {
  const program = await workingRecorder();
  const channelFolder = await mkdtemp(join(tmpdir(), 'recorder-channel-'));
  const disk = new RecordedDisk({ program, directory, channelFolder });
  await disk.mount();
  return Object.assign(disk, { [Symbol.asyncDispose]: () => disk.remove() });
}

/** A shell command that exits if the recorder is tracing the shell. */
export const refuseRecorder =
  'while read -r key value; do [ "$key" != TracerPid: ] || [ "$value" = 0 ] || exit 1; done </proc/$$/status';
