/**
 * Kills a sandbox that uses too much memory. An ordinary account cannot create a cgroup, and a resource limit covers
 * only one process, so a thread measures. It is not the lab's own, because a simulation blocks that one.
 */
import { totalmem } from 'node:os';
import { Worker } from 'node:worker_threads';
import { siblingModule, threadArguments } from '../../../support/sibling-module.ts';
import type { ProcessGroup } from '../../process-group.ts';

export interface GuardedSandbox extends ProcessGroup {
  readonly bytesMax: number;
  /** The thread sets its only element before it kills the sandbox. */
  readonly hasExceeded: Uint8Array;
}

/** A Java virtual machine starts with a heap of a 64th of the machine's memory. */
const usualBytesMax = Math.max(2 * 2 ** 30, totalmem() / 32);

let thread: Worker | undefined;

/**
 * Guards the sandbox that `group` has started, until its last process has exited.
 * @returns a function that describes the limit, if the sandbox was killed for it
 */
export function guardMemory(group: ProcessGroup, bytesMax = usualBytesMax): () => string | undefined {
  const file = siblingModule(import.meta.url, 'main');
  thread ??= new Worker(file, { execArgv: threadArguments(file) });
  thread.unref();
  const hasExceeded = new Uint8Array(new SharedArrayBuffer(1));
  thread.postMessage({ ...group, bytesMax, hasExceeded } satisfies GuardedSandbox, []);
  return () =>
    Atomics.load(hasExceeded, 0) === 0
      ? undefined
      : `it used more than ${Math.round(bytesMax / 2 ** 20)} MiB of memory`;
}
