/**
 * `make bench-search-speed`: compares the seeds per CPU second of `verify --stage search` in an earlier checkout and in
 * this one, on the earlier one's starter with its solution. The time includes the lab's start and all its processes.
 * Both sides run at once, so that they meet the same load.
 */
import { spawn } from 'node:child_process';
import { existsSync } from 'node:fs';
import { availableParallelism, loadavg } from 'node:os';
import { join, resolve } from 'node:path';
import { createInterface } from 'node:readline';
import { text } from 'node:stream/consumers';
import { parseArgs } from 'node:util';
import { cpuMsOf, livingProcesses } from '../../lab/os/proc.ts';
import { writeSolution } from '../../lab/teach/tutorial/testing/solution.ts';
import { cloneCommit, countOf, print } from '../support/commits.ts';
import { home, median, temporaryDirectory } from '../support/session.ts';

const { values } = parseArgs({
  options: {
    /** A commit, or the folder of a checkout. */
    base: { type: 'string', default: 'HEAD~' },
    language: { type: 'string', default: 'typescript' },
    first: { type: 'string', default: '1' },
    rounds: { type: 'string', default: '3' },
    /** The default is what `verify` spends on two idle cores. */
    'cpu-seconds': { type: 'string', default: '40' },
  },
});
const firstSeed = countOf('--first', values.first);
const rounds = countOf('--rounds', values.rounds);
const budgetSeconds = countOf('--cpu-seconds', values['cpu-seconds']);
const sampleEveryMs = 500;
const seedsPerRound = 10_000;

const exiting = new AbortController();
process.once('exit', () => exiting.abort());
const directory = temporaryDirectory('raft-lab-bench');
const base = existsSync(values.base)
  ? resolve(values.base)
  : cloneCommit(values.base, join(directory, 'base')).folder;

/** Nobody waits for a guest's process, so its time has to be read while it lives. */
function cpuMeter(root: number): () => number {
  const usedMs = new Map([[root, 0]]);
  return () => {
    for (const { pid, parent } of livingProcesses())
      if (usedMs.has(pid) || usedMs.has(parent)) usedMs.set(pid, cpuMsOf(pid) ?? usedMs.get(pid) ?? 0);
    return usedMs.values().reduce((sum, ms) => sum + ms) / 1_000;
  };
}

interface Search {
  readonly seeds: number;
  readonly cpuSeconds: number;
}

/** Reads the search's progress until it has used its CPU time, which `--for` cannot limit on a busy machine. */
async function search(checkout: string, folder: string, seed: number, budget: number): Promise<Search> {
  await writeSolution(values.language, folder, undefined, base);
  const lab = spawn(
    join(checkout, 'raft-lab'),
    ['verify', '--stage', 'search', '--seed', `${seed}`, '--for', '20m'],
    {
      cwd: folder,
      env: { ...process.env, NODE_COMPILE_CACHE: undefined },
      stdio: ['ignore', 'pipe', 'pipe'],
      signal: exiting.signal,
    },
  );
  const printed = text(lab.stdout);
  const readCpuSeconds = cpuMeter(lab.pid ?? NaN);
  using _sampling = setInterval(readCpuSeconds, sampleEveryMs);
  let result: Search | undefined;
  let logged = '';
  for await (const line of createInterface(lab.stderr)) {
    logged += `${line}\n`;
    const [finished, cpuSeconds] = [/(\d+) seeds?$/.exec(line)?.[1], readCpuSeconds()];
    if (result !== undefined || finished === undefined || cpuSeconds < budget) continue;
    // On average, each worker is halfway through another seed.
    result = { seeds: Number(finished) + availableParallelism() / 2, cpuSeconds };
    lab.kill('SIGINT');
  }
  if (result === undefined)
    throw new Error(`The search of ${checkout} ended early:\n${logged}${await printed}`);
  return result;
}

function searchBoth(name: string, seed: number, budget: number): Promise<[Search, Search]> {
  return Promise.all([
    search(base, join(directory, `${name}-base`), seed, budget),
    search(home, join(directory, `${name}-head`), seed, budget),
  ]);
}

const describe = ({ seeds, cpuSeconds }: Search): string =>
  `${seeds} seeds in ${cpuSeconds.toFixed(1)} CPU s`;

// Fills Node's cache of compiled code.
await searchBoth('warm-up', firstSeed, 0);
const ratios: number[] = [];
for (let round = 0; round < rounds; round += 1) {
  const seed = firstSeed + round * seedsPerRound;
  const [before, after] = await searchBoth(`${round}`, seed, budgetSeconds);
  const ratio = after.seeds / after.cpuSeconds / (before.seeds / before.cpuSeconds);
  ratios.push(ratio);
  print(`  from seed ${seed}: ${describe(before)} → ${describe(after)}, ratio ${ratio.toFixed(2)}`);
}
print(
  `${values.language}, median of ${rounds}: ratio ${median(ratios).toFixed(2)}; load ${loadavg()[0]?.toFixed(1)}`,
);
