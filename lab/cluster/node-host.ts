/**
 * Starts a node and keeps its files: the differences between a cluster of processes and one of containers.
 */
import type { LabError } from '../support/lab-error.ts';
import type { NodeExit } from './cluster.ts';

/** The contract gives a node this long between SIGTERM and SIGKILL. */
export const stopLimitMs = 5_000;

export type NodeEnd = Pick<NodeExit, 'code' | 'signal' | 'limit'> & {
  /** The machine below the node ended it, and not the lab: no fault of the node. */
  readonly failure?: LabError | undefined;
};

/** One incarnation of a node, from its start to its end. */
export interface Incarnation {
  /** Resolves when nothing of it runs and its last output is in the log. Never rejects. */
  readonly ended: Promise<NodeEnd>;
  /** Called when the node has become ready. Rejects with a `LabError` if faults would not reach it. */
  onReady?(): Promise<void>;
  /** SIGKILL. */
  kill(): Promise<void>;
  /** SIGTERM, and SIGKILL when it has not ended 5 s later. */
  stop(): Promise<void>;
  /** SIGQUIT, for which Go and Java print the stack of every thread, and SIGKILL soon after. */
  quit?(): Promise<void>;
  pause(): Promise<void>;
  resume(): Promise<void>;
}

export interface NodeHost {
  /** Starts the node on its own disk, which keeps its files. */
  start(): Promise<Incarnation>;
  /** Empties the disk of a node that is down. */
  wipe(): Promise<void>;
  /** Bytes that the node keeps now; undefined if unknown. */
  diskBytes(): Promise<number | undefined>;
}
