/** The calls from the lab to the thread of a confined workload. */
import type { MessagePort } from 'node:worker_threads';
import type { WorkloadOptions, WorkloadRun } from '@raft-lab/workloads';

export interface ThreadData {
  readonly file: string;
  readonly port: MessagePort;
  /** The thread sets the only element to 1 once it has posted a reply. */
  readonly hasReplied: Int32Array;
}

/** `run` identifies one call of `start`, and `elapsedMs` is the time on that run's clock. */
export type WorkloadCall = { readonly run: number; readonly elapsedMs: number } & (
  | { readonly method: 'start'; readonly options: Omit<WorkloadOptions, 'elapsedMs'> }
  | { readonly method: keyof WorkloadRun; readonly args: readonly unknown[] }
);

export type WorkloadReply = { readonly result: unknown } | { readonly error: string };
