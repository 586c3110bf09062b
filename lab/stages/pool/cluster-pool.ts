/** Runs plans on many real clusters at once, for the search, the shrinker and the copies of a scenario. */
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { cp, rm } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { needsWholeRun, reportedJudgement, withExpectedFailures } from '../../check/expected/compare-run.ts';
import { finalOutage } from '../../check/facts/outage.ts';
import type { Judgement } from '../../check/verdict.ts';
import type { Plan } from '../../formats/plan/plan.ts';
import type { BuiltNode } from '../../hosts/choose-cluster.ts';
import { thisMachine } from '../../os/limits/machine.ts';
import { judgeStored } from '../../results/run-store/stored-run.ts';
import type { RunOutcome } from '../../run/run.ts';
import { formationMsOf, setupRecordOf } from '../adapter-check/setup-record.ts';
import { openRun, type ClusterEvidence, type OpenRun, type RunOptions } from '../open-run.ts';
import type { StageResult } from '../result.ts';
import type { StageContext } from '../stage.ts';
import { Coexistence, type Tenant } from './coexistence.ts';
import { DriverProcess } from './driver-process/driver-process.ts';
import { LocalDriver, type DrivenOptions, type DrivenRun, type Driver, type LocalHooks } from './driver.ts';
import { PoolLimits } from './pool-limits.ts';

/** A run that has ended. Its files last until it is discarded, or until the pool is closed. */
export interface PooledRun extends Pick<DrivenRun, 'abandoned'> {
  /** Includes the scenarios that were chosen during the run. */
  readonly plan: Plan;
  readonly outcome: RunOutcome;
  /** Whether the run was ended from outside, before it had a reason of its own. It then cannot pass. */
  readonly wasCancelled: boolean;
  /** Whether the cluster started and elected a leader. If not, the load or its size may be the cause. */
  readonly hasFormed: boolean;
  /** Whether it started alone, before any had formed. If it has not formed, nothing but the node explains that. */
  readonly isFirst: boolean;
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
  DrivenOptions,
  'workload' | 'keepGoing' | 'diskFaultsOptional' | 'adapterCheck' | 'stallLimitMs'
> {
  readonly hooks?: LocalHooks;
}

interface PoolSettings {
  /** The cores that the drivers may use. By default, those of the machine. */
  readonly cores?: number;
  /** How many of them are idle. By default, that is measured. */
  readonly spareCores?: number;
  readonly clustersPerDriver?: number;
}

/** A driver's nodes and proxy usually need as much CPU time as it does. While a core is half idle, they do not. */
const coresPerDriver = { usually: 2, whileSpare: 1 };
const spareCoresMin = 0.5;
/** All runs are checked in this process, which could not keep up with more. */
const driversMax = 8;

export class ClusterPool implements Disposable {
  running = 0;
  /** The most clusters that have run at once. */
  peak = 0;
  readonly #node: BuiltNode;
  readonly #context: StageContext;
  readonly #folder: string;
  readonly #local: LocalDriver;
  readonly #drivers: Driver[];
  readonly #coexistence: Coexistence;
  readonly #settings: PoolSettings;
  readonly #limits: PoolLimits;
  /** The driver that has admitted the next run. */
  #next: Driver | undefined;
  #isLocal: boolean;
  #started = 0;

  constructor(node: BuiltNode, context: StageContext, settings: PoolSettings = {}) {
    this.#settings = settings;
    this.#coexistence = new Coexistence(setupRecordOf(node), formationMsOf(node) !== undefined);
    this.#node = node;
    this.#limits = new PoolLimits(node.capacity);
    this.#context = context;
    mkdirSync(context.out, { recursive: true });
    this.#folder = mkdtempSync(join(context.out, '.running-'));
    const { logLine, limitFactor } = context;
    this.#local = new LocalDriver(node, {
      out: this.#folder,
      logLine,
      limitFactor,
      clustersMax: settings.clustersPerDriver,
    });
    this.#drivers = [this.#local];
    this.#isLocal = node.kind !== 'process' || typeof node.spec.adapter === 'object';
    // A second Ctrl-C exits at once.
    process.once('exit', this.#remove);
  }

  /** How many processes drive the clusters. */
  get drivers(): number {
    return this.#drivers.length;
  }

  /** Whether two clusters of the node cannot run at once. */
  get isSerial(): boolean {
    return this.#coexistence.isSerial;
  }

  /** The limit that has kept the pool small, such as "the limit on open files (ulimit -n 200)". Never the CPU. */
  get limitedBy(): string | undefined {
    return this.#limits.limitedBy;
  }

  /**
   * The `lanes` of a search loop.
   * @param hasHooks whether the next run will have hooks, which only the driver in this process can call
   */
  readonly admits = (hasHooks = false): boolean => {
    this.#next = undefined;
    if (!this.#coexistence.admits) return false;
    if (hasHooks) return this.#local.admits() && this.#limits.admits();
    if (this.#drivers.every(({ isSaturated }) => isSaturated)) this.#addDriver();
    this.#next = this.#drivers.find((driver) => driver.admits());
    return this.#next !== undefined && this.#limits.admits();
  };

  /**
   * Resolves when the cluster has been removed. The run ends at its first violation, unless that may be an expected one.
   * Until a cluster has formed, each run also checks the adapter.
   */
  async run(plan: Plan, cancelled: AbortSignal, { hooks, ...given }: PooledOptions = {}): Promise<PooledRun> {
    using tenant = this.#coexistence.enter();
    using lease = this.#limits.lease(plan);
    const signal = AbortSignal.any([this.#context.signal, cancelled, lease.revoked]);
    const { hasFormed, isParallel } = this.#coexistence;
    const options = {
      ...given,
      keepGoing: given.keepGoing === true || needsWholeRun(this.#context.expected),
    };
    const request: DrivenOptions = {
      ...options,
      plan,
      adapterCheck: hasFormed ? 'formation' : (options.adapterCheck ?? 'operations'),
      fixed: { runId: tenant.isFirst ? join('..', this.#setupFolder) : `${this.#started++}` },
      isPooled: true,
    };
    // A function cannot be sent to another process.
    this.#isLocal ||= typeof options.workload === 'object';
    const driver = hooks === undefined && hasFormed && isParallel ? this.#next : undefined;
    this.running += 1;
    this.peak = Math.max(this.peak, this.running);
    try {
      const driven = await (driver?.run(request, signal) ??
        this.#local.run(request, signal, this.#guarded(hooks, tenant, signal)));
      return this.#ended(driven, options, tenant.isFirst);
    } finally {
      this.running -= 1;
    }
  }

  stop(sparesSuspects: boolean): void {
    for (const driver of this.#drivers) driver.stop(sparesSuspects);
  }

  [Symbol.dispose](): void {
    for (const driver of this.#drivers) driver[Symbol.dispose]();
    this.#limits[Symbol.dispose]();
    process.off('exit', this.#remove);
    this.#remove();
  }

  /** The first cluster runs beside the pool's folder. If it does not form, the error names its logs, so they stay. */
  get #setupFolder(): string {
    return basename(this.#folder).replace('.running-', 'set-up-');
  }

  readonly #remove = (): void => {
    const setup = this.#coexistence.hasFormed ? [join(this.#context.out, this.#setupFolder)] : [];
    for (const folder of [this.#folder, ...setup])
      rmSync(folder, { recursive: true, force: true, maxRetries: 3 });
  };

  /** Makes a run's faults wait until no other cluster can be in its way. */
  #guarded({ nextScenario, ...hooks }: LocalHooks = {}, tenant: Tenant, signal: AbortSignal): LocalHooks {
    return {
      ...hooks,
      async onFormed(history) {
        await hooks.onFormed?.(history);
        await tenant.untilSafe(signal);
      },
      nextScenario:
        nextScenario &&
        (async (cluster) => {
          await tenant.untilSafe(signal);
          return nextScenario(cluster);
        }),
    };
  }

  #addDriver(): void {
    const { spec, program } = this.#node;
    const { logLine, limitFactor } = this.#context;
    const { cores = thisMachine().cores, clustersPerDriver: clustersMax } = this.#settings;
    const { spareCores = this.#local.spareCores } = this.#settings;
    const needed = coresPerDriver[spareCores >= spareCoresMin ? 'whileSpare' : 'usually'];
    const hasCores = this.drivers + 1 <= Math.min(driversMax, cores / needed);
    if (hasCores && this.limitedBy === undefined && !this.#isLocal && program.kind !== 'course')
      this.#drivers.push(
        new DriverProcess({ spec, program, out: this.#folder, limitFactor, clustersMax }, logLine),
      );
  }

  #ended(
    { plan, directory, outcome, abandoned }: DrivenRun,
    options: PooledOptions,
    isFirst: boolean,
  ): PooledRun {
    const { history, rest, interrupted, stoppedBy, endedSince } = outcome;
    if (this.#context.signal.aborted) this.#context.onClusterInterrupted?.(finalOutage(history));
    const store: PooledRun['store'] = async (folder) => {
      const stored = await openRun(this.#node, this.#context, { ...options, ...folder, plan });
      await cp(directory, stored.directory, { recursive: true, force: false });
      return stored;
    };
    return {
      plan,
      outcome,
      isFirst,
      abandoned,
      wasCancelled: interrupted && (stoppedBy ?? endedSince) === undefined,
      hasFormed: history.some(({ f, value }) => f === 'phase' && value === 'faults'),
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
