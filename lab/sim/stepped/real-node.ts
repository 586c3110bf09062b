/** A process or a container, as the executor of separate clocks sees it. */
import type { Endpoint, EndpointResponse } from '../../adapters/endpoint.ts';
import type { Stepper } from '../../disks/stepper.ts';
import type { NodeId } from '../../formats/history/history.ts';
import { redact } from '../../support/secrets.ts';
import type { SteppedClock, SteppedNode } from '../clocked/clocked-cluster.ts';
import { nsPerMs } from '../world/virtual-time.ts';

/** A request waits for as long as its scenario lets it. It ends with its node at the latest. */
const requestTimeoutMs = 3_600_000;
/** An adapter may reach its store in a way that the lab does not relay. Such a request gets this long, in real time. */
const unrelayedMs = 100;
const linesKeptMax = 20_000;
const tailLines = 20;

/** What a node needs of its cluster. */
export interface Surroundings {
  /** Resolves when all nodes are quiet. */
  drain(): Promise<void>;
  /** Makes the next `drain` wait for this first. */
  enqueue(work: () => Promise<unknown>): void;
  start(node: RealNode): Promise<void>;
  kill(node: RealNode): Promise<void>;
  cutPower(node: RealNode): Promise<void>;
  stallDisk(node: RealNode, isStalled: boolean): boolean;
}

export class RealNode implements SteppedNode, SteppedClock {
  readonly id: NodeId;
  readonly stepper: Stepper;
  readonly clock = this;
  readonly drainsAll = true;
  readonly goroutines = undefined;
  /** Some libraries measure the CPU against the clock. Abseil, which Node.js uses, sleeps for 255 ms before it gives up. */
  readonly napMsMax = 300;
  state: SteppedNode['state'] = 'down';
  readonly #endpoint: Endpoint;
  readonly #cluster: Surroundings;
  readonly #lines: string[] = [];
  readonly #timers = new Set<{ readonly atNs: number; readonly run: () => void }>();

  /** The latest status, which holds until the node gets more input. */
  #status: { readonly response: EndpointResponse; readonly inputs: number } | undefined;

  constructor(id: NodeId, stepper: Stepper, endpoint: Endpoint, cluster: Surroundings) {
    this.id = id;
    this.stepper = stepper;
    this.#endpoint = endpoint;
    this.#cluster = cluster;
  }

  get output(): SteppedNode['output'] {
    const text = (lines: readonly string[]): string => redact(lines.map((line) => `${line}\n`).join(''));
    return { log: text(this.#lines), tail: text(this.#lines.slice(-tailLines)) };
  }

  /** Adds a line to the node's log, with the time on its own clock. */
  print(line: string): void {
    if (this.#lines.length >= linesKeptMax) this.#lines.splice(0, linesKeptMax / 2);
    this.#lines.push(`${(this.nowNs() / 1e9).toFixed(3).padStart(9)} s  ${line}`);
  }

  start(): void {
    if (this.state !== 'down') return;
    this.state = 'starting';
    this.#cluster.enqueue(() => this.#cluster.start(this));
  }

  kill(): void {
    if (this.state === 'down') return;
    this.state = 'down';
    this.#cluster.enqueue(() => this.#cluster.kill(this));
  }

  cutPower(): void {
    this.#cluster.enqueue(() => this.#cluster.cutPower(this));
  }

  stallDisk(isStalled: boolean): boolean {
    return this.#cluster.stallDisk(this, isStalled);
  }

  serve(...[request, onResponse]: Parameters<SteppedNode['serve']>): void {
    const isStatus = request.path === '/status' && this.stepper.options.stepping === 'stepped';
    if (isStatus && this.#status?.inputs === this.stepper.inputs) {
      onResponse(this.#status.response);
      return;
    }
    this.#cluster.enqueue(() =>
      this.send(request, (response) => {
        if (isStatus && response?.status === 200) this.#status = { response, inputs: this.stepper.inputs };
        onResponse(response);
      }),
    );
  }

  /** Resolves when the node has got the request. */
  async send(...[request, onResponse]: Parameters<SteppedNode['serve']>): Promise<void> {
    const written = Promise.withResolvers<'relayed' | 'unrelayed'>();
    const timer = setTimeout(written.resolve, unrelayedMs, 'unrelayed');
    this.stepper.onRequest = () => written.resolve('relayed');
    const ended = this.#endpoint
      .send({ ...request, timeoutMs: requestTimeoutMs })
      .then(onResponse, () => onResponse());
    if ((await Promise.race([written.promise, ended])) !== 'relayed') this.stepper.wake();
    clearTimeout(timer);
  }

  nowNs(): number {
    return this.stepper.nowNs;
  }

  drain(): Promise<void> {
    return this.#cluster.drain();
  }

  async advance(ms: number): Promise<void> {
    // A start takes the time that it needs by itself.
    const isStarting = this.state === 'starting';
    await this.drain();
    if (isStarting) return;
    void this.stepper.run(ms);
    await this.drain();
    for (const timer of this.#timers)
      if (timer.atNs <= this.nowNs() && this.#timers.delete(timer)) timer.run();
  }

  setTimer(ms: number, run: () => void): () => void {
    const timer = { atNs: this.nowNs() + ms * nsPerMs, run };
    this.#timers.add(timer);
    return () => void this.#timers.delete(timer);
  }
}
