/** A pool of worker threads, each of which runs one seed at a time. */
import { once } from 'node:events';
import { Worker } from 'node:worker_threads';
import { LabError } from '../../support/lab-error.ts';
import { mutantNamed, mutants, type NamedMutant } from '../../support/mutants.ts';
import { siblingModule, threadArguments } from '../../support/sibling-module.ts';
import { simDefaults, type SimRunOptions } from '../sim-plan.ts';
import type { SearchTask, SeedResult } from '../simulator/seed-result.ts';
import type { CombinationResult, CombinationTask } from './check-combination.ts';
import type { SeedSummary, SeedTask } from './seed-summary.ts';

/** Heap limit per thread. A run that captures all messages needs half a gigabyte for each minute. */
const heapMbMax = 4_096;

/** The options of a campaign, which is a batch of simulated runs with different seeds. */
export interface CampaignOptions extends Pick<SimRunOptions, 'nodes' | 'durationMs' | 'rate'> {
  readonly firstSeed: number;
  readonly seeds: number;
  readonly mutant: string | undefined;
  /** Variants of the reference node, separated by commas. */
  readonly variant?: string | undefined;
  /** Number of worker threads. */
  readonly workers: number;
  /** No new run starts after this signal is aborted. */
  readonly signal: AbortSignal;
  /** Prints a progress line. */
  readonly logLine: (line: string) => void;
}

/**
 * The file in which a long campaign saves its results, so that the campaign can be resumed after an
 * interruption.
 */
export interface ResultFile<Results> {
  /** Results of an earlier, interrupted campaign. Their runs are not repeated. */
  readonly earlier: Results;
  readonly keep: (results: Results) => Promise<void>;
}

/** Returns the mutant that the options select, or all mutants if they select none. */
export function mutantsOf({ mutant }: CampaignOptions): readonly NamedMutant[] {
  return mutant === undefined ? mutants : [mutantNamed(mutant)];
}

export function logMutantResult({ logLine }: CampaignOptions, mutant: string, result: string): void {
  logLine(`${mutant.padEnd(32)} ${result}`);
}

/** A request for one run. The number of nodes, the duration and the rate default to those of the campaign. */
export type RunRequest = Pick<SeedTask, 'seed' | 'mutant'> & Partial<SeedTask>;

export interface FinishedRun extends SeedSummary {
  readonly task: SeedTask;
}

type PoolOptions = Pick<CampaignOptions, 'workers' | 'signal'> & Partial<CampaignOptions>;

export class Workers implements AsyncDisposable {
  readonly #runs: PoolOptions;
  readonly #workers: readonly Worker[];

  /** @param tasksMax the number of tasks to run. The pool starts at most this many threads. */
  constructor(runs: PoolOptions, tasksMax = Infinity) {
    this.#runs = runs;
    const file = siblingModule(import.meta.url, 'main');
    const execArgv = threadArguments(file);
    this.#workers = Array.from(
      { length: Math.min(runs.workers, tasksMax) },
      () => new Worker(file, { execArgv, resourceLimits: { maxOldGenerationSizeMb: heapMbMax } }),
    );
  }

  /**
   * Runs the tasks on the worker threads, and returns the finished runs in order of completion.
   * @param onRun called after each run. Once it returns true, no new run starts.
   * @throws LabError if a run throws an exception. The error message names the run's seed.
   */
  async run(
    tasks: Iterable<RunRequest>,
    onRun?: (run: FinishedRun) => unknown,
  ): Promise<readonly FinishedRun[]> {
    const { nodes, durationMs, rate } = { ...simDefaults, ...this.#runs };
    const finished: FinishedRun[] = [];
    await this.#distribute(tasks, async (worker, request) => {
      const task = { nodes, durationMs, rate, ...request };
      const run = { ...(await oneRun<SeedSummary>(worker, task)), task };
      finished.push(run);
      return await onRun?.(run);
    });
    return finished;
  }

  /** Like `run`, for tasks that run the conformance tests against a combination of variants. */
  checkCombinations(
    tasks: Iterable<CombinationTask>,
    onResult: (result: CombinationResult) => Promise<void>,
  ): Promise<void> {
    return this.#distribute(tasks, async (worker, task) => onResult(await oneRun(worker, task)));
  }

  /** Runs one seed of a search on the worker with the number `lane`, which must be idle. */
  search(lane: number, task: SearchTask): Promise<SeedResult> {
    const worker = this.#workers[lane];
    if (worker === undefined) throw new RangeError(`the pool has no worker ${lane}`);
    return oneRun(worker, task);
  }

  /** Gives each idle worker the next task, until `work` returns true. */
  async #distribute<Task>(
    tasks: Iterable<Task>,
    work: (worker: Worker, task: Task) => Promise<unknown>,
  ): Promise<void> {
    const left = Iterator.from(tasks);
    let isEnough = false;
    await Promise.all(
      this.#workers.map(async (worker) => {
        for (const task of left) {
          if (this.#runs.signal.aborted || isEnough) return;
          if ((await work(worker, task)) === true) isEnough = true;
        }
      }),
    );
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all(this.#workers.map((worker) => worker.terminate()));
  }
}

/** Yields `seeds` copies of the task with consecutive seeds, starting at `task.seed`. */
export function* withConsecutiveSeeds(task: RunRequest, seeds: number): Generator<RunRequest> {
  for (let at = 0; at < seeds; at += 1) yield { ...task, seed: task.seed + at };
}

export const hasFailed = ({ verdict }: SeedSummary): boolean => verdict === 'fail';

async function oneRun<Result>(
  worker: Worker,
  task: SeedTask | CombinationTask | SearchTask,
): Promise<Result> {
  worker.postMessage(task);
  try {
    const [result] = (await once(worker, 'message')) as [Result];
    return result;
  } catch (cause) {
    const reason = cause instanceof Error ? cause.message : String(cause);
    throw new LabError('environment', `The simulator could not run seed ${task.seed}: ${reason}`, { cause });
  }
}
