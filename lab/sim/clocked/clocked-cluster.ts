/**
 * All that the executor of separate clocks needs from a cluster. No time passes for a node, and no message arrives, until
 * the executor says so. A method without a promise only hands its input to a node, and `SteppedClock.drain` awaits the
 * effects.
 */
import type { EndpointRequest, EndpointResponse } from '../../adapters/endpoint.ts';
import type { NodeId } from '../../formats/history/history.ts';
import type {
  AppliedState,
  Crash,
  ExceededLimit,
  SourceLine,
  SourceTrace,
} from '../../formats/recording/program-run.ts';
import type { ServiceApi } from '../../formats/recording/source-map.ts';
import type { ActionOf } from '../../scenario/actions/action.ts';

/** It has the nodes of one scenario, all down at first. Its creator disposes of it. */
export interface ClockedCluster {
  /** Authorizes the requests that change something. */
  readonly token: string;
  /** Set if the nodes are a key-value service. The further node `clerks` then runs its clerks. */
  readonly api: ServiceApi | undefined;
  /** Whether `takeApplied` returns every command that a node applies, so that reading would show nothing more. */
  readonly reportsCommands: boolean;
  /** Set if only reads show what a node has applied. Each node then leads in turn at the end, and is read. */
  readonly hidesState?: true;
  /** What is known of the nodes' elections. It saves waiting, which is dear on real nodes. */
  readonly elections?: KnownElections;
  /** The first time that a node ended by itself. */
  readonly crash: Crash | undefined;
  /** The first limit that a node exceeded. */
  readonly limit: ExceededLimit | undefined;
  /** The work that the cluster has counted, and what it has recorded of the nodes' code. Both only go into the result. */
  readonly work: number;
  readonly trace: SourceTrace;
  node(id: NodeId): SteppedNode;
  /** Is called once, before any node starts. */
  intercept(listener: MessageListener): void;
  /** For a cluster that cannot tell requests from responses: this node sends the requests, until the result is disposed of. */
  callFrom?(id: NodeId): Disposable;
  /** Whether a node has lost its connection to a peer, and may be waiting for its clock before it dials again. */
  isRedialling?(from: NodeId, to: NodeId): boolean;
  /** Returns what the nodes have reported as applied since the last call, besides their statuses. */
  takeApplied(): AppliedState[];
}

export interface KnownElections {
  readonly timeoutMsMax: number;
  /** For how long after a heartbeat a node refuses to vote. `Infinity` means until its own timeout. */
  readonly loyalMs: number;
  /** The same after a start, for a node that may have forgotten a lease. */
  readonly loyalAtStartMs: number;
  /** Whether a node responds without waiting for a timer. Its clock can then stand still, so that it does not time out. */
  readonly respondsAtOnce: boolean;
}

export interface SteppedNode {
  readonly id: NodeId;
  readonly clock: SteppedClock;
  readonly state: 'down' | 'starting' | 'up';
  /** All that the node has printed, and the end of it. */
  readonly output: { readonly log: string; readonly tail: string };
  /** Without this capability, a line `stall` does not succeed. */
  readonly goroutines: StallableGoroutines | undefined;
  /** For how long on its clock the node may sleep in the middle of its work, if that is longer than a heartbeat interval. */
  readonly napMsMax?: number;
  /** The start may need time on the node's clock. */
  start(): void;
  /** Does nothing to a node that is down. */
  kill(): void;
  /** Makes a node that is down lose what it has not flushed. */
  cutPower(): void;
  /** Blocks the node's writes and flushes until it is killed, or lets them go on. Returns whether the disk can stall. */
  stallDisk?(isStalled: boolean): boolean;
  /** Sends a request of the node contract to a node that is up. If the node ends first, there is no response. */
  serve(request: Omit<EndpointRequest, 'timeoutMs'>, onResponse: (response?: EndpointResponse) => void): void;
}

export interface SteppedClock {
  /** Set if `drain` awaits all nodes. They can then work on one round of messages side by side. */
  readonly drainsAll?: true;
  nowNs(): number;
  /** Lets the node finish what takes no time. */
  drain(): Promise<void>;
  /** Runs the node for this long. */
  advance(ms: number): Promise<void>;
  /** Calls `run` once the clock has advanced this far. Returns a function that cancels that. */
  setTimer(ms: number, run: () => void): () => void;
}

export interface MessageListener {
  sent(message: OpaqueMessage): void;
  /** The node that was handling this call has ended without a response. */
  abandoned(call: OpaqueCall): void;
}

/** A message on its way. The executor delivers it or drops it, at most once, and never reads it. */
export interface OpaqueMessage {
  readonly from: NodeId;
  readonly to: NodeId;
  /** The call that the message begins or responds to. A one-way message has none, nor has a second response. */
  readonly call: OpaqueCall | undefined;
  readonly isResponse: boolean;
  /** Set for the request of a clerk. */
  readonly fromClerk: ClerkRequest | undefined;
  /** Unless the message is a response, its receiver is up. */
  deliver(): void;
  /** The cluster decides whether and when a node notices the loss. */
  drop(): void;
}

/** The same object stands for a call in its request and in its response. */
export interface OpaqueCall {
  /** Tells the caller now that the call has failed, unless it has ended already. */
  end(): void;
}

/** What the lines `call` and `resend` need to know of a request. */
export interface ClerkRequest {
  /** The number of the clerk that sent it. */
  readonly clerk: number;
  /** It is equal for two requests that no server can tell apart. */
  readonly content: string;
  /** Nobody waits for the response to a copy. The node is up. */
  deliverCopy(to: NodeId): void;
}

export interface StallableGoroutines {
  /** From now on, a goroutine that reaches a place stops there if `holds` returns true. */
  holdWhere(holds: (place: Place) => boolean): void;
  /** Lets the stopped goroutines go on. */
  resume(): void;
  /** Returns the line at which the node's start is waiting. */
  waitingLine(): SourceLine | undefined;
  /** Adds to the trace the locks that have been held since `sinceNs` at least, and for which goroutines wait. */
  findDeadlocks(sinceNs: number): void;
}

/** Where a goroutine can be held. Each place is always the same object. */
export type Place = SourceLine & { readonly kind: ActionOf<'stall'>['point'] | 'loop' };
