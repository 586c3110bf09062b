import type { LabError } from '../support/lab-error.ts';
import type { NodeId } from '../formats/history/history.ts';
import type { DiskFailure } from '../formats/plan/plan.ts';
import { NodeStartError, type NodeExit } from './cluster.ts';
import type { Endpoint } from './adapters/endpoint.ts';
import type { LoopDisk } from './loop-disk.ts';
import type { Incarnation, NodeEnd, NodeHost } from './node-host.ts';
import type { NodeLog } from './node-log.ts';
import { untilReady } from './until-ready.ts';

/** Closes the links that lead to a node while it is not there, and opens them again. */
export interface LinkGate {
  suspend(node: NodeId): Promise<void>;
  resume(node: NodeId): Promise<void>;
}

export interface SupervisorOptions {
  readonly id: NodeId;
  readonly host: NodeHost;
  /** Undefined if the node's disk cannot lose its power. */
  readonly disk: LoopDisk | undefined;
  readonly log: NodeLog;
  readonly gate: LinkGate;
  /** An entrance that no fault disturbs. */
  readonly endpoint: Endpoint;
  readonly readyTimeoutMs: number;
  readonly onExit: (exit: NodeExit) => void;
  readonly onFailure: (error: LabError) => void;
}

interface Running {
  readonly incarnation: Incarnation;
  /** The lab has sent, or is about to send, the signal that ends it. */
  isEndedByLab: boolean;
  /** `GET /status` has answered 200. */
  wasReady: boolean;
  /** Set before the lab ends it for breaking a limit. */
  brokenLimit?: string;
}

/** Starts and ends one node again and again, and tells its own ends from those that the lab brought about. */
export class NodeSupervisor {
  readonly #options: SupervisorOptions;
  #running: Running | undefined;
  #starting: Promise<void> | undefined;
  #isDiskFailing = false;

  constructor(options: SupervisorOptions) {
    this.#options = options;
  }

  /** Settles when a start that is under way has succeeded or failed. */
  get starting(): Promise<void> | undefined {
    return this.#starting;
  }

  async start(): Promise<void> {
    if (this.#running !== undefined)
      throw new Error(`${this.#options.id} runs already; stop or kill it first`);
    this.#starting = this.#start();
    try {
      await this.#starting;
    } finally {
      this.#starting = undefined;
    }
  }

  async stop(): Promise<void> {
    await this.#options.disk?.resume();
    await this.#end((incarnation) => incarnation.stop());
  }

  async kill(): Promise<void> {
    // A process that waits for its disk ends when the disk goes on, and has the signal by then.
    await this.#end((incarnation) => Promise.all([incarnation.kill(), this.#options.disk?.resume()]));
  }

  /** Nothing to do where a node cannot be asked for its stacks. */
  async quit(): Promise<void> {
    if (this.#running?.incarnation.quit === undefined) return;
    await this.#options.disk?.resume();
    await this.#end(async (incarnation) => incarnation.quit?.());
  }

  async cutPower(): Promise<void> {
    await this.kill();
    await this.#losePower();
  }

  async stallDisk(): Promise<void> {
    if (this.#running !== undefined) await this.#options.disk?.stall();
  }

  async resumeDisk(): Promise<void> {
    await this.#options.disk?.resume();
  }

  async failDisk(how: DiskFailure): Promise<void> {
    if (this.#running === undefined) return;
    this.expectEnd();
    this.#isDiskFailing = true;
    await this.#options.disk?.fail(how);
  }

  /** Nothing to do for a node that ended by itself: that is reported as its exit. */
  async pause(): Promise<void> {
    await this.#running?.incarnation.pause();
  }

  async resume(): Promise<void> {
    await this.#running?.incarnation.resume();
  }

  async wipe(): Promise<void> {
    const { id, host } = this.#options;
    if (this.#running !== undefined) throw new Error(`${id} runs; stop or kill it before its disk is wiped`);
    await host.wipe();
  }

  diskBytes(): Promise<number | undefined> {
    return this.#options.host.diskBytes();
  }

  /** Ends the node for breaking a limit, and reports its end as an exit. */
  async endForLimit(limit: string): Promise<void> {
    const running = this.#running;
    if (running === undefined || running.isEndedByLab) return;
    running.brokenLimit = limit;
    await running.incarnation.kill();
  }

  /** From now on its end is the lab's doing. */
  expectEnd(): void {
    if (this.#running !== undefined) this.#running.isEndedByLab = true;
  }

  /** A disk that failed works again after that. */
  async #losePower(): Promise<void> {
    await this.#options.disk?.losePower();
    this.#isDiskFailing = false;
  }

  async #start(): Promise<void> {
    const { id, host, log, gate, endpoint, readyTimeoutMs } = this.#options;
    if (this.#isDiskFailing) await this.#losePower();
    log.beginLife();
    const incarnation = await host.start();
    const running: Running = { incarnation, isEndedByLab: false, wasReady: false };
    this.#running = running;
    const giveUp = new AbortController();
    const ended = incarnation.ended.then((end) => {
      const whole = { ...end, limit: running.brokenLimit ?? end.limit };
      giveUp.abort(this.#endedEarly(whole));
      this.#onEnd(running, whole);
    });
    try {
      // The node has an address from now on: until it listens, a dial is refused at once instead of
      // hanging in Toxiproxy.
      await gate.resume(id);
      await untilReady({
        node: id,
        endpoint,
        readyTimeoutMs,
        signal: giveUp.signal,
        output: () => log.tail(),
      });
      await incarnation.onReady?.();
      // The node may have ended after its first answer.
      giveUp.signal.throwIfAborted();
      running.wasReady = true;
    } catch (error) {
      await this.kill();
      await ended;
      throw error;
    }
  }

  async #end(how: (incarnation: Incarnation) => Promise<unknown>): Promise<void> {
    const running = this.#running;
    if (running === undefined) return;
    running.isEndedByLab = true;
    await this.#options.gate.suspend(this.#options.id);
    await how(running.incarnation);
    await running.incarnation.ended;
    if (this.#running === running) this.#running = undefined;
  }

  /**
   * The links of a node that ended by itself stay open: Toxiproxy is caught in dials to it, and would
   * answer no call that closes them until the dials have failed, three seconds each.
   */
  #onEnd(running: Running, end: NodeEnd): void {
    const { id, log, onExit, onFailure } = this.#options;
    if (end.limit !== undefined) log.write(Buffer.from(`[raft-lab] ended, since ${end.limit}\n`));
    if (this.#running === running) this.#running = undefined;
    if (running.isEndedByLab || !running.wasReady) return;
    const { failure, ...exit } = end;
    if (failure !== undefined) onFailure(failure);
    else onExit({ node: id, ...exit, output: log.tail() });
  }

  #endedEarly({ code, signal, limit, failure }: NodeEnd): NodeStartError | LabError {
    if (failure !== undefined) return failure;
    const { id, log } = this.#options;
    const how = signal === null ? `exit code ${code}` : `signal ${signal}`;
    const why = limit === undefined ? '' : `, since ${limit},`;
    const message = `${id} ended with ${how}${why} before GET /status answered 200; its last output says why.`;
    return new NodeStartError(id, 'exited', message, log.tail());
  }
}
