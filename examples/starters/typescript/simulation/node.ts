/**
 * Your Raft with plumbing that does no I/O: the lab passes it one event at a time, and carries out the effects
 * (docs/reference/simulation-protocol.md). You need not change this folder.
 */
import { batch } from '../plumbing/batch.ts';
import { Client, Problem } from '../plumbing/client.ts';
import { Registers } from '../plumbing/registers.ts';
import { responseTo } from '../plumbing/respond.ts';
import { statusOf } from '../plumbing/status.ts';
import type { Command, JournalRecord, Members, PeerRequest } from '../plumbing/types.ts';
import type { Raft } from '../raft.ts';
import { Copy } from './fields.ts';
import { Tracer } from './tracer.ts';

export interface StartEvent {
  event: 'start';
  now: number;
  id: string;
  voters: string[];
  nodes: string[];
  heartbeatMs: number;
  electionMs: [number, number];
  snapshotEntries: number;
  seed: number;
  journal: JournalRecord[];
  trace: boolean;
  /** With `trace`: your files without their types, and with calls of the tracer, by their paths. */
  scripts?: Record<string, string>;
  inspect?: boolean;
}

export type NodeEvent = { now: number } & (
  | { event: 'tick' }
  | { event: 'request'; message: PeerRequest }
  | { event: 'response'; message: { re: number } }
  | { event: 'write'; client: number; command: Command }
  | { event: 'read'; client: number; key: string }
  | { event: 'change'; client: number; members: Members; expectedIndex: number }
  | { event: 'status' | 'snapshot' | 'membership' | 'timeout'; client: number }
);

type OnResponse = (peer: string, request: unknown, response: unknown, sentAt: number) => void;

/** One life of a node, from its start to its end. */
export class SimulatedNode {
  /** Replaces the exports of plumbing/index.ts. */
  readonly plumbing: Record<string, unknown>;
  readonly tracer: Tracer | undefined;
  readonly #start: StartEvent;
  readonly #calls = new Map<number, (response: unknown) => void>();
  readonly #clients = new Map<number, Client>();
  /** As JSON, because Raft may change an object after it has passed it on. */
  readonly #effects: string[] = [];
  #raft!: Raft;
  #now: number;
  #seed: number;
  #lastId = 0;
  #lastState = '';
  #lastStatus = '';
  #crash: { error: unknown } | undefined;

  constructor(start: StartEvent) {
    this.#start = start;
    this.#now = start.now;
    this.#seed = start.seed;
    this.tracer = start.trace ? new Tracer() : undefined;
    const emit = this.#emit.bind(this);
    this.plumbing = {
      ME: start.id,
      VOTERS: start.voters,
      HEARTBEAT_MS: start.heartbeatMs,
      ELECTION_MIN_MS: start.electionMs[0],
      ELECTION_MAX_MS: start.electionMs[1],
      SNAPSHOT_ENTRIES: start.snapshotEntries,
      batch,
      Client,
      Registers,
      now: () => this.#now,
      trace: () => undefined,
      send: this.#send.bind(this),
      Journal: class {
        readonly records = structuredClone(start.journal);
        constructor() {
          this.flush();
        }
        append(record: JournalRecord): void {
          emit({ effect: 'append', record });
        }
        flush(): void {
          emit({ effect: 'flush' });
        }
        rewrite(records: readonly JournalRecord[]): void {
          emit({ effect: 'rewrite', records });
        }
      },
    };
  }

  /** Replaces Math.random. */
  readonly random = (): number => {
    this.#seed = (this.#seed + 0x9e3779b9) | 0;
    let bits = Math.imul(this.#seed ^ (this.#seed >>> 16), 0x85ebca6b);
    bits = Math.imul(bits ^ (bits >>> 13), 0xc2b2ae35);
    return ((bits ^ (bits >>> 16)) >>> 0) / 2 ** 32;
  };

  /** Returns the response to the start event. */
  start(RaftClass: new () => Raft): string {
    return this.#respondAfter(() => {
      this.#raft = new RaftClass();
      this.tracer?.watch(this.#raft);
    });
  }

  /** Returns the response to any later event. */
  handle(event: NodeEvent): string {
    if (this.#crash !== undefined) throw this.#crash.error;
    this.#now = event.now;
    return this.#respondAfter(() => this.#dispatch(this.#raft, event));
  }

  #dispatch(raft: Raft, event: NodeEvent): void {
    switch (event.event) {
      case 'tick':
        raft.tick();
        break;
      case 'request':
        this.#emit({ effect: 'respond', message: responseTo(raft, event.message) });
        break;
      case 'response':
        this.#calls.get(event.message.re)?.(event.message);
        this.#calls.delete(event.message.re);
        break;
      case 'write':
        raft.onWrite(event.command, this.#newClient(event.client));
        break;
      case 'read':
        raft.onRead(event.key, this.#newClient(event.client));
        break;
      case 'change':
        raft.onChange(event.members, event.expectedIndex, this.#newClient(event.client));
        break;
      case 'timeout':
        this.#clients.get(event.client)?.maybe();
        break;
      case 'status':
        this.#reply(event.client, statusOf(raft, this.#start.id));
        break;
      case 'membership':
        this.#reply(event.client, raft.membership());
        break;
      case 'snapshot':
        raft.takeSnapshot();
        this.#reply(event.client, {});
        break;
    }
  }

  #send(peer: string, request: object, onResponse: OnResponse): void {
    const { id: me, nodes } = this.#start;
    if (peer === me || !nodes.includes(peer))
      throw new Error(`${me} cannot send to "${peer}": name one of the other nodes`);
    const message = { ...request, id: ++this.#lastId, from: me };
    const [line, sentAt] = [JSON.stringify(message), this.#now];
    this.#calls.set(message.id, (response) => onResponse(peer, JSON.parse(line), response, sentAt));
    this.#emit({ effect: 'send', to: peer, message });
  }

  #newClient(id: number): Client {
    const client = new Client((outcome) => {
      this.#clients.delete(id);
      if (outcome instanceof Problem) this.#reply(id, outcome.body, outcome.status);
      else this.#reply(id, outcome);
    });
    this.#clients.set(id, client);
    return client;
  }

  #reply(client: number, body: object, status = 200): void {
    this.#emit({ effect: 'reply', client, status, body });
  }

  #emit(effect: object): void {
    this.#effects.push(
      JSON.stringify(this.tracer === undefined ? effect : { ...effect, ...this.tracer.cause }),
    );
  }

  #respondAfter(work: () => void): string {
    let trace = '';
    if (this.tracer === undefined) work();
    else trace = `,"trace":${JSON.stringify(this.#trace(this.tracer, work))}`;
    return `{"effects":[${this.#effects.splice(0).join()}]${trace}${this.#changedState()}}`;
  }

  #trace(tracer: Tracer, work: () => void): object {
    try {
      work();
    } catch (error) {
      // The lab gets the trace first, and the exception at the next event.
      this.#crash = { error };
      return { ...tracer.take(), threw: { position: tracer.threwAt } };
    }
    const trace = tracer.take();
    return trace.writes.length === 0
      ? trace
      : { ...trace, status: tracer.untraced(() => this.#changedStatus()) };
  }

  #changedStatus(): unknown {
    const before = this.#lastStatus;
    try {
      this.#lastStatus = JSON.stringify(statusOf(this.#raft, this.#start.id));
    } catch {
      // The failed test did not ask for the status here, so this must not end the replay.
    }
    return this.#lastStatus === before ? undefined : JSON.parse(this.#lastStatus);
  }

  #changedState(): string {
    if (this.#start.inspect !== true) return '';
    const before = this.#lastState;
    this.#lastState = JSON.stringify({
      status: statusOf(this.#raft, this.#start.id),
      fields: new Copy(this.#raft),
    });
    return this.#lastState === before ? '' : `,"state":${this.#lastState}`;
  }
}
