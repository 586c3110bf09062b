/** The limits and permissions of a run's containers. */
import type { HostConfig } from 'dockerode';
import { diskBytesMax } from '../../disks/disk-limit.ts';

export const memoryMebibytes = 512;
const memoryBytes = memoryMebibytes * 1024 * 1024;
/**
 * The limit on a container's processes and threads together. Node.js uses about a dozen, and a Java virtual
 * machine about a hundred.
 */
const processesMax = 512;
/**
 * The CPU limit of a container. With only one CPU, the helper threads of Node.js would use up the quota, and
 * the kernel would throttle the Raft node for most of a heartbeat interval.
 */
const cpusMax = 2;
/** Four times the default of Linux: enough for a connection from every client and peer, and a store's files. */
const openFilesMax = 4_096;
const temporaryBytes = 64 * 1024 * 1024;

/**
 * The settings for every container: a read-only root file system, no Linux capabilities, no privilege
 * escalation, and resource limits that protect the other nodes.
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
  // Turn off the container engine's log files, which could fill the disk. The lab reads the output from an
  // attached stream instead.
  LogConfig: { Type: 'none', Config: {} },
  RestartPolicy: { Name: 'no' },
};

/**
 * Limits the size of each file that a node writes, which the kernel enforces immediately. The total size of
 * all files is only polled, so exceeding that limit is detected a little later.
 */
export const fileLimit: HostConfig = {
  Ulimits: [...(hardened.Ulimits ?? []), { Name: 'fsize', Soft: diskBytesMax, Hard: diskBytesMax }],
};

/** The CPU fields of the container engine's `/info` response. */
export interface EngineCpus {
  readonly NCPU: number;
  readonly CpuCfsQuota?: boolean;
}

/**
 * Returns a node's CPU limit, capped at the machine's CPU count because the container engine rejects a higher
 * one. Returns no limit if the engine cannot set one. That happens with rootless Docker on a system that does
 * not delegate the `cpu` cgroup controller.
 */
export function cpuLimit({ NCPU: cpus, CpuCfsQuota: canLimit = true }: EngineCpus): HostConfig {
  return canLimit ? { NanoCpus: Math.min(cpusMax, cpus) * 1e9 } : {};
}
