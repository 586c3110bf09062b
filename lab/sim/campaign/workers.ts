/** A pool of worker threads, each of which runs one seed at a time. */
import { once } from 'node:events';
import { Worker } from 'node:worker_threads';
import { searchLoop, type Slot } from '../../search/search-loop.ts';
import { LabError, messageOf } from '../../support/lab-error.ts';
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

  /**
   * @param tasksMax the number of tasks to run. The pool starts at most this many threads.
   * @param file the module that each thread runs
   */
  constructor(runs: PoolOptions, tasksMax = Infinity, file = siblingModule(import.meta.url, 'main')) {
    this.#runs = runs;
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
    let isEnough = false;
    function* untilEnough(): Generator<SeedTask> {
      for (const request of tasks) {
        if (isEnough) return;
        yield { nodes, durationMs, rate, ...request };
      }
    }
    for await (const run of this.#each<SeedTask, SeedSummary>(untilEnough())) {
      finished.push(run);
      if ((await onRun?.(run)) === true) isEnough = true;
    }
    return finished;
  }

  /** Runs the conformance tests against each combination of variants. */
  checkCombinations(tasks: Iterable<CombinationTask>): AsyncIterable<CombinationResult> {
    return this.#each<CombinationTask, CombinationResult>(tasks);
  }

  /** Runs one seed of a search on the worker of its lane. */
  search(slot: Slot, task: SearchTask): Promise<SeedResult> {
    return this.#runOn(slot, task);
  }

  #each<Task extends SeedTask | CombinationTask, Result>(
    tasks: Iterable<Task>,
  ): AsyncIterable<Result & { readonly task: Task }> {
    return searchLoop(tasks, async (task, slot) => ({ ...(await this.#runOn<Result>(slot, task)), task }), {
      lanes: this.#workers.length,
      signal: this.#runs.signal,
      order: 'completion',
    });
  }

  /** A cancelled run keeps its worker busy, so the pool must then be disposed of. */
  async #runOn<Result>(
    { lane, cancelled }: Slot,
    task: SeedTask | CombinationTask | SearchTask,
  ): Promise<Result> {
    const worker = this.#workers[lane];
    if (worker === undefined) throw new RangeError(`the pool has no worker ${lane}`);
    worker.postMessage(task);
    try {
      const [result] = (await once(worker, 'message', { signal: cancelled })) as [Result];
      return result;
    } catch (cause) {
      // Nobody waits for this run any more, so its error must not end the process.
      worker.on('error', () => undefined);
      throw new LabError(
        'environment',
        `The simulator could not run seed ${task.seed}: ${messageOf(cause)}`,
        { cause },
      );
    }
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
