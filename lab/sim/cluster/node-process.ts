/** The interface between a simulated cluster and the code that it runs: the reference node, a guest or course code. */
import type { EndpointRequest } from '../../adapters/endpoint.ts';
import type { NodeId } from '../../formats/history/history.ts';
import type { ExceededLimit, SourceLine } from '../../formats/recording/program-run.ts';
import type { HttpReply } from '../world/sim-endpoint.ts';
import type { Payload } from './peer-message.ts';

/** The node names the `id` of a request when it responds, and that of a client when it replies. */
export type NodeInput =
  | { readonly kind: 'start' }
  | { readonly kind: 'timer'; readonly endsStalls?: true }
  /** A peer's request, or a one-way message. */
  | { readonly kind: 'request'; readonly id: number; readonly peer: NodeId; readonly payload: Payload }
  /** A call of the node has ended. Without a payload, it has failed. */
  | {
      readonly kind: 'response';
      readonly request: Payload;
      readonly peer: NodeId;
      readonly payload: Payload | undefined;
    }
  | { readonly kind: 'client'; readonly id: number; readonly request: EndpointRequest };

/** One incarnation of a node, from its start to its end. */
export interface NodeProcess {
  /** Inputs also arrive while the node is paused, so the process runs the node's code only through `NodeHost.run`. */
  receive(input: NodeInput): void;
  /** Releases the process, which gets no further input. */
  end(): void;

  // For a process with connections and a clock of its own, such as the reference node.
  /** Precedes `end` if the node is stopped, and not killed. */
  stop?(): void;
  pause?(): void;
  /** Precedes the work that was deferred during a pause. */
  resume?(): void;
  /** The peer's connection has closed, so its requests need no response. */
  peerDisconnected?(peer: NodeId): void;
  peerRestarted?(peer: NodeId): void;

  // For a process whose source the lab has.
  /** Records the crash, after `end`. */
  crashed?(): void;
  /** Returns the line that best explains an exceeded limit, and what the limit's message should add. */
  locateLimit?(kind: ExceededLimit['kind']): {
    readonly at: SourceLine | undefined;
    readonly clause?: string;
  };

  // For a process with goroutines.
  /** Writes the stacks of all goroutines to the node's log, as Go prints them. */
  dumpStacks?(): void;
  /** Returns the line at which a call from the lab, such as `Make`, is waiting. */
  waitingLine?(): SourceLine | undefined;
  /** Records the locks that have been held since `sinceNs` at least, and for which goroutines wait. */
  findDeadlocks?(sinceNs: number): void;
}

/** What a process can do. */
export interface NodeHost {
  /** 1 for the node's first start. */
  readonly incarnation: number;
  /**
   * Runs the node's code: at once, after a pause, or never if this incarnation has ended. That code may throw
   * `ProgramExit`, `LimitExceeded` or `Killed`.
   */
  run(work: () => void): void;
  /** Sets the time of the next input `timer`. Infinity cancels it. */
  wakeAt(atNs: number): void;
  /** Ends the node's start. */
  ready(): void;
  /** Tells the peers that the node has opened new connections to them. */
  connect(): void;
  /** Whether fake peers or a scenario get the node's messages in place of the links. Both need RPCs. */
  isIntercepted(): boolean;
  /** Returns false if the peer is known to be unreachable. */
  send(to: NodeId, payloads: readonly Payload[]): boolean;
  /** Returns the sender of a request that has no response yet. */
  senderOf(id: number): NodeId | undefined;
  reply(id: number, reply: HttpReply): void;
}
