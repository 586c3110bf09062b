/** Runs plans on many real clusters at once, for the search, the shrinker and the copies of a scenario. */
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { cp, rm } from 'node:fs/promises';
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import { reportedJudgement, withExpectedFailures } from '../../check/expected/compare-run.ts';
import type { Judgement } from '../../check/verdict.ts';
import type { HistoryEvent } from '../../formats/history/history.ts';
import type { Plan } from '../../formats/plan/plan.ts';
import type { BuiltNode } from '../../hosts/choose-cluster.ts';
import { judgeStored } from '../../results/run-store/stored-run.ts';
import type { RunOutcome } from '../../run/run.ts';
import { openRun, type ClusterEvidence, type OpenRun, type RunOptions } from '../cluster-stage.ts';
import type { StageResult } from '../result.ts';
import type { StageContext } from '../stage.ts';
import { Admission } from './admission.ts';
import { PoolMeter } from './pool-meter.ts';

/** A run that has ended. Its files last until it is discarded, or until the pool is closed. */
export interface PooledRun {
  readonly outcome: RunOutcome;
  /** Whether the cluster started and elected a leader. If not, the load or its size may be the cause. */
  readonly hasFormed: boolean;
  /** Returns the verdict without the expected failures. */
  judge(): Promise<Judgement>;
  /** Copies the files into a folder of the store. */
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

interface Member {
  readonly stop: AbortController;
  isStarting: boolean;
  /** Since when a progress check has been open. */
  checkedSinceMs: number | undefined;
}

/** Ports and open files limit processes, and an engine's address pools limit containers. */
const clustersMax = { process: 64, docker: 8 };
/** A healthy cluster meets most progress checks sooner. */
const suspectAfterMs = 2_000;

export class ClusterPool implements Disposable {
  /** Set if two clusters of the node cannot run at once. */
  isSerial = false;
  /** The most clusters that have run at once. */
  peak = 0;
  readonly #node: BuiltNode;
  readonly #context: StageContext;
  readonly #folder: string;
  readonly #admission: Admission;
  readonly #meter: PoolMeter;
  readonly #members = new Set<Member>();
  #started = 0;

  constructor(node: BuiltNode, context: StageContext) {
    this.#node = node;
    this.#context = context;
    mkdirSync(context.out, { recursive: true });
    this.#folder = mkdtempSync(join(context.out, '.running-'));
    this.#admission = new Admission(availableParallelism(), clustersMax[node.kind]);
    this.#meter = new PoolMeter();
    // A second Ctrl-C exits at once.
    process.once('exit', this.#remove);
  }

  get running(): number {
    return this.#members.size;
  }

  get isInterrupted(): boolean {
    return this.#context.signal.aborted;
  }

  /** The `lanes` of a search loop. */
  readonly admits = (): boolean => {
    const members = [...this.#members];
    return (
      !this.isSerial &&
      this.#admission.admits({
        ...this.#meter.read(),
        running: members.length,
        starting: members.filter(({ isStarting }) => isStarting).length,
        hasSuspect: members.some(isSuspect),
      })
    );
  };

  /** Resolves when the cluster has been removed. By default, a run ends at its first violation, even if that is expected. */
  async run(
    plan: Plan,
    cancelled: AbortSignal,
    { onFormed, ...options }: PooledOptions = {},
  ): Promise<PooledRun> {
    const { signal, logLine, limitFactor } = this.#context;
    const member: Member = { stop: new AbortController(), isStarting: true, checkedSinceMs: undefined };
    this.peak = Math.max(this.peak, this.#members.add(member).size);
    const onEvent = (event: HistoryEvent): void => {
      this.#meter.see(event);
      follow(member, event);
      if (beginsFaults(event)) onFormed?.();
    };
    try {
      const run = await openRun(
        this.#node,
        { out: this.#folder, signal, logLine, limitFactor },
        {
          adapterCheck: 'formation',
          ...options,
          plan,
          isPooled: true,
          fixed: { runId: `${this.#started++}` },
        },
      );
      const outcome = await run.start(
        AbortSignal.any([signal, cancelled, member.stop.signal]),
        undefined,
        onEvent,
      );
      return this.#ended(run, outcome, options);
    } finally {
      this.#members.delete(member);
    }
  }

  /** Ends the runs early. Each still gets a verdict on what it has done. */
  stop({ sparesSuspects }: { readonly sparesSuspects: boolean }): void {
    for (const member of this.#members) if (!sparesSuspects || !isSuspect(member)) member.stop.abort();
  }

  [Symbol.dispose](): void {
    this.#meter[Symbol.dispose]();
    process.off('exit', this.#remove);
    this.#remove();
  }

  readonly #remove = (): void => rmSync(this.#folder, { recursive: true, force: true, maxRetries: 3 });

  #ended({ plan, directory }: OpenRun, outcome: RunOutcome, options: PooledOptions): PooledRun {
    const { history, rest } = outcome;
    const store: PooledRun['store'] = async (folder) => {
      const stored = await openRun(this.#node, this.#context, { ...options, ...folder, plan });
      await cp(directory, stored.directory, { recursive: true });
      return stored;
    };
    return {
      outcome,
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

function beginsFaults({ f, value }: HistoryEvent): boolean {
  return f === 'phase' && value === 'faults';
}

function follow(member: Member, { f, value }: HistoryEvent): void {
  if (f === 'status' || f === 'partial-status') member.isStarting = false;
  if (f === 'progress-check' && value.stage !== 'waits')
    member.checkedSinceMs = value.stage === 'begins' ? performance.now() : undefined;
}

function isSuspect({ checkedSinceMs = Infinity }: Member): boolean {
  return performance.now() - checkedSinceMs > suspectAfterMs;
}
