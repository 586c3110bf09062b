/** The limits and permissions of a run's containers. */
import type { HostConfig } from 'dockerode';
import { diskBytesMax } from '../disks/disk-limit.ts';

export const memoryMebibytes = 512;
const memoryBytes = memoryMebibytes * 1024 * 1024;
/**
 * Counts processes and threads together. Node uses about a dozen, and a Java virtual machine about a hundred.
 */
const processesMax = 512;
/**
 * With one CPU, Node's helper threads would use up the quota, and the node would be throttled for most of a
 * heartbeat interval.
 */
const cpusMax = 2;
const openFilesMax = 4_096;
const temporaryBytes = 64 * 1024 * 1024;

/**
 * A read-only root, no capabilities, no privilege escalation, and resource limits that protect the other
 * nodes.
 */
export const hardened: HostConfig = {
  ReadonlyRootfs: true,
  CapDrop: ['ALL'],
  SecurityOpt: ['no-new-privileges:true'],
  Memory: memoryBytes,
  MemorySwap: memoryBytes,
  PidsLimit: processesMax,
  Ulimits: [{ Name: 'nofile', Soft: openFilesMax, Hard: openFilesMax }],
  // Override the default `noexec`, because Java libraries such as RocksDB unpack native code into /tmp.
  Tmpfs: { '/tmp': `rw,exec,nosuid,nodev,size=${temporaryBytes},mode=1777` },
  // The lab reads output from the attached stream. A second copy in the engine's log files could fill the
  // disk.
  LogConfig: { Type: 'none', Config: {} },
  RestartPolicy: { Name: 'no' },
};

/**
 * The kernel limits the size of each file immediately. The total is polled, so exceeding it is detected a
 * little later.
 */
export const fileLimit: HostConfig = {
  Ulimits: [...(hardened.Ulimits ?? []), { Name: 'fsize', Soft: diskBytesMax, Hard: diskBytesMax }],
};

/** The CPU fields of an engine's `/info`. */
export interface EngineCpus {
  readonly NCPU: number;
  readonly CpuCfsQuota?: boolean;
}

/**
 * Returns a node's CPU limit. An engine rejects a limit above its number of CPUs. It rejects any limit if it
 * cannot set one, as with rootless Docker on a system that does not delegate the `cpu` cgroup controller.
 */
export function cpuLimit({ NCPU: cpus, CpuCfsQuota: canLimit = true }: EngineCpus): HostConfig {
  return canLimit ? { NanoCpus: Math.min(cpusMax, cpus) * 1e9 } : {};
}
