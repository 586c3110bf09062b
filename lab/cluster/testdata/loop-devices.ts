import { existsSync } from 'node:fs';
import { isRoot } from '../process/sandbox-user.ts';

/** Whether the lab can mount loop disks on this machine, which power cuts need. */
export function hasLoopDevices(): boolean {
  return isRoot() && existsSync('/dev/loop-control');
}
