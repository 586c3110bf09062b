/** Starts and stops the nodes that join and leave, without the rest of the lab seeing a crash or a restart. */
import type { NodeId } from '../../formats/history/history.ts';
import { messageOf } from '../../support/lab-error.ts';

export interface ProcessControl {
  start(node: NodeId, lacksMajority?: () => boolean): Promise<void>;
  /** Tells the checks that the node, which is down, is about to join. */
  prepare(node: NodeId, disk: 'empty' | 'with-data'): Promise<void>;
  kill(node: NodeId): Promise<void>;
  /** Whether an error of `start` is the node's own, and not the lab's. */
  isNodeFailure(error: unknown): boolean;
  /** Receives the error of a start in the background, which nobody awaits. */
  onLaunchError?(node: NodeId, error: unknown): void;
}

interface Process {
  readonly beganMs: number;
  state: 'starting' | 'ready' | 'ended';
}

/** Keeps a node that exits at once from being restarted in a busy loop. */
const restartAfterMs = 1_000;

export class MemberProcesses {
  readonly #control: ProcessControl;
  /** The nodes that the run believes to be running, which includes those outside the cluster. */
  readonly #wanted = new Set<NodeId>();
  readonly #processes = new Map<NodeId, Process>();
  readonly #launches = new Map<NodeId, Promise<void>>();
  readonly #problems = new Map<NodeId, string>();

  constructor(control: ProcessControl) {
    this.#control = control;
  }

  want(node: NodeId): void {
    this.#wanted.add(node);
  }

  /** The run is about to end the node. */
  release(node: NodeId): void {
    this.#wanted.delete(node);
    this.#processes.delete(node);
  }

  onExit(node: NodeId): void {
    const process = this.#processes.get(node);
    if (process !== undefined) process.state = 'ended';
    this.#problems.set(node, `${node} has exited`);
  }

  /** Returns how long ago the node was started, or undefined if it is not in this state. */
  ageMs(node: NodeId, state: Process['state'] = 'ready'): number | undefined {
    const process = this.#processes.get(node);
    return process?.state === state ? performance.now() - process.beganMs : undefined;
  }

  whyNotReady(node: NodeId): string {
    return this.#problems.get(node) ?? `${node} has not started yet`;
  }

  /**
   * Starts a member, whose failure to start is the store's.
   * @param isMember false once its removal has begun. It may then shut down, or be killed for that.
   */
  async start(node: NodeId, isMember: () => boolean, lacksMajority?: () => boolean): Promise<void> {
    await this.#launches.get(node);
    const process: Process = { beganMs: performance.now(), state: 'starting' };
    this.#processes.set(node, process);
    try {
      await this.#control.start(node, lacksMajority);
    } catch (error) {
      if (isMember() || !this.#control.isNodeFailure(error)) throw error;
      this.#failed(node, process, error);
      return;
    }
    process.state = 'ready';
    if (!this.#processes.has(node)) await this.#control.kill(node);
  }

  /**
   * Starts a node in the background, unless it is running or a fault keeps it down. A node that may not be a member
   * is allowed to shut down, or to wait for its peers, so the caller repeats this call until the node is ready.
   * Returns whether it has begun a start.
   */
  launch(node: NodeId, disk: 'empty' | 'with-data', onReady: () => void): boolean {
    const last = this.#processes.get(node);
    const isDue =
      last === undefined || (last.state === 'ended' && performance.now() - last.beganMs >= restartAfterMs);
    if (!isDue || !this.#wanted.has(node) || this.#launches.has(node)) return false;
    const process: Process = { beganMs: performance.now(), state: 'starting' };
    const isCurrent = (): boolean => this.#processes.get(node) === process;
    this.#processes.set(node, process);
    const launch = async (): Promise<void> => {
      await this.#control.prepare(node, disk);
      if (isCurrent()) await this.#control.start(node);
      if (!isCurrent()) return this.#control.kill(node);
      process.state = 'ready';
      this.#problems.delete(node);
      onReady();
    };
    this.#launches.set(
      node,
      launch()
        .catch((error: unknown) => this.#failed(node, process, error))
        .finally(() => this.#launches.delete(node)),
    );
    return true;
  }

  async kill(node: NodeId): Promise<void> {
    this.#processes.delete(node);
    await this.#control.kill(node);
  }

  #failed(node: NodeId, process: Process, error: unknown): void {
    process.state = 'ended';
    this.#problems.set(node, messageOf(error));
    this.#control.onLaunchError?.(node, error);
  }
}
