/** Runs plans on many real clusters at once, for the search, the shrinker and the copies of a scenario. */
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { cp, rm } from 'node:fs/promises';
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import { reportedJudgement, withExpectedFailures } from '../../check/expected/compare-run.ts';
import { finalOutage } from '../../check/facts/outage.ts';
import type { Judgement } from '../../check/verdict.ts';
import type { Plan } from '../../formats/plan/plan.ts';
import type { BuiltNode } from '../../hosts/choose-cluster.ts';
import { judgeStored } from '../../results/run-store/stored-run.ts';
import type { RunOutcome } from '../../run/run.ts';
import { openRun, type ClusterEvidence, type OpenRun, type RunOptions } from '../cluster-stage.ts';
import type { StageResult } from '../result.ts';
import type { StageContext } from '../stage.ts';
import { DriverProcess } from './driver-process/driver-process.ts';
import { beginsFaults, LocalDriver, type DrivenRun, type Driver } from './driver.ts';

/** A run that has ended. Its files last until it is discarded, or until the pool is closed. */
export interface PooledRun {
  readonly outcome: RunOutcome;
  /** Whether the run was ended from outside, before it had a reason of its own. It then cannot pass. */
  readonly wasCancelled: boolean;
  /** Whether the cluster started and elected a leader. If not, the load or its size may be the cause. */
  readonly hasFormed: boolean;
  /** Returns the verdict without the expected failures. */
  judge(): Promise<Judgement>;
  /** Copies the files into a folder of the results folder. */
  store(folder?: Folder): Promise<OpenRun>;
  /** Stores the run together with its reports. */
  report(folder?: Folder): Promise<StageResult<ClusterEvidence>>;
  discard(): Promise<void>;
}

type Folder = Pick<RunOptions, 'name' | 'fixed' | 'notes'>;

export interface PooledOptions extends Pick<
  RunOptions,
  'workload' | 'keepGoing' | 'diskFaultsOptional' | 'adapterCheck'
> {
  readonly onFormed?: () => void;
}

/** A driver's nodes and proxy need at least as much CPU time as it does. */
const coresPerDriver = 2;
/** All runs are checked in this process, which could not keep up with more. */
const driversMax = 8;

export class ClusterPool implements Disposable {
  /** Set if two clusters of the node cannot run at once. */
  isSerial = false;
  running = 0;
  /** The most clusters that have run at once. */
  peak = 0;
  readonly #node: BuiltNode;
  readonly #context: StageContext;
  readonly #folder: string;
  readonly #local: LocalDriver;
  readonly #drivers: Driver[];
  /** The driver that has admitted the next run. */
  #next: Driver | undefined;
  #isLocal: boolean;
  #started = 0;

  constructor(node: BuiltNode, context: StageContext) {
    this.#node = node;
    this.#context = context;
    mkdirSync(context.out, { recursive: true });
    this.#folder = mkdtempSync(join(context.out, '.running-'));
    const { logLine, limitFactor } = context;
    this.#local = new LocalDriver(node, { out: this.#folder, logLine, limitFactor });
    this.#drivers = [this.#local];
    this.#isLocal = node.kind !== 'process' || typeof node.spec.adapter === 'object';
    // A second Ctrl-C exits at once.
    process.once('exit', this.#remove);
  }

  get isInterrupted(): boolean {
    return this.#context.signal.aborted;
  }

  /** The `lanes` of a search loop. */
  readonly admits = (): boolean => {
    if (this.isSerial) return false;
    if (this.#drivers.every(({ isSaturated }) => isSaturated)) this.#addDriver();
    this.#next = this.#drivers.find((driver) => driver.admits());
    return this.#next !== undefined;
  };

  /** Resolves when the cluster has been removed. By default, a run ends at its first violation, even if that is expected. */
  async run(
    plan: Plan,
    cancelled: AbortSignal,
    { onFormed, ...options }: PooledOptions = {},
  ): Promise<PooledRun> {
    const signal = AbortSignal.any([this.#context.signal, cancelled]);
    const fixed = { runId: `${this.#started++}` };
    const request = { adapterCheck: 'formation', ...options, plan, fixed, isPooled: true } as const;
    // A function cannot be sent to another process.
    this.#isLocal ||= typeof options.workload === 'object';
    const driver = onFormed === undefined ? this.#next : undefined;
    this.running += 1;
    this.peak = Math.max(this.peak, this.running);
    try {
      return this.#ended(
        await (driver?.run(request, signal) ?? this.#local.run(request, signal, onFormed)),
        options,
      );
    } finally {
      this.running -= 1;
    }
  }

  stop(sparesSuspects: boolean): void {
    for (const driver of this.#drivers) driver.stop(sparesSuspects);
  }

  [Symbol.dispose](): void {
    for (const driver of this.#drivers) driver[Symbol.dispose]();
    process.off('exit', this.#remove);
    this.#remove();
  }

  readonly #remove = (): void => rmSync(this.#folder, { recursive: true, force: true, maxRetries: 3 });

  #addDriver(): void {
    const { spec, program } = this.#node;
    const { logLine, limitFactor } = this.#context;
    const hasCores =
      this.#drivers.length + 1 <= Math.min(driversMax, availableParallelism() / coresPerDriver);
    if (hasCores && !this.#isLocal && program.kind !== 'course')
      this.#drivers.push(new DriverProcess({ spec, program, out: this.#folder, limitFactor }, logLine));
  }

  #ended({ plan, directory, outcome }: DrivenRun, options: PooledOptions): PooledRun {
    const { history, rest, interrupted, stoppedBy, endedSince } = outcome;
    if (this.isInterrupted) this.#context.onClusterInterrupted?.(finalOutage(history));
    const store: PooledRun['store'] = async (folder) => {
      const stored = await openRun(this.#node, this.#context, { ...options, ...folder, plan });
      await cp(directory, stored.directory, { recursive: true, force: false });
      return stored;
    };
    return {
      outcome,
      wasCancelled: interrupted && (stoppedBy ?? endedSince) === undefined,
      hasFormed: history.some(beginsFaults),
      judge: async () =>
        reportedJudgement(
          withExpectedFailures(await judgeStored({ plan, history, rest }, directory), this.#context.expected),
        ),
      store,
      report: async (folder) => (await store(folder)).finish(outcome),
      discard: () => rm(directory, { recursive: true, force: true }),
    };
  }
}

/** Load does not explain why a node that has started exits, so that counts even before the cluster has formed. */
export function crashedAfterStart({ exitCode, facts }: Judgement): boolean {
  return exitCode === 1 && facts.history.find(({ f }) => f === 'exit' || f === 'start-failed')?.f === 'exit';
}
