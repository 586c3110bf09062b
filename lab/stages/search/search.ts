/** A search runs generated plans. This is what a selection asks for, and what a host supplies. */
import type { PropertyResult } from '../../check/property.ts';
import type { RaftRuleName } from '../../check/rules/rules.ts';
import type { PlanShape } from '../../formats/plan/generate/plan-shape.ts';
import type { Lanes, LoopOptions, Slot } from '../../search/search-loop.ts';
import type { SeedVerdict } from './seed-verdict.ts';
import type { CheckedRun, StageResult } from '../result.ts';
import type { StageContext } from '../stage.ts';
import type { SearchEvidence } from './tally.ts';

export interface Search {
  readonly shape?: PlanShape;
  /** The most seeds to run. */
  readonly seeds?: number | undefined;
  /** No run starts after this time. If it is given, Ctrl-C ends the search with the result of the runs so far. */
  readonly ms?: number | undefined;
  /**
   * Whether real clusters first play the handwritten scenarios, and pass only with those and with enough coverage.
   * Without `ms`, the search then takes as long as that needs.
   */
  readonly hasCore?: boolean;
  /** Each further run uses the next seed. By default, 1 in virtual time, and random on real clusters. */
  readonly firstSeed?: number | undefined;
  /** Set if the search is skipped unless it can run in virtual time. */
  readonly isOptional?: boolean;
  /** If set, the search goes on after a failure, and reports the first run with each kind of failure. */
  readonly kindOf?: (failed: readonly PropertyResult[]) => string;
  /** Whether a failed plan is shrunk. By default it is, unless the user is waiting for a known failure. */
  readonly shrink?: boolean;
  /** Where the runs are stored. By default, `<out>/search` for real clusters, and `out` for a simulated run. */
  readonly folder?: string;

  // The other fields apply only in virtual time.
  /** Whether the simulator may hold a goroutine of a raft.go. By default it may. */
  readonly stalls?: boolean;
  /** The rules that the search goes on past. By default, those that an earlier stage has shown to be harmless. */
  readonly ignoredRules?: readonly RaftRuleName[];
  /** Whether the search ends with the first seed that exceeds its budget, although a later one might prove a bug. */
  readonly stopsAtLimit?: boolean;
  /** The search ends with the seed at which the nodes have done this much work (`lab/sim/cluster/limits.ts`). */
  readonly workMax?: number;
  readonly workers?: number;
  /** The command that replays `folder`. If it is set, each reported run is stored there as `seed-N`. */
  readonly replay?: string;
}

export interface SeedRun extends SeedVerdict, Pick<SearchEvidence, 'examined' | 'skippedDiskFaults'> {
  readonly work?: number;
  /** How many episodes the run's cluster has run. By default, one. */
  readonly episodes?: number;
  /** Stores and explains the run. */
  report(tally: SearchEvidence): Promise<StageResult<CheckedRun>>;
  /** Shows the failure that ends the search, while the other runs are being cancelled. Never rejects. */
  preview?(): Promise<void>;
  /** Stores the run without shrinking it. Only a failed one gets reports. */
  keep?(): Promise<unknown>;
  /** Removes the run's temporary files. */
  discard?(): Promise<void>;
}

/** The part of a search that depends on the host. */
export interface Searcher
  extends Pick<SearchEvidence, 'skippedFaults'>, Pick<Search, 'kindOf'>, Pick<LoopOptions<SeedRun>, 'order'> {
  /** What the summary calls a run. By default, a seed. */
  readonly unit?: string;
  readonly firstSeed: number;
  /** Replaces the seeds that follow `firstSeed`. */
  readonly seeds?: Iterable<number>;
  readonly ms: number;
  /** This many runs start even if the time is up, unless they take too much work. */
  readonly runsMin: number;
  readonly lanes: Lanes;
  /** Whether one inconclusive run makes the search inconclusive, as it does if the machine's load cannot be the cause. */
  readonly requiresEach: boolean;
  /** Resolves with undefined if the run was left out, or interrupted before it had failed. */
  run(seed: number, slot: Slot): Promise<SeedRun | undefined>;
  /** Called at once for each failure that will be reported, while other runs may still be going on. */
  onFailure?(run: SeedRun): void;
  /** Called for an error that ends the search after a failure, which is reported all the same. */
  onError?(error: unknown): void;
  /** Adds what the host knows about the search. */
  annotate?(result: StageResult<SearchEvidence>): StageResult<SearchEvidence>;
  /** Called after the last run. */
  close?(): Promise<void>;
  /** Called after the last report. */
  release?(): void;
}

/** Budgets for a user who waits, not limits of what can be found. A real failure takes up to half a minute to show. */
export const defaultSearchMs = { virtual: 20_000, real: 60_000, thorough: 180_000 };

/** @param spareMs the time that the command has to spare, which can extend the default */
export function searchMs(
  clock: 'virtual' | 'real',
  { isThorough }: StageContext,
  { ms, seeds }: Search,
  spareMs = 0,
): number {
  if (ms !== undefined || seeds !== undefined) return ms ?? Infinity;
  return Math.max(spareMs, defaultSearchMs[isThorough === true ? 'thorough' : clock]);
}
