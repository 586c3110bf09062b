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

/** One attempt to start a node, and what has become of it. */
interface Attempt {
  readonly beganMs: number;
  state: 'starting' | 'ready' | 'ended';
}

/** Keeps a node that exits at once from being restarted in a busy loop. */
const restartAfterMs = 1_000;

/** Returns the process of a node. Each node has one for the cluster's whole life. */
export type ProcessOf = (node: NodeId) => MemberProcess;

export function memberProcesses(control: ProcessControl): ProcessOf {
  const processes = new Map<NodeId, MemberProcess>();
  return (node) => {
    const process = processes.get(node) ?? new MemberProcess(node, control);
    processes.set(node, process);
    return process;
  };
}

/**
 * Two parties decide whether a node runs. The run starts all nodes, even those outside the cluster, and its faults
 * take them down. While the run has a node up, a membership change may start and kill its process.
 */
class MemberProcess {
  readonly #node: NodeId;
  readonly #control: ProcessControl;
  #isUpForRun = false;
  /** The latest attempt, until the lab ends the node. */
  #attempt: Attempt | undefined;
  /** Pending while a start in the background is under way, even if the lab has ended the node since. */
  #backgroundStart: Promise<void> | undefined;
  #problem: string | undefined;

  constructor(node: NodeId, control: ProcessControl) {
    this.#node = node;
    this.#control = control;
  }

  /** `ended` means that the node has exited or failed to start, and `down` that the lab has ended it or not begun. */
  get state(): Attempt['state'] | 'down' {
    return this.#attempt?.state ?? 'down';
  }

  /** The time since the latest attempt began, or 0 if the node is down. */
  get ageMs(): number {
    return this.#attempt === undefined ? 0 : performance.now() - this.#attempt.beganMs;
  }

  /** Undefined if the node is ready. */
  get whyNotReady(): string | undefined {
    return this.state === 'ready' ? undefined : (this.#problem ?? `${this.#node} has not started yet`);
  }

  onRunStarts(): void {
    this.#isUpForRun = true;
  }

  /** The run is about to end the node. */
  onRunStops(): void {
    this.#isUpForRun = false;
    this.#attempt = undefined;
  }

  onExit(): void {
    if (this.#attempt !== undefined) this.#attempt.state = 'ended';
    this.#problem = `${this.#node} has exited`;
  }

  /**
   * Starts a member, whose failure to start is the store's.
   * @param isMember false once its removal has begun. It may then shut down, or be killed for that.
   */
  async startMember(isMember: () => boolean, lacksMajority?: () => boolean): Promise<void> {
    await this.#backgroundStart;
    const attempt = this.#beginAttempt();
    try {
      await this.#control.start(this.#node, lacksMajority);
    } catch (error) {
      if (isMember() || !this.#control.isNodeFailure(error)) throw error;
      this.#fail(attempt, error);
      return;
    }
    attempt.state = 'ready';
    const wasEndedMeanwhile = this.state === 'down';
    if (wasEndedMeanwhile) await this.#control.kill(this.#node);
  }

  /**
   * Starts the node in the background, unless it is running or a fault keeps it down. A node that may not be a member
   * is allowed to shut down, or to wait for its peers, so the caller repeats this call until the node is ready.
   * Returns whether it has begun a start.
   */
  startInBackground(disk: 'empty' | 'with-data', onReady: () => void): boolean {
    const isDue = this.state === 'down' || (this.state === 'ended' && this.ageMs >= restartAfterMs);
    if (!isDue || !this.#isUpForRun || this.#backgroundStart !== undefined) return false;
    const attempt = this.#beginAttempt();
    this.#backgroundStart = this.#join(attempt, disk, onReady)
      .catch((error: unknown) => this.#fail(attempt, error))
      .finally(() => (this.#backgroundStart = undefined));
    return true;
  }

  async kill(): Promise<void> {
    this.#attempt = undefined;
    await this.#control.kill(this.#node);
  }

  #beginAttempt(): Attempt {
    return (this.#attempt = { beganMs: performance.now(), state: 'starting' });
  }

  /** A fault or a removal may end the node during either step. It must then stay down. */
  async #join(attempt: Attempt, disk: 'empty' | 'with-data', onReady: () => void): Promise<void> {
    const wasEndedMeanwhile = (): boolean => this.#attempt !== attempt;
    await this.#control.prepare(this.#node, disk);
    if (!wasEndedMeanwhile()) await this.#control.start(this.#node);
    if (wasEndedMeanwhile()) return this.#control.kill(this.#node);
    attempt.state = 'ready';
    this.#problem = undefined;
    onReady();
  }

  #fail(attempt: Attempt, error: unknown): void {
    attempt.state = 'ended';
    this.#problem = messageOf(error);
    this.#control.onLaunchError?.(this.#node, error);
  }
}
