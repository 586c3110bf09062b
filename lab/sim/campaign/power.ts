/**
 * The power of a default run: which mutants it catches when each is a black box, judged by clients' answers
 * and statuses. The reference runs beside them, and must never be caught.
 */
import type { Finding } from '../sim-run.ts';
import { hasFailed, inSeeds, Workers, type ManyRuns, type Task } from './workers.ts';

/** One run of a mutant, or of the reference if that is null. */
export interface PowerRun {
  readonly mutant: string | null;
  readonly seed: number;
  /** Null if the run did not fail. */
  readonly finding: Finding | null;
  /** Whether it did not fail, and the nodes' own lines told of a broken rule. */
  readonly isTold: boolean;
}

/** All runs of one node. */
export interface Power {
  readonly mutant: string | null;
  /** By seed, in order. */
  readonly runs: readonly PowerRun[];
}

export interface PowerOptions extends ManyRuns {
  readonly firstSeed: number;
  readonly seeds: number;
  readonly mutants: readonly string[];
  /** Runs of the reference. */
  readonly referenceSeeds: number;
  /** Runs that were made before, and are not made again. */
  readonly known: readonly PowerRun[];
  /** Called with the runs so far, and the latest of them. */
  readonly onRun: (runs: readonly PowerRun[], latest: PowerRun) => Promise<void>;
}

/** Returns the nodes of which all runs were made. */
export async function measurePower(options: PowerOptions): Promise<readonly Power[]> {
  const { firstSeed, seeds, referenceSeeds, mutants, known, onRun } = options;
  const asRealOnes = { seed: firstSeed, blackBox: true, traced: true, overheard: true };
  const tasksOf = (mutant: string | null) => [
    ...inSeeds({ ...asRealOnes, mutant: mutant ?? undefined }, mutant === null ? referenceSeeds : seeds),
  ];
  const runs = [...known];
  const runOf = ({ seed, mutant }: Task) =>
    runs.find((run) => run.seed === seed && run.mutant === (mutant ?? null));
  const left = [...mutants, null].flatMap(tasksOf).filter((task) => runOf(task) === undefined);
  await using workers = new Workers(options, left.length);
  await workers.run(left, async (run) => {
    const { seed, task, finding = null, cause } = run;
    const isTold = !hasFailed(run) && cause !== undefined;
    const latest = { mutant: task.mutant ?? null, seed, finding: hasFailed(run) ? finding : null, isTold };
    runs.push(latest);
    await onRun(runs, latest);
  });
  return [...mutants, null].flatMap((mutant) => {
    const its = tasksOf(mutant).map(runOf);
    return its.every((run) => run !== undefined) ? { mutant, runs: its } : [];
  });
}
