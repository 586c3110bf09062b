import { existsSync } from 'node:fs';
import { isRoot } from '../../os/sandbox-user.ts';

/** Whether the lab can mount loop devices on this machine. */
export function hasLoopDevices(): boolean {
  return isRoot() && existsSync('/dev/loop-control');
}
