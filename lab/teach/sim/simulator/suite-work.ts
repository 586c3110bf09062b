/** Limits the work of a node in each test case, and in all test cases together. */
import { isGuest } from '../guest/guest.ts';
import { describeWork, type WorkBudget } from '../../../sim/cluster/limits.ts';
import type { ExceededLimit, SourceLine } from '../../../formats/recording/program-run.ts';
import { busiestBlock, nameOf } from '../../../explain/marks/source-lines.ts';
import type { SimCluster } from '../../../sim/cluster/sim-cluster.ts';
import type { SimulatedProgram } from '../program/simulated-program.ts';

/** A test case has room for the two attempts that confirm an endless loop. The sample needs a quarter of the suite's. */
const defaultWorkMax = { testCase: 5e8, suite: 1.5e9 };

/** A guest's first excess ends its suite. A checkpoint needs less, because it does not repeat a timeout. */
export function workMaxOf(program: SimulatedProgram, isCheckpoint: boolean): typeof defaultWorkMax {
  if (!isGuest(program)) return defaultWorkMax;
  return { testCase: isCheckpoint ? 1e8 : defaultWorkMax.testCase, suite: Infinity };
}

export class SuiteWork {
  readonly #blocks: readonly SourceLine[];
  readonly #max: typeof defaultWorkMax;
  #blockCounts: readonly number[] = [];
  #spent = 0;

  constructor(program: SimulatedProgram, max: typeof defaultWorkMax) {
    this.#blocks = isGuest(program) ? [] : program.blocks;
    this.#max = max;
  }

  /** Set once no further test case may start. */
  get excess(): Pick<ExceededLimit, 'message' | 'at'> | undefined {
    if (this.#spent <= this.#max.suite) return undefined;
    const at = busiestBlock(this.#blocks, this.#blockCounts);
    const where = at === undefined ? '' : `; it was busy at ${nameOf(at)}`;
    return {
      message: `n1 exceeded the budget of ${describeWork(this.#max.suite)} in earlier test cases${where}.`,
      at,
    };
  }

  /** Returns the budget for all attempts of one test case. */
  caseBudget(): WorkBudget {
    return { max: this.#max.testCase, spent: 0 };
  }

  add({ work, observed }: SimCluster): void {
    this.#spent += work;
    this.#blockCounts = Array.from(observed.blockCounts, (count, at) => count + (this.#blockCounts[at] ?? 0));
  }
}
