/** What a cluster with separate clocks needs from each kind of simulated node. */
import type { NodeId } from '../../formats/history/history.ts';
import type { ProgramContext } from '../incarnation/program-context.ts';
import type { Scheduler } from '../world/virtual-time.ts';
import type { ServiceApi } from '../../formats/recording/source-map.ts';
import type { EndpointRequest } from '../../adapters/endpoint.ts';
import type { ExceededLimit } from '../../formats/recording/program-run.ts';
import type { HttpReply } from '../world/sim-endpoint.ts';
import type { MemoryDisk } from '../incarnation/memory-disk.ts';
import type { OutputCollector } from '../incarnation/node-output.ts';
import type { ProcessState } from '../world/world-event.ts';
import type { SourceLine } from '../../formats/recording/recording.ts';

export interface ClockedProcess {
  readonly id: NodeId;
  readonly state: ProcessState;
  readonly starts: number;
  readonly isUp: boolean;
  readonly output: Pick<OutputCollector, 'log' | 'tail'>;
  readonly disk: Pick<MemoryDisk, 'cutPower'>;
  /** Calls `onStarted` once: when the node is ready, or when it ends before that. */
  start(onStarted: (isReady: boolean) => void): void;
  /** Stops the node at once. */
  end(): void;
  /** Handles a peer's request line. The response is valid only during the call of `respond`. */
  handle(line: Uint8Array, respond: (response: Buffer | undefined) => void): void;
  /** Ends a call that the incarnation number `start` made, with the peer's response or without one. */
  complete(start: number, id: number, peer: NodeId, line?: Uint8Array): void;
  serve(request: EndpointRequest, reply: (reply: HttpReply) => void): void;
  /** Returns the line of course code at which a call from the lab, such as `Make`, is waiting. */
  waitingLine?(): SourceLine | undefined;
  /** Records the locks that have been held since `sinceNs` at least, and for which goroutines wait. */
  findDeadlocks?(sinceNs: number): void;
  /** Lets the goroutines go on that `ProgramContext.holds` has stopped. */
  endStalls?(): void;
}

export type ProcessContext = ProgramContext & { readonly time: Scheduler };

/** A process reports a crash in its context's observations. */
export interface ProcessEvents {
  exceeded(limit: ExceededLimit): void;
  send(from: ClockedProcess, to: NodeId | undefined, line: Buffer): void;
}

export interface ClockedProgram {
  createProcess(id: NodeId, context: ProcessContext, events: ProcessEvents): ClockedProcess;
  /** Set if the observations have every command that a node applies, so that reading would show nothing more. */
  readonly reportsCommands?: true;
  readonly hasGoroutines?: true;
  /** Set if the nodes are a key-value service. The process `clerks` then runs its clerks. */
  readonly api?: ServiceApi;
}
