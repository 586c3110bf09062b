import type { Workload } from '@raft-lab/workloads';
import type { HistoryEvent } from '../../formats/history/history.ts';
import type { Plan } from '../../formats/plan/plan.ts';
import type { PlannedScenario } from '../../formats/plan/scenario/planned-scenario.ts';
import type { Clients } from '../clients.ts';
import type { CreateSchedule, NemesisRunner } from '../nemesis-runner.ts';
import type { Pins } from '../nemesis/pins.ts';
import type { Operator } from '../operator.ts';
import type { RunContext } from '../run-context.ts';

/** Chooses the workload and the faults while the run is in progress, instead of taking them from a plan. */
export interface RunDriver {
  /**
   * Called once every node is up. Resolves with the workload to start. It must resolve at once if the run's
   * signal aborts.
   */
  begin(nemesis: NemesisRunner, clients: Clients): Promise<Plan['workload']>;
  /**
   * Called while the clients are running, to inject faults. Resolves once all these faults are healed. The
   * run then waits for the cluster to recover.
   */
  drive(): Promise<void>;
}

/** A cluster that has recovered from its latest scenario, and has as many voters as it began with. */
export interface IdleCluster {
  readonly history: readonly HistoryEvent[];
  /** How many nodes can still join. */
  readonly spares: number;
}

/** Resolves with the scenario that the cluster plays next, or with undefined to end its faults. */
export type NextScenario = (cluster: IdleCluster) => Promise<PlannedScenario | undefined>;

/** The settings that affect the phases of a run. */
export interface PhaseSettings {
  /** The workload of a plan whose workload is `custom`. */
  readonly customWorkload?: Workload | undefined;
  /** For a replay, the nodes that each plan step targeted in the original run. */
  readonly pins?: Pins;
  /**
   * The result of `loadSchedule`, which the run otherwise calls itself. A simulator with timers of its own must pass
   * it, because virtual time would pass during the import.
   */
  readonly createSchedule?: CreateSchedule | undefined;
  /**
   * Set if a test or a user injects the faults manually. The plan's schedule and workload are then ignored.
   */
  readonly conductor?: RunDriver;
  /** Called once the cluster has a leader. The load and the faults wait for it. */
  readonly onFormed?: ((history: readonly HistoryEvent[]) => Promise<void>) | undefined;
  /**
   * Supplies further scenarios after the plan's faults. Each is appended to the plan's `scenarios`, so that the checks
   * and a replay know it.
   */
  readonly nextScenario?: NextScenario | undefined;
  /**
   * Returns the names of the plan's coverage requirements that are still unmet, such as a kind of fault that
   * must occur. Plan steps that could meet them are retried.
   */
  readonly lacking?: (history: readonly HistoryEvent[]) => readonly string[];
  /** Whether a confirmed stall ends the run, if its property decides the verdict. */
  readonly stopsAtStall?: boolean;
  /** Returns how long the clients must still go on without faults, so that availability can be checked. */
  readonly quietMsNeeded?: (history: readonly HistoryEvent[]) => number;
}

/** What the phases of one run share. */
export interface RunActors {
  readonly context: RunContext;
  readonly clients: Clients;
  readonly operator: Operator;
  readonly nemesis: NemesisRunner;
}
