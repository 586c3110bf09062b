/** Runs seeds in worker threads, one at a time in each. */
import { once } from 'node:events';
import { Worker } from 'node:worker_threads';
import { LabError } from '../../support/lab-error.ts';
import { moduleBeside } from '../../support/module-beside.ts';
import { mutantNamed, mutants, type NamedMutant } from '../../support/mutants.ts';
import type { SimRunOptions } from '../sim-plan.ts';
import type { SeedSummary, SeedTask } from './seed-summary.ts';

/** A thread's heap: a run in which all messages are heard can need half a gigabyte. */
const heapMbMax = 2_048;
const sourceCondition = '--conditions=raft-lab:source';

/** The options that all campaigns share: the size of each run, their seeds, and how they are made. */
export interface ManyRuns extends Pick<SimRunOptions, 'nodes' | 'durationMs' | 'rate'> {
  readonly firstSeed: number;
  readonly seeds: number;
  readonly mutant: string | undefined;
  /** Threads. */
  readonly workers: number;
  /** No run begins after it was given. */
  readonly signal: AbortSignal;
  /** Takes a line of progress. */
  readonly say: (line: string) => void;
}

/** The file that lets a long campaign be resumed. */
export interface ResultFile<Results> {
  /** Results of an earlier call: their runs are not made again. */
  readonly earlier: Results;
  readonly keep: (results: Results) => Promise<void>;
}

/** The mutant that was named, or all. */
export function mutantsOf({ mutant }: ManyRuns): readonly NamedMutant[] {
  return mutant === undefined ? mutants : [mutantNamed(mutant)];
}

export function sayOf({ say }: ManyRuns, mutant: string, result: string): void {
  say(`${mutant.padEnd(32)} ${result}`);
}

/** A run that is to be made; by default it has the size that all have. */
export type RunOrder = Pick<SeedTask, 'seed' | 'mutant'> & Partial<SeedTask>;

/** A run that was made. */
interface FinishedRun extends SeedSummary {
  readonly task: SeedTask;
}

export class Workers implements AsyncDisposable {
  readonly #runs: ManyRuns;
  readonly #workers: readonly Worker[];

  /** @param tasksMax more threads than tasks would only take time to start. */
  constructor(runs: ManyRuns, tasksMax = Infinity) {
    this.#runs = runs;
    const file = moduleBeside(import.meta.url, 'main');
    // If this runs from source, its threads do too, whichever program loaded it.
    const execArgv = file.endsWith('.ts') ? [...process.execArgv, sourceCondition] : process.execArgv;
    this.#workers = Array.from(
      { length: Math.min(runs.workers, tasksMax) },
      () => new Worker(file, { execArgv, resourceLimits: { maxOldGenerationSizeMb: heapMbMax } }),
    );
  }

  /**
   * Returns the runs in the order in which they ended.
   * @param see is called with each of them. No run begins after it has returned true.
   * @throws LabError when a run could not be carried out, with the seed.
   */
  async run(tasks: Iterable<RunOrder>, see?: (run: FinishedRun) => unknown): Promise<readonly FinishedRun[]> {
    const { nodes, durationMs, rate, signal } = this.#runs;
    const left = Iterator.from(tasks);
    const finished: FinishedRun[] = [];
    let isEnough = false;
    await Promise.all(
      this.#workers.map(async (worker) => {
        for (const task of left) {
          if (signal.aborted || isEnough) return;
          const run = await oneRun(worker, { nodes, durationMs, rate, ...task });
          finished.push(run);
          if ((await see?.(run)) === true) isEnough = true;
        }
      }),
    );
    return finished;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all(this.#workers.map((worker) => worker.terminate()));
  }
}

/** The same task in `seeds` seeds, from its own on. */
export function* inSeeds(task: RunOrder, seeds: number): Generator<RunOrder> {
  for (let at = 0; at < seeds; at += 1) yield { ...task, seed: task.seed + at };
}

export const hasFailed = ({ verdict }: SeedSummary): boolean => verdict === 'fail';

async function oneRun(worker: Worker, task: SeedTask): Promise<FinishedRun> {
  worker.postMessage(task);
  try {
    const [summary] = (await once(worker, 'message')) as [SeedSummary];
    return { ...summary, task };
  } catch (cause) {
    const reason = cause instanceof Error ? cause.message : String(cause);
    throw new LabError('environment', `The run of seed ${task.seed} could not be made: ${reason}`, { cause });
  }
}
