/** A node with its own clock, as its clients see it. */
import type { EndpointRequest, EndpointResponse } from '../../adapters/endpoint.ts';
import { statusSchema, type NodeId, type Status } from '../../formats/history/history.ts';
import { outcomeOfProblem } from '../../run/client/outcome.ts';
import { parseJson } from '../../support/parse-json.ts';
import { nsPerMs } from '../world/virtual-time.ts';
import type { SteppedClock, SteppedNode } from './clocked-cluster.ts';
import type { RecordedWrite } from './harm.ts';
import { Stalls } from './stalls.ts';

/**
 * A poll advances the node's clock by at most this. It is below a heartbeat interval, so it hardly moves the
 * timers.
 */
const refreshMsMax = 30;

export interface ClockedWrite extends RecordedWrite {
  readonly node: ClockedNode;
  /** An applied index that includes the write. The first poll after its acknowledgement sets it. */
  appliedBy?: number;
}

export class ClockedNode {
  readonly id: NodeId;
  readonly process: SteppedNode;
  readonly clock: SteppedClock;
  readonly stalls = new Stalls();
  /** The time on its clock at which it last got a request from a leader. */
  ledNs = 0;
  /** The time on its clock at which it last began to serve. */
  startedNs = 0;
  readonly #headers: Readonly<Record<string, string>>;
  readonly #onStatus: (status: Status) => void;
  /** The latest response to `poll`. */
  #status: Status | undefined;
  #polledNs: number | undefined;
  readonly #acknowledged: ClockedWrite[] = [];

  constructor(process: SteppedNode, token: string, onStatus: (status: Status) => void) {
    this.id = process.id;
    this.process = process;
    this.clock = process.clock;
    this.#headers = { 'content-type': 'application/json', authorization: `Bearer ${token}` };
    this.#onStatus = onStatus;
    process.goroutines?.holdWhere((place) => this.stalls.holds(place));
  }

  get isUp(): boolean {
    return this.process.state === 'up';
  }

  get status(): Status | undefined {
    return this.#status;
  }

  get term(): number {
    return this.#status?.term ?? 0;
  }

  get leads(): boolean {
    return this.#status?.role === 'leader';
  }

  get applied(): number {
    return this.#status?.appliedIndex ?? 0;
  }

  /** For how long a poll has been waiting, for example for the node's lock. */
  get blockedMs(): number {
    return this.#polledNs === undefined ? 0 : (this.clock.nowNs() - this.#polledNs) / nsPerMs;
  }

  async poll(): Promise<void> {
    if (this.#polledNs !== undefined) return;
    this.#polledNs = this.clock.nowNs();
    const acknowledged = this.#acknowledged.splice(0);
    this.stalls.isSuspended = true;
    await this.request({ method: 'GET', path: '/status' }, (response) => {
      this.#polledNs = undefined;
      this.#status = statusSchema.safeParse(parseJson(response?.body ?? '')).data;
      if (this.#status === undefined) return;
      for (const write of acknowledged) write.appliedBy = this.applied;
      this.#onStatus(this.#status);
    });
    this.stalls.isSuspended = false;
  }

  /** Polls a node whose clock is stopped. Some designs respond only on their next timer. */
  async refresh(): Promise<void> {
    await this.poll();
    while (this.#polledNs !== undefined && this.blockedMs < (this.process.napMsMax ?? refreshMsMax))
      await this.clock.advance(1);
  }

  async write({
    key,
    value,
    replaces,
  }: Pick<ClockedWrite, 'key' | 'value' | 'replaces'>): Promise<ClockedWrite> {
    const write: ClockedWrite = { key, value, replaces, node: this, outcome: 'open' };
    const body = JSON.stringify({ value });
    await this.request(
      { method: 'PUT', path: `/registers/${key}`, headers: this.#headers, body },
      (response) => {
        if (response?.status === 200) write.outcome = 'acknowledged';
        else
          write.outcome =
            response?.status === 503 && outcomeOfProblem(response).type === 'fail' ? 'rejected' : 'unknown';
        if (write.outcome === 'acknowledged') this.#acknowledged.push(write);
      },
    );
    return write;
  }

  /** @param onEnd gets no result if the read has not succeeded */
  async read(key: string, onEnd: (result?: { readonly value: unknown }) => void): Promise<void> {
    await this.request({ method: 'GET', path: `/registers/${key}` }, (response) => {
      const { value }: { value?: unknown } = parseJson(response?.body ?? '') ?? {};
      onEnd(response?.status === 200 ? { value } : undefined);
    });
  }

  async requestSnapshot(): Promise<void> {
    await this.request({ method: 'POST', path: '/snapshot', headers: this.#headers }, () => undefined);
  }

  /** The lab's service stops reading `applyCh`. */
  async stallService(): Promise<void> {
    this.stalls.isHolding = true;
    await this.request({ method: 'POST', path: '/stall', headers: this.#headers }, () => undefined);
  }

  /** Returns whether a goroutine may have been held. */
  resume(): boolean {
    if (!this.stalls.isHolding) return false;
    this.stalls.isHolding = false;
    this.process.goroutines?.resume();
    return true;
  }

  kill(): void {
    this.stalls.isHolding = false;
    this.process.kill();
    this.#status = undefined;
  }

  async request(
    request: Omit<EndpointRequest, 'timeoutMs'>,
    onResponse: (response?: EndpointResponse) => void,
  ): Promise<void> {
    if (this.isUp) this.process.serve(request, onResponse);
    else onResponse();
    await this.clock.drain();
  }
}
