/** Measures the processes that descend from this one, which include those of further drivers. */
import { fileLockLimitOf, programNameOf, readProc, type ProcessStat } from '../proc.ts';
import { ProcessSearch, type ProcessTest } from '../process-search.ts';
import { fieldIn } from './cgroups.ts';

export interface ProcessUse {
  readonly pid: number;
  /** The tag of a node's incarnation (`process-tree.ts`), a process of the lab, or a helper such as a client program. */
  readonly owner: number | 'lab' | 'helper';
  /** Without mapped files, which the nodes share and the kernel can reclaim. */
  readonly memory: number;
  readonly threads: number;
  /** The CPU time since the previous reading. */
  readonly cpuMs: number;
}

interface Seen extends Omit<ProcessUse, 'cpuMs'> {
  readonly startTime: number;
  /** The resident pages when `owner` and `memory` were read. They change when the process executes another program. */
  readonly pages: number;
  readonly totalCpuMs: number;
}

/** The memory of a process is read again once its resident pages have changed by this share. */
const pagesTolerance = 0.03;

const descends: ProcessTest = ({ parent }, found) => parent === process.pid || found.has(parent);

export function descendants(): ProcessStat[] {
  return new ProcessSearch(descends, descends).sample();
}

export function processUseMeter(): () => ProcessUse[] {
  const [ownTag, ownName] = [fileLockLimitOf(process.pid), programNameOf(process.pid)];
  const ownerOf = (pid: number): ProcessUse['owner'] => {
    const tag = fileLockLimitOf(pid);
    if (tag !== undefined && tag !== ownTag) return tag;
    return programNameOf(pid) === ownName ? 'lab' : 'helper';
  };
  let last = new Map<number, Seen>();
  return () => {
    const before = last;
    last = new Map();
    return descendants().map(({ pid, startTime, threads, pages: pagesNow, cpuMs: totalCpuMs }) => {
      const known = before.get(pid)?.startTime === startTime ? before.get(pid) : undefined;
      const isCurrent =
        known !== undefined && Math.abs(pagesNow - known.pages) <= pagesTolerance * known.pages;
      const { owner, memory, pages } = isCurrent
        ? known
        : {
            owner: typeof known?.owner === 'number' ? known.owner : ownerOf(pid),
            memory: memoryOf(pid),
            pages: pagesNow,
          };
      last.set(pid, { pid, startTime, pages, owner, memory, threads, totalCpuMs });
      return { pid, owner, memory, threads, cpuMs: totalCpuMs - (known?.totalCpuMs ?? 0) };
    });
  };
}

/** Returns the bytes of a process's resident memory, without mapped files. */
export function memoryOf(pid: number): number {
  const status = readProc(`${pid}/status`);
  return 1_024 * ((fieldIn(status, 'RssAnon') ?? 0) + (fieldIn(status, 'RssShmem') ?? 0));
}
