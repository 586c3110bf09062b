/**
 * All that a run knows of the executors in `schedule/`. Only a plan with a `schedule` needs them: a user's file, a
 * stored run, or a rubric's plan. A generated plan has only scenarios.
 */
import type { Random } from '@raft-lab/workloads';
import type { Step } from '../formats/plan/plan.ts';
import type { ResolvedFault } from './nemesis/nemesis.ts';

export interface ScheduleExecutor {
  readonly pacing: Pacing;
  /** Runs the timed and triggered steps, and the plan's scenarios between them. */
  run(signal: AbortSignal): Promise<void>;
  /** Repeats the steps that could meet one of the `unmet` coverage requirements. `lacking` computes those again. */
  retry(unmet: readonly string[], lacking: () => readonly string[]): Promise<void>;
}

/** Lets a schedule end a fault, and pause while the lab is slow to inject or heal one. */
export interface Pacing {
  /** Waits until the fault is due to end. `usual` is the wait of a step that has only `forMs`. */
  hold(active: ActiveStep, usual: () => Promise<void>): Promise<void>;
  /** Waits on the clock of the schedule. */
  sleep(ms: number, signal: AbortSignal): Promise<void>;
  /** Awaits the injection or the healing of a fault. */
  during<T>(resolved: ResolvedFault, change: Promise<T>): Promise<T>;
  /** Awaits work that kills or starts nodes. */
  waitForNodes<T>(work: Promise<T>): Promise<T>;
}

/** A step whose fault is active. Aborting the signal heals it. */
export interface ActiveStep {
  readonly step: Step;
  readonly resolved: ResolvedFault;
  readonly random: Random;
  readonly signal: AbortSignal;
}
