/**
 * `make bench-sim`: compares the speed of `make sim` at HEAD and at an earlier commit, and writes
 * `bench/results/sim.json`. In each round both commits run the same seeds, and they take turns to go first. The
 * times include the start of the command. Exits with code 1 if HEAD does fewer than twice as many runs a minute,
 * or if the two commits' counters or verdicts differ. The arguments are the earlier commit, the number of rounds,
 * and the number of seeds in a round.
 */
import { readFileSync } from 'node:fs';
import { loadavg } from 'node:os';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import type { CampaignResult } from '../lab/sim/campaign/campaign.ts';
import { home, machine, median, run, temporaryDirectory, writeResults } from './session.ts';

const [baseline = '', rounds = '1', seeds = '300'] = process.argv.slice(2);
const ratioMin = 2;
const firstSeed = 10_001;
const directory = temporaryDirectory('raft-lab-bench-sim');

// Each checkout keeps its own cache of compiled code.
delete process.env.NODE_COMPILE_CACHE;

/** Checks out a commit and runs one seed, which installs the packages and fills the cache of compiled code. */
function checkOut(name: string, folder: string): { readonly commit: string; readonly folder: string } {
  const commit = run('git', ['rev-parse', '--short', name]).trim();
  run('git', ['clone', '-q', home, folder]);
  run('git', ['-C', folder, 'checkout', '-q', commit]);
  measure(folder, 1, 1);
  return { commit, folder };
}

function measure(folder: string, from: number, count: number) {
  // A campaign of few seeds is inconclusive, which fails `make`. Only a missing result is an error here.
  const script = `cd "$0" && rm -rf store && TIMEFORMAT='%R %U %S' &&
    { time make sim FIRST_SEED=$1 SEEDS=$2 >sim.log 2>&1; } 2>&1; test -f store/sim-latest.json || ! cat sim.log >&2`;
  const times = run('bash', ['-c', script, folder, String(from), String(count)]);
  const [wall = NaN, user = NaN, system = NaN] = times.replaceAll(',', '.').split(' ').map(Number);
  const { runs, failed, undecided, virtualSeconds, counters } = JSON.parse(
    readFileSync(join(folder, 'store/sim-latest.json'), 'utf8'),
  ) as CampaignResult;
  return {
    speed: {
      runsPerMinute: Math.round((runs / wall) * 60),
      cpuMsPerRun: Math.round(((user + system) / runs) * 1_000),
    },
    results: { runs, failed, undecided, virtualSeconds, counters },
  };
}

const sides = [checkOut(baseline, join(directory, 'before')), checkOut('HEAD', join(directory, 'now'))];
const print = (line: string): void => void process.stdout.write(`${line}\n`);

const samples = Array.from({ length: Number(rounds) }, (_, round) => {
  const from = firstSeed + round * Number(seeds);
  const inOrder = <T>(both: readonly T[]): readonly T[] => (round % 2 === 0 ? both : both.toReversed());
  const [before, now] = inOrder(
    inOrder(sides).map(({ commit, folder }) => {
      const sample = measure(folder, from, Number(seeds));
      print(
        `${commit}: ${sample.speed.runsPerMinute} runs a minute, ${sample.speed.cpuMsPerRun} ms of CPU a run`,
      );
      return sample;
    }),
  );
  if (before === undefined || now === undefined) throw new Error('expected a sample of each commit');
  return {
    firstSeed: from,
    before: before.speed,
    now: now.speed,
    sameResults: isDeepStrictEqual(before.results, now.results),
    /** Above the number of cores, other programs competed for them, and only the CPU times are reliable. */
    loadAverage: Math.round(loadavg()[0] ?? 0),
  };
});

/** The medians of the rounds' ratios. Higher is better for both. */
const rounded = (ratios: readonly number[]): number => Number(median(ratios).toFixed(2));
const speedup = {
  runsPerMinute: rounded(samples.map(({ before, now }) => now.runsPerMinute / before.runsPerMinute)),
  cpu: rounded(samples.map(({ before, now }) => before.cpuMsPerRun / now.cpuMsPerRun)),
};
const sameResults = samples.every((sample) => sample.sameResults);
const [before, now] = sides.map(({ commit }) => commit);
writeResults(join(home, 'bench/results/sim.json'), {
  machine,
  before,
  now,
  seeds: Number(seeds),
  speedup,
  rounds: samples,
});
print(
  `${speedup.runsPerMinute} times as many runs a minute, and ${speedup.cpu} times as many per second of CPU`,
);
if (!sameResults) print('The counters or verdicts of the two commits differ.');
if (!sameResults || speedup.runsPerMinute < ratioMin) process.exitCode = 1;
