import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { livingProcesses } from '../../os/proc.ts';

/**
 * Lists everything that a process cluster has left on this machine: its directory, its node processes
 * (identified by `RAFT_DATA`), its proxy process, and its loop devices.
 */
export function leftoversOf(runId: string): string[] {
  const directory = join(tmpdir(), `raft-lab-${runId}`);
  const isOfRun = (variable: string) =>
    variable === `RAFT_LAB_RUN=${runId}` || variable.startsWith(`RAFT_DATA=${directory}/`);
  const processes = livingProcesses()
    .filter(({ pid }) => environmentOf(pid).some(isOfRun))
    .map(({ pid }) => `process ${pid}`);
  const devices = loopDevices().filter(({ image }) => image.startsWith(`${directory}/`));
  return [
    ...(existsSync(directory) ? [directory] : []),
    ...processes,
    ...devices.map(({ device }) => device),
  ];
}

/** Returns the loop devices in use, each with the path of its image. */
function loopDevices(): { readonly device: string; readonly image: string }[] {
  const names = readdirSync('/sys/block').filter((name) => name.startsWith('loop'));
  return names.flatMap((device) => {
    try {
      return [{ device, image: readFileSync(`/sys/block/${device}/loop/backing_file`, 'utf8') }];
    } catch {
      return [];
    }
  });
}

function environmentOf(pid: number): string[] {
  try {
    return readFileSync(`/proc/${pid}/environ`, 'latin1').split('\0');
  } catch {
    return [];
  }
}
