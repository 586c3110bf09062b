import type { MessageLine } from '../../formats/history/messages.ts';
import type {
  AppliedMessage,
  AppliedState,
  Crash,
  Deadlock,
  NodeStep,
  ReachedLine,
  SentRequest,
  Stall,
  WaitingGoroutine,
} from '../../formats/recording/program-run.ts';
import type { RecordedEvent } from '../../formats/recording/recording.ts';
import { RunDigest } from '../world/run-digest.ts';

/** What the nodes and the network of a cluster have observed. `ProgramRun` describes the fields. */
export interface Observations {
  readonly digest: RunDigest;
  readonly messages: MessageLine[];
  readonly stalls: Stall[];
  readonly sent: SentRequest[];
  readonly applied: AppliedMessage[];
  readonly states: AppliedState[];
  readonly steps: NodeStep[];
  readonly events: RecordedEvent[];
  readonly reached: ReachedLine[];
  readonly crashes: Crash[];
  readonly deadlocks: Deadlock[];
  readonly waiting: WaitingGoroutine[];
  readonly blockCounts: Uint32Array;
}

/** @param blocks the number of the program's blocks that are counted */
export function noObservations(blocks: number): Observations {
  return {
    digest: new RunDigest(),
    blockCounts: new Uint32Array(blocks),
    messages: [],
    stalls: [],
    sent: [],
    applied: [],
    states: [],
    steps: [],
    events: [],
    reached: [],
    crashes: [],
    deadlocks: [],
    waiting: [],
  };
}
