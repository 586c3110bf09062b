import { join } from 'node:path';
import { controlFile, eventsFile } from '../../disks/channel.ts';
import { RecordedDisk } from '../../disks/recorded-disk.ts';
import { recorderCommand } from '../../disks/recorder-command.ts';
import type { HostedNode } from '../supervisor/member.ts';
import { dataDirectory } from './node-volume.ts';

/** The path at which a container sees one of the recorder's files. */
const inside = (name: string): string => `/.raft-lab/${name}`;

/** Returns the mounts of a container whose node runs under the recorder, and the words to put before its command. */
export function containedRecorder({ disk, stepper }: Pick<HostedNode, 'disk' | 'stepper'>): {
  binds: string[];
  prefix: string[];
} {
  const recorded = disk instanceof RecordedDisk ? disk.options : undefined;
  const files = {
    recorder: (recorded ?? stepper?.options)?.program,
    [eventsFile]: recorded && join(recorded.channelFolder, eventsFile),
    [controlFile]: recorded && join(recorded.channelFolder, controlFile),
    steps: stepper?.options.socketPath,
  };
  return {
    binds: Object.entries(files).flatMap(([name, path]) =>
      path === undefined ? [] : `${path}:${inside(name)}:ro`,
    ),
    prefix: recorderCommand(inside('recorder'), {
      disk: recorded && [dataDirectory, inside(eventsFile), inside(controlFile)],
      socketPath: stepper && inside('steps'),
    }),
  };
}
