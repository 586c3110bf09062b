/**
 * Kills a sandbox that uses too much memory, or has too many processes. An ordinary account cannot create a cgroup, and
 * a resource limit covers only one process, so a thread measures. It is not the lab's own, which a simulation blocks.
 */
import { totalmem } from 'node:os';
import { Worker } from 'node:worker_threads';
import { siblingModule, threadArguments } from '../../../support/sibling-module.ts';
import type { ProcessGroup } from '../../process-group.ts';

/** Each covers all processes together. Threads do not count as processes. */
export interface SandboxLimits {
  readonly memoryBytes: number;
  readonly processes: number;
}

export interface GuardedSandbox extends ProcessGroup, SandboxLimits {
  /** Before the thread kills the sandbox, it sets the first element for the memory, or the second for the processes. */
  readonly hasExceeded: Uint8Array;
}

const nodeLimits = (): SandboxLimits => ({
  // A Java virtual machine starts with a heap of a 64th of the machine's memory.
  memoryBytes: Math.max(2 * 2 ** 30, totalmem() / 32),
  // Busy processes take the CPU from the nodes of other students.
  processes: 64,
});

let thread: Worker | undefined;

/**
 * Guards the sandbox that `group` has started, until its last process has exited.
 * @returns a function that describes the limit, if the sandbox was killed for one
 */
export function guardLimits(
  group: ProcessGroup,
  { memoryBytes, processes } = nodeLimits(),
): () => string | undefined {
  const file = siblingModule(import.meta.url, 'main');
  thread ??= new Worker(file, { execArgv: threadArguments(file) });
  thread.unref();
  const reasons = [
    `it used more than ${Math.round(memoryBytes / 2 ** 20)} MiB of memory`,
    `it had more than ${processes} processes`,
  ];
  const hasExceeded = new Uint8Array(new SharedArrayBuffer(reasons.length));
  thread.postMessage({ ...group, memoryBytes, processes, hasExceeded } satisfies GuardedSandbox, []);
  return () => reasons.find((_, at) => Atomics.load(hasExceeded, at) === 1);
}
