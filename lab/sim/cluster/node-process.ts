/** The interface between a simulated cluster and the code that it runs: the reference node, a guest or course code. */
import type { EndpointRequest } from '../../adapters/endpoint.ts';
import type { NodeId } from '../../formats/history/history.ts';
import type { ExceededLimit, SourceLine } from '../../formats/recording/program-run.ts';
import type { HttpReply } from '../world/sim-endpoint.ts';
import type { Payload } from './peer-message.ts';

/** What a node's code handles. It names the `id` of a request when it responds, and that of a client when it replies. */
export type NodeEvent =
  | { readonly kind: 'start' }
  | { readonly kind: 'timer' }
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

/** What an operating system would tell a process. A process may ignore all of it. */
export type NodeNotice =
  /** `stop` precedes `end`, unless the node is killed. `resume` precedes the work that was deferred during the pause. */
  | { readonly kind: 'signal'; readonly signal: 'stop' | 'pause' | 'resume' }
  /** A peer has started and connected, or it has ended, so that its requests need no response. */
  | { readonly kind: 'connection'; readonly peer: NodeId; readonly isOpen: boolean };

export type NodeInput = NodeEvent | NodeNotice;

/** One incarnation of a node, from its start to its end. */
export interface NodeProcess<Input = NodeInput> {
  /** Inputs also arrive while the node is paused, so the process runs the node's code only through `NodeHost.run`. */
  receive(input: Input): void;
  /** Releases the process, which gets no further input. */
  end(): void;
  readonly source?: SourceLocator | undefined;
  readonly goroutines?: Goroutines | undefined;
}

/** What a process can do. */
export interface NodeHost {
  /**
   * Runs the node's code: at once, after a pause, or never if this incarnation has ended. That code may throw
   * `ProgramExit`, `LimitExceeded` or `Killed`.
   */
  run(work: () => void): void;
  /** Sets the time of the next input `timer`. Infinity cancels it. */
  wakeAt(atNs: number): void;
  /** Ends the node's start. */
  ready(): void;
  /** Returns false if the peer is known to be unreachable. */
  send(to: NodeId, payloads: readonly Payload[]): boolean;
  reply(id: number, reply: HttpReply): void;
}

/** The capability of a process whose source the lab has. */
export interface SourceLocator {
  /** Records why and where the process has exited. It is called after `end`. */
  recordCrash(): void;
  /** Returns the line that best explains an exceeded limit, and what the limit's message should add. */
  locateLimit(kind: ExceededLimit['kind']): { readonly at: SourceLine | undefined; readonly clause?: string };
}

/** The capability of a process with goroutines. Each method runs the node's code. */
export interface Goroutines {
  /** Writes the stacks of all goroutines to the node's log, as Go prints them. */
  dumpStacks(): void;
  /** Returns the line at which a call from the lab, such as `Make`, is waiting. */
  waitingLine(): SourceLine | undefined;
  /** Records the locks that have been held since `sinceNs` at least, and for which goroutines wait. */
  findDeadlocks(sinceNs: number): void;
  /** Lets the goroutines go on that `NodeHandle.holds` has stopped. */
  endStalls(): void;
}
