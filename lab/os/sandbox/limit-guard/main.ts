/** The thread of `guardLimits`. */
import { statfsSync, statSync } from 'node:fs';
import { parentPort } from 'node:worker_threads';
import { memoryOf } from '../../limits/process-use.ts';
import { readStat, signalTo, type ProcessStat } from '../../proc.ts';
import { ProcessSearch, type ProcessTest } from '../../process-search.ts';
import type { GuardedSandbox } from './limit-guard.ts';

/** A process can fill a few hundred MiB in this time. */
const intervalMs = 200;

const ownRoot = statSync('/').dev;
const guarded = new Set<GuardedSandbox>();
let timer: NodeJS.Timeout | undefined;

/** Every process of a sandbox descends from its first, which stays in the session. */
function processesOf({ pid, startTime }: GuardedSandbox): ProcessStat[] {
  // Another process can get the ID only after the session has ended.
  if ((readStat(pid)?.startTime ?? startTime) !== startTime) return [];
  const belongs: ProcessTest = ({ session, parent }, found) => session === pid || found.has(parent);
  return new ProcessSearch(belongs, belongs).find();
}

/** Returns the size of the changes to a private copy. Bubblewrap keeps them in the file system of the sandbox's root. */
function changedBytes(processes: readonly ProcessStat[]): number {
  for (const { pid } of processes)
    try {
      const root = `/proc/${pid}/root`;
      if (statSync(root).dev === ownRoot) continue;
      const { blocks, bfree, frsize } = statfsSync(root);
      return (blocks - bfree) * frsize;
    } catch {
      // The process has exited.
    }
  return 0;
}

function check(): void {
  for (const sandbox of guarded) {
    const processes = processesOf(sandbox);
    if (processes.length === 0) guarded.delete(sandbox);
    const bytes = processes.reduce((sum, { pid }) => sum + memoryOf(pid), changedBytes(processes));
    const exceeded = [bytes > sandbox.memoryBytes, processes.length > sandbox.processes].indexOf(true);
    if (exceeded === -1) continue;
    Atomics.store(sandbox.hasExceeded, exceeded, 1);
    signalTo(-sandbox.pid, 'SIGKILL');
  }
  timer = guarded.size === 0 ? undefined : setTimeout(check, intervalMs);
}

parentPort?.on('message', (sandbox: GuardedSandbox) => {
  guarded.add(sandbox);
  timer ??= setTimeout(check, intervalMs);
});
