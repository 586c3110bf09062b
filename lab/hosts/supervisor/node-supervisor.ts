import { reportCrash } from '../../support/crash-watch.ts';
import type { LabError } from '../../support/lab-error.ts';
import type { NodeId } from '../../formats/history/history.ts';
import { contractGuarantees, type Guarantees } from '../../formats/history/guarantees.ts';
import type { DiskFailure } from '../../formats/plan/plan.ts';
import { NodeStartError, type Cluster, type DamageData, type NodeExit } from '../../cluster/cluster.ts';
import type { Endpoint } from '../../adapters/endpoint.ts';
import type { Disk } from '../../disks/disk.ts';
import { areAsleep } from '../../os/asleep.ts';
import type { HostedIncarnation, NodeEnd, NodeHost } from './node-host.ts';
import type { NodeLog } from './node-log.ts';
import type { NodeStart } from './recorder-control.ts';
import { untilReady } from './until-ready.ts';

/** A failed first start is a set-up error, which should come soon. A failed restart is an accusation. */
const adapterStartFactors = { first: 2, restart: 6 };

/** Closes the links to a node while the node is down, and reopens them when it starts. */
export interface LinkGate {
  suspend(node: NodeId): Promise<void>;
  resume(node: NodeId): Promise<void>;
  whyUnreachable?(node: NodeId): string | undefined;
}

export interface SupervisorOptions {
  readonly id: NodeId;
  readonly host: NodeHost;
  /** Undefined if the node's disk does not support power cuts. */
  readonly disk: Disk | undefined;
  /** Carries out each start, if the node runs under the recorder. */
  readonly control?: ((start: NodeStart) => Promise<void>) | undefined;
  readonly log: NodeLog;
  readonly gate: LinkGate;
  readonly shortages?: Cluster['shortages'];
  /** The node's HTTP endpoint for readiness polls. Injected faults never affect it. */
  readonly endpoint: Endpoint;
  readonly readyTimeoutMs: number;
  /** The adapter's limit for a first start. It never shortens the lab's own. */
  readonly startMs?: number | undefined;
  /** Defaults to those of the contract. */
  readonly guarantees?: Guarantees;
  /** Called when the node's process has started. The function that it returns is awaited once the node is ready. */
  readonly afterStart?: ((ended: AbortSignal) => () => Promise<void>) | undefined;
  readonly onExit: (exit: NodeExit, hasFailedDisk: boolean) => void;
  readonly onFailure: (error: LabError) => void;
}

interface Running {
  readonly incarnation: HostedIncarnation;
  /**
   * Whether the node's exit is expected, usually because the lab has sent or is about to send it a signal.
   */
  isEndedByLab: boolean;
  /** Whether the exit is expected only because the lab has made the disk fail. */
  hasFailedDisk?: boolean;
  /** Whether `GET /status` has returned 200 since this start. */
  wasReady: boolean;
  /** The resource limit that the node exceeded. Set before the lab kills it. */
  exceededLimit?: string | undefined;
}

/** Starts, stops and restarts one node, and distinguishes unexpected exits from those that the lab caused. */
export class NodeSupervisor {
  readonly #options: SupervisorOptions;
  #running: Running | undefined;
  #starting: Promise<void> | undefined;
  /** Set while the host starts the node, which cannot be killed yet. */
  #creating: Promise<HostedIncarnation> | undefined;
  #diskChange: Promise<void> = Promise.resolve();
  #isDiskFailing = false;
  #wasEverReady = false;
  #isEmpty = true;
  #isDamaged = false;
  /** Whether the lab has asked for the node's end since its latest start began. */
  #isEndWanted = false;

  constructor(options: SupervisorOptions) {
    this.#options = options;
  }

  /** Settles when the start in progress, if any, has succeeded or failed. */
  get starting(): Promise<void> | undefined {
    return this.#starting;
  }

  /** Whether the node has not been ready since its disk was created or wiped. */
  get isEmpty(): boolean {
    return this.#isEmpty;
  }

  /** @param lacksMajority see `Cluster.start` */
  async start(lacksMajority?: () => boolean): Promise<void> {
    if (this.#running !== undefined)
      throw new Error(`${this.#options.id} is already running; stop or kill it first`);
    this.#isEndWanted = false;
    this.#starting = this.#start(lacksMajority);
    try {
      await this.#starting;
    } finally {
      this.#starting = undefined;
    }
  }

  async stop(): Promise<void> {
    this.#isEndWanted = true;
    await this.#options.disk?.resume();
    await this.#end((incarnation) => incarnation.stop());
  }

  async kill(): Promise<void> {
    this.#isEndWanted = true;
    await this.#kill();
  }

  /**
   * Terminates the node with a dump of its stack traces. Does nothing if this kind of cluster does not
   * support that.
   */
  async quit(): Promise<void> {
    if (this.#running?.incarnation.quit === undefined) return;
    this.#isEndWanted = true;
    await this.#options.disk?.resume();
    await this.#end(async (incarnation) => incarnation.quit?.());
  }

  async cutPower(): Promise<void> {
    // A joiner starts in the background. It must not go on with the old disk, whose flushes would be lost.
    if (this.#creating !== undefined) await Promise.allSettled([this.#creating]);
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
    this.expectExit();
    this.#running.hasFailedDisk = true;
    this.#isDiskFailing = true;
    await this.#options.disk?.fail(how);
  }

  /** Pauses the node. Does nothing if the node has already exited, because `onExit` reports the exit. */
  async pause(): Promise<void> {
    await this.#running?.incarnation.pause();
  }

  async resume(): Promise<void> {
    await this.#running?.incarnation.resume();
  }

  async wipe(): Promise<void> {
    const { id, host } = this.#options;
    if (this.#running !== undefined)
      throw new Error(`${id} is running; stop or kill it before its disk is wiped`);
    await this.#changeDisk(() => host.wipe());
    this.#isEmpty = true;
  }

  /**
   * After a wipe, the node restarts with its usual arguments. Those of a first start could create a second cluster.
   * @param spared the paths of the files that the lab itself has written
   */
  async damage(damage: DamageData, spared: readonly string[]): ReturnType<DamageData> {
    const { id, host, disk } = this.#options;
    if (this.#running !== undefined)
      throw new Error(`${id} is running; kill it before its files are damaged`);
    if (host.files === undefined) return 'the lab does not know where it keeps its data';
    await disk?.flush();
    const files = (await host.files()).filter(({ path }) => !spared.includes(path));
    const result = await damage({ files, wipe: () => host.wipe() });
    // A later power cut must not undo the damage.
    await disk?.flush();
    this.#isDamaged ||= typeof result !== 'string';
    return result;
  }

  diskBytes(): Promise<number | undefined> {
    return this.#options.host.diskBytes();
  }

  /** Kills the node for exceeding a resource limit, and reports this as an exit. */
  async killForLimit(limit: string): Promise<void> {
    const running = this.#running;
    if (running === undefined || running.isEndedByLab) return;
    running.exceededLimit = limit;
    await running.incarnation.kill();
  }

  /** Marks the next exit of the running node as expected, so that it is not reported. */
  expectExit(): void {
    this.#isEndWanted = true;
    if (this.#running === undefined) return;
    this.#running.isEndedByLab = true;
    this.#running.hasFailedDisk = false;
  }

  /** Discards unflushed data. This also repairs a failed disk. */
  async #losePower(): Promise<void> {
    await this.#changeDisk(async () => this.#options.disk?.losePower());
    this.#isDiskFailing = false;
  }

  /** Changes run one at a time, because a power cut can hit a node that is being wiped before it joins again. */
  #changeDisk(change: () => Promise<void>): Promise<void> {
    return (this.#diskChange = this.#diskChange.then(change, change));
  }

  async #start(lacksMajority: (() => boolean) | undefined): Promise<void> {
    const { control, log } = this.#options;
    if (this.#isDiskFailing) await this.#losePower();
    log.startIncarnation();
    const start: NodeStart = {
      isFirst: !this.#wasEverReady,
      isCancelled: () => this.#isEndWanted,
      launch: (note) => this.#launchOrFallBack(lacksMajority, note),
      kill: () => this.#kill(),
    };
    // A damaged node may refuse to start, which says nothing about the recorder.
    await (control === undefined || this.#isDamaged ? start.launch() : control(start));
    this.#wasEverReady = true;
    this.#isEmpty = false;
  }

  /** @param note why the node is launched again, for its log */
  async #launchOrFallBack(lacksMajority: (() => boolean) | undefined, note?: string): Promise<void> {
    const { host, log } = this.#options;
    if (note !== undefined) {
      log.note(`[raft-lab] ${note}`);
      log.clearTail();
    }
    try {
      await this.#launch(lacksMajority);
    } catch (error) {
      const hasExited = error instanceof NodeStartError && error.reason === 'exited' && !this.#isEndWanted;
      // Another way to start the node would not keep it within a limit.
      const mayWorkOtherwise = hasExited && !this.#wasEverReady && error.exit?.limit === undefined;
      const change = mayWorkOtherwise ? await host.fallBack?.() : undefined;
      if (change !== undefined) return this.#launchOrFallBack(lacksMajority, change);
      if (error instanceof NodeStartError && !this.#isEndWanted) reportCrash(error);
      throw error;
    }
  }

  async #launch(lacksMajority: (() => boolean) | undefined): Promise<void> {
    const { id, host, log, gate, endpoint, guarantees = contractGuarantees } = this.#options;
    const factor = adapterStartFactors[this.#wasEverReady ? 'restart' : 'first'];
    const readyTimeoutMs = Math.max(
      (guarantees.keepsTimeLimits ? 1 : factor) * this.#options.readyTimeoutMs,
      (factor / adapterStartFactors.first) * (this.#options.startMs ?? 0),
    );
    this.#creating = host.start().finally(() => (this.#creating = undefined));
    const incarnation = await this.#creating;
    const running: Running = { incarnation, isEndedByLab: false, wasReady: false };
    this.#running = running;
    const giveUp = new AbortController();
    const ended = incarnation.ended.then((end) => {
      running.exceededLimit ??= end.limit;
      const exit = `${id} exited with ${end.signal ?? `exit code ${end.code}`}.`;
      const failure = this.#shortageBehind(running, end.failure ?? exit) ?? end.failure;
      const whole = { ...end, limit: running.exceededLimit, failure };
      giveUp.abort(this.#endedEarly(running, whole));
      this.#onEnd(running, whole);
    });
    try {
      // A kill that came before the process existed must not wait until the node is ready.
      if (this.#isEndWanted) await this.#kill();
      giveUp.signal.throwIfAborted();
      // Open the links only now, when the node has an IP address. Toxiproxy's connection attempts are then
      // refused at once until the node listens. Without an address, those attempts would hang.
      await gate.resume(id);
      const finishStart = this.#options.afterStart?.(giveUp.signal);
      await untilReady({
        node: id,
        endpoint,
        guarantees,
        readyTimeoutMs,
        signal: giveUp.signal,
        output: () => log.tail(),
        lacksMajority,
        // A store may wait for its peers, which the load delays too.
        isAsleep: () =>
          guarantees.startsAlone && !this.#wasEverReady && areAsleep((stat) => host.owns?.(stat) === true),
        whyUnreachable: () => gate.whyUnreachable?.(id),
      });
      await incarnation.onReady?.();
      await finishStart?.();
      // The node may have exited after its first response.
      giveUp.signal.throwIfAborted();
      running.wasReady = true;
    } catch (error) {
      const shortage = this.#shortageBehind(running, error);
      await this.#kill();
      await ended;
      throw shortage ?? error;
    }
  }

  /** A shortage of the machine explains neither what the lab has done, nor a node's own limit. */
  #shortageBehind({ isEndedByLab, exceededLimit }: Running, error: unknown): LabError | undefined {
    return isEndedByLab || exceededLimit !== undefined ? undefined : this.#options.shortages?.explain(error);
  }

  async #kill(): Promise<void> {
    // Also resume the disk, because a process cannot die while it is blocked on a stalled disk. SIGKILL is
    // sent first, so the node does not continue to run.
    await this.#end((incarnation) => Promise.all([incarnation.kill(), this.#options.disk?.resume()]));
  }

  async #end(how: (incarnation: HostedIncarnation) => Promise<unknown>): Promise<void> {
    const running = this.#running;
    if (running === undefined) return;
    running.isEndedByLab = true;
    running.hasFailedDisk = false;
    await this.#options.gate.suspend(this.#options.id);
    await how(running.incarnation);
    await running.incarnation.ended;
    if (this.#running === running) this.#running = undefined;
  }

  /**
   * Reports the exit if it was unexpected. The links to the node stay open. If its container has exited too,
   * closing them would wait until Toxiproxy's connection attempts have timed out.
   */
  #onEnd(running: Running, end: NodeEnd): void {
    const { id, log, onExit, onFailure } = this.#options;
    if (end.limit !== undefined) log.write(Buffer.from(`[raft-lab] killed because ${end.limit}\n`));
    if (this.#running === running) this.#running = undefined;
    const { failure, ...how } = end;
    const exit = { node: id, ...how, output: log.tail() };
    if (running.hasFailedDisk === true) onExit(exit, true);
    if (running.isEndedByLab || !running.wasReady) return;
    if (failure === undefined) {
      reportCrash({ message: `${id} crashed.`, output: exit.output });
      onExit(exit, false);
    } else onFailure(failure);
  }

  #endedEarly(
    { isEndedByLab }: Running,
    { code, signal, limit, failure }: NodeEnd,
  ): NodeStartError | LabError {
    if (failure !== undefined) return failure;
    const { id, log, guarantees = contractGuarantees } = this.#options;
    const readiness = guarantees.usesLabProtocols ? 'GET /status returned 200' : 'it was ready';
    const how = signal === null ? `exit code ${code}` : `signal ${signal}`;
    const why = limit === undefined ? '' : `, because ${limit},`;
    const message = `${id} exited with ${how}${why} before ${readiness}. See its last output for the cause.`;
    const exit = { node: id, code, signal, limit, output: log.tail(), isDuringStart: true } as const;
    return new NodeStartError(id, 'exited', message, exit.output, isEndedByLab ? undefined : exit);
  }
}
