import type { ClusterOptions } from '../../cluster/cluster.ts';
import type { NodeId } from '../../formats/history/history.ts';
import type { MessageLine } from '../../formats/history/messages.ts';
import type { Call } from '../../formats/history/rpc.ts';
import type { RecordedEvent, SourceLine } from '../../formats/recording/recording.ts';
import { RunDigest } from '../world/run-digest.ts';
import type { SimulatedConditions } from '../world/conditions.ts';
import type { VirtualTime } from '../world/virtual-time.ts';
import type { WorldEvent } from '../world/world-event.ts';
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
import type { Usage, WorkBudget } from './limits.ts';
import type { ActionOf } from '../../scenario/actions/action.ts';
import type { Plan } from '../../formats/plan/plan.ts';
import type { RaftRuleName } from '../../check/rules/rules.ts';

export interface ProgramRunOptions {
  /**
   * The plan's seed also determines the schedule of the goroutines, the network and the nodes' random
   * numbers.
   */
  readonly plan: Plan;
  /** Defaults to the conditions that are generated from the plan's seed. */
  readonly conditions?: SimulatedConditions | undefined;
  /** Which of the seed's stalls happen: all (the default), none, or those with these IDs. */
  readonly stalls?: 'all' | 'none' | readonly string[] | undefined;
  /** Whether to record stacks. That takes several times longer, and does not change the run. */
  readonly recordsStacks?: boolean | undefined;
  /** Violations of these rules do not fail the run. */
  readonly ignoredRules?: readonly RaftRuleName[] | undefined;
  /** Stops the run soon after this virtual time. What has happened until then is judged. */
  readonly stopAtNs?: number | undefined;
  readonly signal?: AbortSignal | undefined;
}

/** What the playground needs to draw a cluster. */
export type ProgramEvent =
  | Extract<WorldEvent, { readonly kind: 'due' | 'lost' | 'state' | 'cut' }>
  | {
      readonly kind: 'sent';
      readonly id: number;
      readonly from: NodeId;
      readonly to: NodeId;
      readonly line: string;
      /** Undefined if the request is not valid. */
      readonly rpc: { readonly request: Call; readonly isResponse: boolean } | undefined;
    }
  | { readonly kind: 'delivered'; readonly id: number }
  | { readonly kind: 'printed'; readonly node: NodeId; readonly text: string }
  /** The field `state` of a guest's response. */
  | { readonly kind: 'inspected'; readonly node: NodeId; readonly state: unknown };

export interface ProgramClusterOptions
  extends
    Pick<ClusterOptions, 'nodes' | 'voters' | 'heartbeatMs' | 'electionMs' | 'snapshotEntries'>,
    Pick<ProgramRunOptions, 'stalls' | 'recordsStacks'> {
  readonly seed: number;
  readonly conditions: SimulatedConditions;
  readonly budget?: WorkBudget | undefined;
  readonly watch?: (event: ProgramEvent) => void;
}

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

/** Where a goroutine can be held. Each place is always the same object. */
export type Place = SourceLine & { readonly kind: ActionOf<'stall'>['point'] | 'loop' };

/** The context that the nodes and the network of a cluster share. */
export interface ProgramContext extends Omit<ProgramClusterOptions, 'stalls'> {
  readonly time: Pick<VirtualTime, 'nowNs' | 'after'>;
  readonly usage: Usage;
  readonly observed: Observations;
  /** Whether goroutines stall, and messages are lost and reordered. */
  isFaulty: boolean;
  /** With separate clocks: whether the goroutine that has reached this place stops until the scenario resumes it. */
  readonly holds?: (place: Place) => boolean;
  /** Whether the stall with this ID may happen. */
  readonly allowsStall: (id: string) => boolean;
}
