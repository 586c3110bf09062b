/** Names what a machine lacks for namespaces, and the remedy. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { LabError, messageOf } from '../../../support/lab-error.ts';
import { toolEnvironment } from '../../../os/spawner/spawn.ts';

const packages = { ip: 'iproute2', nft: 'nftables', unshare: 'util-linux', nsenter: 'util-linux' };

/** SYS_ADMIN alone is not enough: the set-up also needs NET_ADMIN, and a /proc/sys that is not read-only. */
const containerRemedy = 'Inside a container: start it with "--privileged".';

export const allowNamespaces = [
  'On Ubuntu 23.10 and newer: "sudo sysctl kernel.apparmor_restrict_unprivileged_userns=0".',
  'If user namespaces are disabled: "sudo sysctl user.max_user_namespaces=15000".',
  containerRemedy,
].join(' ');

export const namespaceRemedy = [
  'Run the nodes in containers (--image), or allow namespaces.',
  allowNamespaces,
  'If unshare is missing: install util-linux (docs/reference/troubleshooting.md).',
].join(' ');

/** @throws LabError `environment` */
export function requireNetworkTools(path = toolEnvironment().PATH ?? ''): void {
  const missing = Object.entries(packages).filter(
    ([program]) => !path.split(':').some((folder) => existsSync(join(folder, program))),
  );
  if (missing.length === 0) return;
  const programs = missing.map(([program]) => `"${program}"`).join(' and ');
  const names = [...new Set(missing.map(([, name]) => name))].join(' ');
  throw new LabError(
    'environment',
    `Transparent links need ${programs}, which the PATH lacks. On Debian or Ubuntu, run "sudo apt install ${names}".`,
  );
}

export function namespaceRefused(cause: unknown): never {
  const problem = `Transparent links need network namespaces, and this machine refused one (${messageOf(cause)}).`;
  throw new LabError('environment', `${problem} ${namespaceRemedy}`, { cause });
}

export function setupRefused(cause: unknown): never {
  if (/read-only file system|not permitted|permission denied/i.test(messageOf(cause)))
    namespaceRefused(cause);
  throw new LabError(
    'environment',
    `Transparent links need the kernel's NAT and virtual Ethernet, and their set-up failed (${messageOf(cause)}). Load them with "sudo modprobe -a veth nft_chain_nat nft_nat". ${containerRemedy}`,
    { cause },
  );
}
