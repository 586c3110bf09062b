/**
 * Says whether the lab may use what only Linux offers: /proc, `ptrace`, loop devices, namespaces, abstract
 * sockets, and loopback addresses other than 127.0.0.1. `RAFT_LAB_LINUX=off` hides them on Linux, so that the
 * code for macOS can be tested there.
 */
import { LabError, usage } from './lab-error.ts';

const systemNames: Partial<Record<NodeJS.Platform, string>> = { darwin: 'macOS', win32: 'Windows' };

/**
 * Returns undefined if the facilities are there. Otherwise returns a clause that completes "… needs Linux,
 * and", such as "this is macOS".
 * @throws LabError `usage` if `RAFT_LAB_LINUX` has an unknown value
 */
export function whyNoLinux(
  platform = process.platform,
  setting = process.env.RAFT_LAB_LINUX ?? '',
): string | undefined {
  if (!['', 'auto', 'off'].includes(setting))
    throw usage(`RAFT_LAB_LINUX must be auto or off, but is ${JSON.stringify(setting)}.`);
  if (platform !== 'linux') return `this is ${systemNames[platform] ?? platform}`;
  return setting === 'off' ? 'RAFT_LAB_LINUX is off' : undefined;
}

/**
 * @param what the subject of "needs Linux"
 * @throws LabError `environment` if the facilities are missing
 */
export function requireLinux(what: string, remedy: string): void {
  const why = whyNoLinux();
  if (why !== undefined) throw new LabError('environment', `${what} needs Linux, and ${why}. ${remedy}`);
}

export function hasLinuxFacilities(): boolean {
  return whyNoLinux() === undefined;
}
