/** The processes of a client program that talk to one address, and the requests that wait for them. */
import { clearTimeout, setTimeout } from 'node:timers';
import type { NodeHandle } from '../adapter.ts';
import { EndpointError } from '../endpoint.ts';
import { ClientProcess, type ProcessOptions } from './client-process.ts';
import type { ClientRequest, ClientResponse } from './protocol.ts';

export interface ClientLimits {
  /** How long a process may take to print that it is ready. */
  readonly startMs: number;
  /** How long after a request's timeout its process counts as late. */
  readonly lateMs: number;
  /** How much later still the process is replaced. */
  readonly hungMs: number;
}

export interface PoolOptions extends Omit<ProcessOptions, 'onReady'>, ClientLimits {
  readonly node: Pick<NodeHandle, 'id' | 'address'>;
  readonly onLate: (request: ClientRequest) => void;
}

const processesMax = 4;
/** Writes block on a leader that is cut off. One process is kept from them, because that is when reads go stale. */
const writersMax = processesMax - 1;
/** Another process starts only if a request has waited this long. */
const growAfterMs = 50;
/** A request gives up waiting this long before its timeout, so that it is recorded as not sent. */
const marginMs = 10;

interface Call extends PromiseWithResolvers<ClientResponse> {
  readonly request: ClientRequest;
  readonly untilMs: number;
  readonly timers: NodeJS.Timeout[];
  hasWaited: boolean;
}

export class ClientPool {
  readonly #options: PoolOptions;
  readonly #processes = new Set<ClientProcess>();
  /** A process stays busy after a timeout, until it has responded. */
  readonly #busy = new Map<ClientProcess, Call>();
  readonly #waiting = new Set<Call>();

  constructor(options: PoolOptions) {
    this.#options = options;
  }

  /** Rejects with an `EndpointError` if there is no response in time. */
  send(request: ClientRequest, timeoutMs: number): Promise<ClientResponse> {
    const untilMs = performance.now() + timeoutMs;
    const call: Call = { ...Promise.withResolvers(), request, untilMs, timers: [], hasWaited: false };
    this.#waiting.add(call);
    after(call, timeoutMs - marginMs, () => this.#giveUp(call, this.#whyWaiting()));
    after(call, growAfterMs, () => {
      call.hasWaited = true;
      this.#dispatch();
    });
    this.#dispatch();
    return call.promise;
  }

  async close(): Promise<void> {
    const why = 'the client program has ended';
    for (const call of this.#waiting) this.#giveUp(call, why);
    for (const call of this.#busy.values()) {
      clearTimers(call);
      call.reject(new EndpointError('closed', why));
    }
    await Promise.all([...this.#processes].map((child) => child.end()));
  }

  #dispatch(): void {
    // The request with the most time left goes first. In order of arrival, a long queue would leave every request
    // too little time, and a slow store would seem unavailable.
    for (const call of [...this.#waiting].toSorted((a, b) => b.untilMs - a.untilMs)) {
      if (!this.#hasRoomFor(call)) continue;
      const processes = [...this.#processes];
      const idle = processes.find((child) => child.isReady && !this.#busy.has(child));
      const isNeeded = call.hasWaited || processes.length === 0;
      if (idle !== undefined) this.#assign(call, idle);
      else if (isNeeded && processes.every(({ isReady }) => isReady)) this.#startProcess();
    }
  }

  #startProcess(): void {
    const child: ClientProcess = new ClientProcess({
      ...this.#options,
      onReady: () => this.#dispatch(),
      onCrash: (error) => {
        this.#options.onCrash(error);
        this.#busy.get(child)?.reject(new EndpointError('closed', 'the client program has crashed'));
        this.#replace(child);
      },
    });
    this.#processes.add(child);
  }

  #replace(child: ClientProcess): void {
    void child.end();
    this.#processes.delete(child);
    this.#release(child);
  }

  #release(child: ClientProcess): void {
    const call = this.#busy.get(child);
    if (call !== undefined) clearTimers(call);
    this.#busy.delete(child);
    this.#dispatch();
  }

  #hasRoomFor(call: Call): boolean {
    const busy = [...this.#busy.values()];
    return busy.length < processesMax && (!isWrite(call) || busy.filter(isWrite).length < writersMax);
  }

  #assign(call: Call, child: ClientProcess): void {
    const { node, lateMs, hungMs, onLate } = this.#options;
    const leftMs = Math.max(1, Math.floor(call.untilMs - performance.now()));
    this.#waiting.delete(call);
    this.#busy.set(child, call);
    clearTimers(call);
    after(call, leftMs, () =>
      call.reject(new EndpointError('timeout', 'the client program did not respond')),
    );
    after(call, leftMs + lateMs, () => onLate(call.request));
    after(call, leftMs + lateMs + hungMs, () => this.#replace(child));
    const request = { ...call.request, node: node.id, address: node.address, timeoutMs: leftMs };
    child.send(request, (response) => {
      call.resolve(response);
      this.#release(child);
    });
  }

  #giveUp(call: Call, why: string): void {
    clearTimers(call);
    this.#waiting.delete(call);
    call.reject(new EndpointError('not-sent', why));
  }

  #whyWaiting(): string {
    const [oldest] = this.#processes;
    return oldest?.isReady === false
      ? `the client program has not printed and flushed {"ready": true} yet. ${oldest.output}`
      : 'all processes of the client program are busy';
  }
}

function isWrite({ request: { op } }: Call): boolean {
  return op !== 'read' && op !== 'status';
}

function after({ timers }: Call, ms: number, action: () => void): void {
  timers.push(setTimeout(action, Math.max(1, ms)));
}

function clearTimers({ timers }: Call): void {
  for (const timer of timers.splice(0)) clearTimeout(timer);
}
