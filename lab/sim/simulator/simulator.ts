/** What the stages need from a node in virtual time. Each kind of node implements it in a file of its own. */
import type { ExpectedFailures } from '../../check/expected/expected-failures.ts';
import type { Program } from '../../cluster/node-spec.ts';
import type { PlanLimits } from '../../formats/plan/generate/plan-shape.ts';
import type { FaultKind, Plan } from '../../formats/plan/plan.ts';
import type { RunInfo } from '../../results/report/run-info.ts';
import type { NodeRecord } from '../../results/run-store/node-record.ts';
import type { Topic } from '../../scenario/topics.ts';
import type { Scenario } from '../../scenario/scenario.ts';
import type { ClockedRun } from '../clocked/run-clocked.ts';
import type { SeparateClocksOptions } from '../cluster/separate-clocks.ts';
import type { JudgedProgramRun } from '../../explain/marks/identify-failure.ts';
import type { SourceFile } from '../../formats/source-location.ts';
import type { SourceMap } from '../../formats/recording/source-map.ts';
import type { ApiSimulator } from '../../conformance/api/examination.ts';
import type { CaseSimulator } from '../../conformance/stages/case-simulator.ts';

export type Reference = Extract<Program, { kind: 'reference' }>;

/** Together with the node and the plan, this determines a run. `node.json` stores it. */
export type RunMode = NonNullable<NodeRecord['simulated']>;

export interface SimulationRequest {
  readonly plan: Plan;
  readonly mode: RunMode;
  readonly expected?: ExpectedFailures | undefined;
  readonly signal?: AbortSignal | undefined;
}

export interface SourceOptions {
  /** Whether to search for the faults and the stalls that a failure needs. */
  readonly shrink: boolean;
  readonly signal: AbortSignal;
  readonly onProgress?: ((text: string) => void) | undefined;
}

export interface SimulatedRun
  extends
    Pick<
      JudgedProgramRun,
      'plan' | 'history' | 'messages' | 'logs' | 'digest' | 'virtualSeconds' | 'judgement'
    >,
    Partial<Pick<JudgedProgramRun, 'limit' | 'blockCounts' | 'work'>> {
  /** Returns what the report says besides the verdict, such as the source lines of a failure. */
  explain(
    options: SourceOptions,
  ): Promise<Partial<Pick<RunInfo, 'source' | 'notes' | 'node' | 'playground'>>>;
}

export type TraceableRun = SimulatedRun & JudgedProgramRun;

/** A node with goroutines, which a search for races can stall. */
export interface Stallable {
  readonly planLimits: PlanLimits;
  run(request: SimulationRequest): Promise<TraceableRun>;
}

export interface Simulator extends ApiSimulator, CaseSimulator {
  /** The form in which a worker thread gets the node. Only that thread reads it. */
  readonly program: object;
  /** Why the node's messages cannot be mapped. Unlike a real start, this never varies. */
  readonly unmapped?: string | undefined;
  /** Set if the node's server and files are the lab's: a given plan is simulated if it has only these faults. */
  readonly planFaults?: readonly FaultKind[];
  /** What compiled the code, if another version would give other runs. */
  readonly toolchain?: string;
  /** The blocks of statements that `blockCounts` refers to. */
  readonly blocks?: SourceMap['blocks'];
  /** A call in the source that escapes virtual time. Only a checkpoint, which rejects it, is then simulated. */
  readonly forbiddenCall?: string | undefined;
  /** The user's own code, in which a failure is located. The reference node has none. */
  readonly sources?: SourceFile[];
  readonly stallable?: Stallable;
  readonly shrinkRunsMax: number;
  /** No further run of one failure's shrinking begins after this much work. */
  readonly shrinkWorkMax?: number;
  planLimits(seed: number): PlanLimits;
  run(request: SimulationRequest): Promise<SimulatedRun>;
  /** Runs a scenario in which each node has its own clock. */
  runClocked(scenario: Scenario, options?: SeparateClocksOptions): Promise<ClockedRun>;
  /**
   * Only for a node whose own code can spoil a simulation.
   * @param digest that of an earlier run of the same request
   * @throws SimulationError if the run has exceeded a limit, or differs from the earlier one
   */
  requireValid?(run: SimulatedRun, request: SimulationRequest, digest?: string): Promise<void>;
  /** @throws SimulationError if a run has ended at a limit. For a node without this method, that run is only inconclusive. */
  requireWithinLimits?(limit: ClockedRun['limit'], scenario: string): void;
  /** @throws SimulationError if two short runs with the same seed differ */
  requireDeterministic?(): Promise<void>;
  /** Returns a remark on the source that may explain an unfinished step. */
  sourceHint?(): string | undefined;
}

/** What a search for counterexamples needs. A key-value service offers nothing else. */
export interface ClockedSimulator extends Pick<
  Simulator,
  'runClocked' | 'sources' | 'stallable' | 'toolchain' | 'requireWithinLimits'
> {
  /** False for real nodes, whose timeouts and threads differ between two runs of a scenario. */
  readonly isRepeatable?: false;
  /** How many scenarios can run side by side. By default, one. */
  readonly lanes?: number;
  /** Set for a key-value service: whether a file belongs to its Raft. */
  readonly isRaftCode?: (line: { readonly file: string }) => boolean;
  /** Set for a key-value service. Returns it on the lab's Raft, for the scenarios of a topic. */
  readonly onLabRaft?: (topic: Topic) => Promise<ClockedSimulator | NoControl>;
}

/** Why a service cannot run on the lab's Raft, as a clause. */
export interface NoControl {
  readonly reason: string;
}
