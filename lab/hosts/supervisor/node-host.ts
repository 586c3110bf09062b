/**
 * The interface for running one node and managing its files. Process and container clusters each implement
 * it.
 */
import type { LabError } from '../../support/lab-error.ts';
import type { Exec } from '../../adapters/adapter.ts';
import type { NodeExit } from '../../cluster/cluster.ts';
import type { StoredFile } from '../../disks/file-damage.ts';
import type { ProcessStat } from '../../os/proc.ts';

/** How long a node may take to exit after SIGTERM before it gets SIGKILL, as `docs/reference/contract.md` specifies. */
export const stopLimitMs = 5_000;

/** How much of each output stream of `exec` is kept. */
export const execCharactersMax = 1024 * 1024;

export type NodeEnd = Pick<NodeExit, 'code' | 'signal' | 'limit'> & {
  /** Set if the infrastructure killed the node or could not run it. This is not the node's fault. */
  readonly failure?: LabError | undefined;
};

/** One incarnation of a node, from its start to its exit. */
export interface HostedIncarnation {
  /**
   * Resolves when all the node's processes have exited and their output is in its log file. Never rejects.
   */
  readonly ended: Promise<NodeEnd>;
  /**
   * Called when the node has become ready. Rejects with a `LabError` if the lab would not be able to pause or
   * kill the node later.
   */
  onReady?(): Promise<void>;
  /** Sends SIGKILL. */
  kill(): Promise<void>;
  /** Sends SIGTERM, then SIGKILL if the node has not exited after 5 s. */
  stop(): Promise<void>;
  /** Sends SIGQUIT, and SIGKILL soon after. SIGQUIT makes Go and Java programs print all stack traces. */
  quit?(): Promise<void>;
  pause(): Promise<void>;
  resume(): Promise<void>;
}

export interface NodeHost {
  /** Starts the node with the files that are on its disk. */
  start(): Promise<HostedIncarnation>;
  /**
   * Called if the node exits during its first start. If the way in which the host ran the node could be the
   * cause, the host switches to a plainer one, and returns a line for the node's log. It does so at most once.
   */
  fallBack?(): Promise<string | undefined>;
  readonly exec?: Exec;
  /** Whether a process of this machine belongs to the node. It need not recognize the descendants of one that does. */
  owns?(stat: ProcessStat): boolean;
  /** Empties the disk of a node that is down. */
  wipe(): Promise<void>;
  /** Reads the files of a node that is down. Absent if the lab has not created its data directory. */
  files?(): Promise<readonly StoredFile[]>;
  /** Returns the node's current disk usage, or undefined if it is unknown. */
  diskBytes(): Promise<number | undefined>;
}
