/**
 * Measures how soon the search finds each of the rare bugs in examples/mit, and whether its report
 * leads to the right line. A search may use 120 s of CPU time, which is a minute on two cores; the build is not
 * counted. Exits with 1 unless nine in ten searches succeed for each bug. Each result is appended to a file, so
 * an interrupted benchmark resumes where it stopped.
 *
 *     node --conditions=raft-lab:source bench/detection/seed-search.ts [OPTIONS]
 *
 *     --out DIR       where the results are stored
 *     --only NAMES    the bugs, separated by commas
 *     --searches N    the number of searches for each bug
 */
import { appendFileSync, existsSync, mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { leadsToLine, rareBugs, type RareBugName } from '../../examples/mit/bugs.ts';
import { writeSolution } from '../../examples/mit/write-solution.ts';
import { nodeSpec } from '../../lab/cluster/node-spec.ts';
import type { Simulator } from '../../lab/sim/simulator/simulator.ts';
import type { Simulation } from '../../lab/sim/stages/simulated-run.ts';
import { buildVirtualTestbed } from '../../lab/prepare/build-testbed.ts';
import { searchForCpuTime } from '../support/cpu-search.ts';
import { median } from '../support/session.ts';

const cpuSecondsMax = 120;
/** The searches start far above the seeds that tests and development use, and far enough apart not to overlap. */
const firstSeed = 5_000_000;
const seedsPerSearch = 10_000;
const successRateMin = 0.9;

const { values: options } = parseArgs({
  options: {
    out: { type: 'string', default: 'store/seed-search' },
    only: { type: 'string', default: Object.keys(rareBugs).join() },
    searches: { type: 'string', default: '10' },
  },
});

interface Result {
  readonly bug: RareBugName;
  readonly search: number;
  readonly runs: number;
  readonly cpuSeconds: number;
  /** The seed that failed within the time limit, if any did. */
  readonly seed?: number;
  readonly headline?: string | undefined;
  readonly isRightLine: boolean;
}

const { signal } = new AbortController();

async function measure(simulator: Simulator, bug: RareBugName, search: number): Promise<Result> {
  const { evidence, seconds } = await searchForCpuTime(
    simulator,
    firstSeed + search * seedsPerSearch,
    cpuSecondsMax,
  );
  const [run] = evidence.runs;
  const runs = run?.info.search?.runs ?? evidence.passed;
  const result = { bug, search, runs, cpuSeconds: Math.round(10 * seconds) / 10, isRightLine: false };
  if (run?.judgement.verdict !== 'fail' || seconds > cpuSecondsMax) return result;
  const [{ seed }, { source }] = [run.judgement.facts.plan, run.info];
  return { ...result, seed, headline: source?.headline, isRightLine: leadsToLine(source, bug) };
}

mkdirSync(options.out, { recursive: true });
const file = join(options.out, 'results.jsonl');
const lines = existsSync(file) ? readFileSync(file, 'utf8').split('\n').slice(0, -1) : [];
const results = lines.map((line) => JSON.parse(line) as Result);
const bugs = options.only.split(',') as RareBugName[];
for (const bug of bugs) {
  let built: Pick<Simulation, 'simulator'> | undefined;
  for (let search = 0; search < Number(options.searches); search += 1) {
    if (results.some((result) => result.bug === bug && result.search === search)) continue;
    built ??= await buildVirtualTestbed(
      nodeSpec({ course: await writeSolution(join(options.out, bug), { bug }) }),
      { signal },
    );
    const result = await measure(built.simulator, bug, search);
    results.push(result);
    appendFileSync(file, `${JSON.stringify(result)}\n`);
  }
}

const rows = bugs.map((bug) => {
  const own = results.filter((result) => result.bug === bug);
  const seconds = own.map(({ cpuSeconds }) => cpuSeconds);
  return {
    bug,
    searches: own.length,
    found: own.filter(({ seed }) => seed !== undefined).length,
    rightLine: own.filter(({ isRightLine }) => isRightLine).length,
    medianCpuSeconds: median(seconds),
    longestCpuSeconds: Math.max(...seconds),
  };
});
console.table(rows);
if (rows.some(({ searches, rightLine }) => rightLine < successRateMin * searches)) process.exitCode = 1;
