/** Runs tests with many seeds in parallel, and counts how they end. */
import { runTest, type GoTestRunOptions, type TestProgram } from './run-test.ts';
import type { GoTestFailure } from './test-output.ts';
import { searchLoop } from '../../../search/search-loop.ts';

/** The runs of one test that ended in the same way. */
export interface FailedSeeds extends Partial<GoTestFailure> {
  readonly test: string;
  readonly outcome: 'failed' | 'inconclusive';
  /** The reason that the lowest seed gave. The reasons of the other seeds differ only in their numbers. */
  readonly reason: string;
  /** Set if the machine left the test without a result. */
  readonly isTransient?: true;
  /** In ascending order. */
  readonly seeds: number[];
}

export interface Tally {
  /** The numbers of runs. A run is one test with one seed. */
  readonly runs: Record<'passed' | 'failed' | 'inconclusive' | 'skipped', number>;
  /** The virtual time of the passed runs. */
  virtualSeconds: number;
  readonly problems: FailedSeeds[];
  /** The number of passed runs of each test that has ended at least once. */
  readonly passes: Map<string, number>;
}

const emptyTally = (): Tally => ({
  runs: { passed: 0, failed: 0, inconclusive: 0, skipped: 0 },
  virtualSeconds: 0,
  problems: [],
  passes: new Map(),
});

interface Search extends GoTestRunOptions {
  readonly tests: readonly string[];
  readonly firstSeed: number;
  readonly seeds: number;
  readonly workers: number;
  readonly onRun?: (tally: Tally) => void;
  /** Called before each run. Once it returns true, the search only waits for the runs that have begun. */
  readonly isDone?: (tally: Tally, seed: number) => boolean;
}

/** A test is left out after this many runs that reached a limit, because each of them takes long. */
const inconclusiveRunsMax = 3;

/**
 * Runs each test in a process of its own, so that its result depends on its seed alone and not on the other
 * tests. Resolves early if the search's signal aborts.
 */
export async function searchSeeds(program: TestProgram, search: Search): Promise<Tally> {
  const tally = emptyTally();
  const { tests, firstSeed, seeds, workers } = search;
  const inconclusiveRuns = (test: string): number =>
    tally.problems
      .filter((problem) => problem.test === test && problem.outcome === 'inconclusive')
      .reduce((sum, problem) => sum + problem.seeds.length, 0);
  function* allRuns(): Generator<readonly [test: string, seed: number]> {
    for (let seed = firstSeed; seed < firstSeed + seeds; seed++)
      for (const test of tests) {
        if (search.signal?.aborted === true || search.isDone?.(tally, seed) === true) return;
        if (inconclusiveRuns(test) < inconclusiveRunsMax) yield [test, seed];
      }
  }
  const run = async ([test, seed]: readonly [string, number]) => ({
    test,
    seed,
    end: await runTest(program, test, seed, search),
  });
  for await (const { test, seed, end } of searchLoop(allRuns(), run, {
    lanes: workers,
    order: 'completion',
  })) {
    if (end === undefined) continue;
    tally.runs[end.outcome] += 1;
    tally.passes.set(test, (tally.passes.get(test) ?? 0) + Number(end.outcome === 'passed'));
    search.onRun?.(tally);
    if (end.outcome === 'passed' && program.clock === 'virtual') tally.virtualSeconds += end.virtualSeconds;
    if (!('reason' in end)) continue;
    const kind = withoutNumbers(end.reason);
    const known = tally.problems.find(
      (other) => other.test === test && withoutNumbers(other.reason) === kind,
    );
    if (known === undefined) {
      tally.problems.push({ test, ...end, seeds: [seed] });
      continue;
    }
    const position = known.seeds.findLastIndex((other) => other < seed) + 1;
    known.seeds.splice(position, 0, seed);
    if (position === 0) Object.assign(known, end);
  }
  const order = ({ test }: FailedSeeds): number => tests.indexOf(test);
  tally.problems.sort((a, b) => order(a) - order(b) || (a.seeds[0] ?? 0) - (b.seeds[0] ?? 0));
  return tally;
}

/** Removes the numbers that vary between seeds, such as indexes and commands, but keeps line numbers. */
const withoutNumbers = (reason: string): string =>
  reason.replaceAll(/(\.go:\d+)|[{[].*[}\]]|-?\d\w*/g, (_, place?: string) => place ?? '');
