/** Reads the limits that the machine sets for the lab and its nodes, and how much of each is left. */
import { readdirSync, readlinkSync, statfsSync, type StatsFs } from 'node:fs';
import { availableParallelism, tmpdir, totalmem } from 'node:os';
import { processIds, readStat, realUserOf } from '../proc.ts';
import { cgroupFolders, fieldIn, numberIn, readKernelFile, type ReadFile } from './cgroups.ts';

export type Resource = 'memory' | 'disk' | 'threads' | 'files';

export interface Limit {
  readonly resource: Resource;
  /** A phrase such as "the limit on open files (ulimit -n 200)". */
  readonly name: string;
  /** In bytes, threads or files. */
  readonly total: number;
  readonly free: number;
  /** Set for a disk whose files take up memory. */
  readonly isInMemory?: boolean;
}

export const mebibyte = 2 ** 20;
const tmpfsType = 0x01_02_19_94;
/** With this many threads to spare, it is not worth reading every process to learn whose the others are. */
const ampleThreads = 4_096;

const inMebibytes = (bytes: number): string => `${Math.round(bytes / mebibyte)} MiB`;

export class Machine {
  /** The cores that the lab may use, by its affinity and its CPU quota. It can be a fraction. */
  readonly cores: number;
  /** The limit of each process. Node has raised it to the hard limit, and its children inherit that. */
  readonly openFilesMax: number;
  readonly #read: ReadFile;
  readonly #memoryGroups: readonly string[];
  readonly #pidsGroups: readonly string[];
  readonly #userThreadsMax: number | undefined;
  readonly #hasUserNamespace: boolean;

  constructor(read = readKernelFile, uid = process.getuid?.()) {
    this.#read = read;
    this.#memoryGroups = cgroupFolders('memory', read);
    this.#pidsGroups = cgroupFolders('pids', read);
    const quotas = cgroupFolders('cpu', read).map((folder) => {
      const v1 = `${read(`${folder}/cpu.cfs_quota_us`)} ${read(`${folder}/cpu.cfs_period_us`)}`;
      const [, quota, period] = /^(\d+)\s+(\d+)/.exec(read(`${folder}/cpu.max`) || v1) ?? [];
      return quota === undefined ? Infinity : Number(quota) / Number(period);
    });
    this.cores = Math.min(availableParallelism(), ...quotas);
    const limits = read('/proc/self/limits');
    this.openFilesMax = fieldIn(limits, 'Max open files') ?? Infinity;
    const users = read('/proc/self/uid_map');
    this.#hasUserNamespace = /\d/.test(users) && !/^\s*0\s+0\s+4294967295/.test(users);
    // The kernel does not apply this limit to the machine's root.
    this.#userThreadsMax =
      uid === 0 && !this.#hasUserNamespace ? undefined : fieldIn(limits, 'Max processes');
  }

  /** Returns the limits that all processes share. A limit that cannot be read is left out. */
  limits(): Limit[] {
    return [...this.#memory(), ...this.#threads(), ...diskSpace('TMPDIR', tmpdir())];
  }

  /** Returns what is left for the process that has the most open files. */
  openFiles(pids: readonly number[]): Limit[] {
    const total = this.openFilesMax;
    if (total === Infinity) return [];
    const free = Math.max(0, total - Math.max(...[process.pid, ...pids].map(openFilesOf)));
    return [{ resource: 'files', name: `the limit on open files (ulimit -n ${total})`, total, free }];
  }

  /** Returns how often the kernel has killed a process for memory, and refused a thread. Only a rise means anything. */
  refusals(): Partial<Record<Resource, number>> {
    const [memory, read] = [this.#memoryGroups[0], this.#read];
    const events = memory && (read(`${memory}/memory.events`) || read(`${memory}/memory.oom_control`));
    const kills = fieldIn(events ?? '', 'oom_kill') ?? fieldIn(read('/proc/vmstat'), 'oom_kill');
    // Depending on its version, the kernel counts a refusal in the group of the process, or in that of the limit.
    const refused = this.#pidsGroups
      .filter((folder, level) => level === 0 || numberIn(read(`${folder}/pids.max`)) !== undefined)
      .flatMap((folder) => fieldIn(read(`${folder}/pids.events`), 'max') ?? []);
    return {
      ...(kills !== undefined && { memory: kills }),
      ...(refused.length > 0 && { threads: refused.reduce((sum, count) => sum + count) }),
    };
  }

  /** Returns the memory of the whole machine, which the containers of a local engine share too. */
  wholeMemory(): Limit {
    const info = this.#read('/proc/meminfo');
    const total = 1_024 * (fieldIn(info, 'MemTotal') ?? totalmem() / 1_024);
    // Other systems count their caches as used, so their figure says nothing.
    const free = 1_024 * (fieldIn(info, 'MemAvailable') ?? total / 1_024);
    return { resource: 'memory', name: `the machine's memory (${inMebibytes(total)})`, total, free };
  }

  #memory(): Limit[] {
    const whole = this.wholeMemory();
    return [whole, ...this.#memoryGroups.flatMap((folder) => this.#groupMemory(folder, whole.total))];
  }

  #groupMemory(folder: string, machineBytes: number): Limit[] {
    const numberOf = (file: string): number | undefined => numberIn(this.#read(`${folder}/memory.${file}`));
    // Above `high`, the kernel slows the processes down until they seem to hang.
    const total = Math.min(...['max', 'high', 'limit_in_bytes'].map((file) => numberOf(file) ?? Infinity));
    const used = total < machineBytes ? (numberOf('current') ?? numberOf('usage_in_bytes')) : undefined;
    if (used === undefined) return [];
    const stat = this.#read(`${folder}/memory.stat`);
    const bytesOf = (name: string): number => fieldIn(stat, `total_${name}`) ?? fieldIn(stat, name) ?? 0;
    const reclaimable = bytesOf('inactive_file') + bytesOf('active_file') + bytesOf('slab_reclaimable');
    const name = `the memory limit of the container or cgroup (${inMebibytes(total)})`;
    return [{ resource: 'memory', name, total, free: total - used + reclaimable }];
  }

  #threads(): Limit[] {
    const limit = (setting: string, total: number, used: number): Limit => ({
      resource: 'threads',
      name: `the limit on processes and threads (${setting} ${total})`,
      total,
      free: total - used,
    });
    const ofGroups = this.#pidsGroups.flatMap((folder) => {
      const total = numberIn(this.#read(`${folder}/pids.max`));
      return total === undefined
        ? []
        : limit('pids.max', total, numberIn(this.#read(`${folder}/pids.current`)) ?? 0);
    });
    const total = this.#userThreadsMax;
    if (total === undefined) return ofGroups;
    const all = Number(/\/(\d+)/.exec(this.#read('/proc/loadavg'))?.[1] ?? 0);
    return [...ofGroups, limit('ulimit -u', total, total - all > ampleThreads ? all : this.#userThreads())];
  }

  /** A user namespace counts only its own threads, and those of the namespaces within it. */
  #userThreads(): number {
    return processIds()
      .filter(
        (pid) => realUserOf(pid) === process.getuid?.() && (!this.#hasUserNamespace || isInspectable(pid)),
      )
      .reduce((sum, pid) => sum + (readStat(pid)?.threads ?? 0), 0);
  }
}

let shared: Machine | undefined;

export function thisMachine(): Machine {
  return (shared ??= new Machine());
}

type StatDisk = (folder: string) => Pick<StatsFs, 'frsize' | 'blocks' | 'bavail' | 'type'>;

/** @param label how the user knows the folder */
export function diskSpace(label: string, folder: string, stat: StatDisk = statfsSync): Limit[] {
  try {
    const { frsize, blocks, bavail, type } = stat(folder);
    const total = frsize * blocks;
    const name = `the disk space of ${label} (${folder}, ${inMebibytes(total)})`;
    // Some virtual file systems report no size.
    return total > 0
      ? [{ resource: 'disk', name, total, free: frsize * bavail, isInMemory: type === tmpfsType }]
      : [];
  } catch {
    return [];
  }
}

function openFilesOf(pid: number): number {
  try {
    return readdirSync(`/proc/${pid}/fd`).length;
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === 'EMFILE' ? Infinity : 0;
  }
}

/** The kernel hides this link from a process in another user namespace, unless that is an ancestor. */
function isInspectable(pid: number): boolean {
  try {
    return readlinkSync(`/proc/${pid}/ns/user`) !== '';
  } catch {
    return false;
  }
}
