/** One life of a node's code, from its start to its end. It is a Go module or a guest. */
import type { EndpointRequest } from '../../adapters/endpoint.ts';
import type { NodeId } from '../../formats/history/history.ts';
import type { HttpReply } from '../world/sim-endpoint.ts';
import type { ProgramContext } from './program-context.ts';
import type { ExceededLimit, SourceStack, SourceLine } from '../../formats/recording/program-run.ts';
import type { MemoryDisk } from './memory-disk.ts';
import type { OutputCollector } from './node-output.ts';
import type { IncarnationRecorder } from './recorder.ts';

/** The `id` of a request identifies it in the host's `respond` or `reply`. That of a response is the node's own. */
export type NodeInput =
  | { readonly kind: 'timer'; readonly endsStalls?: true }
  | { readonly kind: 'request'; readonly id: number; readonly line: Uint8Array }
  | {
      readonly kind: 'response';
      readonly id: number;
      readonly peer: NodeId;
      readonly line: Uint8Array | undefined;
    }
  | { readonly kind: 'client'; readonly id: number; readonly request: EndpointRequest };

/** Any method may throw to stop the incarnation for good. A line is valid only during the call. */
export interface IncarnationHost {
  readonly id: NodeId;
  /** 1 for the node's first start. */
  readonly number: number;
  readonly seed: number;
  readonly context: ProgramContext;
  readonly disk: MemoryDisk;
  readonly output: OutputCollector;
  /** Set if stacks are recorded. It gets the node's prints, pauses and stops from the host. */
  readonly recorder: IncarnationRecorder | undefined;
  ready(): void;
  /** `stack` is set if stacks are recorded. */
  send(to: NodeId | undefined, line: Buffer, stack: SourceStack | undefined): void;
  respond(id: number, line: Buffer): void;
  reply(id: number, reply: HttpReply): void;
  flushed(data: Uint8Array): void;
}

export interface Incarnation {
  /** When the node needs its next `timer`. */
  readonly wakeNs: number;
  /**
   * Runs the node's code until it waits for something.
   * @throws ProgramExit or LimitExceeded
   */
  step(input: NodeInput): void;
  /** Returns the stacks of all threads, as the runtime prints them. */
  dumpStacks(): string;
  /** Records the locks that have been held since `sinceNs` at least, and for which goroutines wait. */
  findDeadlocks(sinceNs: number): void;
  /** The line that best explains why the node has exceeded a limit. */
  lastLine(kind: ExceededLimit['kind']): SourceLine | undefined;
  /** Records the crash, after `end`. */
  crashed(): void;
  end(): void;
}

export const clusterToken = 'simulated';
