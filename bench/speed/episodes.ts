/**
 * Compares the search of a store in an earlier checkout and in this one, on the same seeds. It needs Linux:
 *
 *   node bench/speed/episodes.ts --base 4b30e0a2 --adapter store.yaml
 *
 * The part `cpu` runs a fixed list of episodes to their ends, and gives the lab's CPU time for each. The part `minute`
 * counts the episodes that pass in a fixed time, and needs an idle machine.
 */
import { spawn, type ChildProcess } from 'node:child_process';
import { existsSync, mkdtempSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { text } from 'node:stream/consumers';
import { parseArgs } from 'node:util';
import { cloneCommit, countOf, print } from '../support/commits.ts';
import { home, refuse, temporaryDirectory } from '../support/session.ts';
import { describeProcesses, usageOf } from '../support/usage.ts';
import type { SearchCounts } from './search-in.ts';

const { values } = parseArgs({
  options: {
    /** A commit, or the folder of a checkout. */
    base: { type: 'string', default: 'HEAD~' },
    adapter: { type: 'string' },
    parts: { type: 'string', default: 'cpu,minute' },
    first: { type: 'string', default: '1' },
    seeds: { type: 'string', default: '50' },
    seconds: { type: 'string', default: '60' },
  },
});
const adapter = resolve(values.adapter ?? refuse('Name the YAML adapter of a store: --adapter store.yaml'));
const parts = values.parts.split(',');
if (parts.some((part) => part !== 'cpu' && part !== 'minute')) refuse('--parts takes cpu and minute.');
const firstSeed = countOf('--first', values.first);
const seeds = countOf('--seeds', values.seeds);
const seconds = countOf('--seconds', values.seconds);
const directory = temporaryDirectory('raft-lab-bench');
const base = existsSync(values.base)
  ? resolve(values.base)
  : cloneCommit(values.base, join(directory, 'base')).folder;

const exiting = new AbortController();
process.once('exit', () => exiting.abort());

/** @param watch gets the process of the search as soon as it has started */
async function search<Watched>(
  checkout: string,
  limits: readonly [seeds: number, ms: number],
  watch: (lab: ChildProcess) => Promise<Watched>,
): Promise<[SearchCounts, Watched]> {
  const flags = ['--disable-warning=ExperimentalWarning', '--conditions=raft-lab:source'];
  const out = mkdtempSync(join(directory, 'out-'));
  const argv = [join(import.meta.dirname, 'search-in.ts'), checkout, adapter, out, firstSeed, ...limits];
  const lab = spawn(process.execPath, [...flags, ...argv.map(String)], {
    cwd: dirname(adapter),
    env: { ...process.env, NODE_COMPILE_CACHE: join(directory, 'cache') },
    stdio: ['ignore', 'pipe', 'inherit'],
    signal: exiting.signal,
  });
  const [printed, watched] = await Promise.all([text(lab.stdout), watch(lab)]);
  if (printed === '') throw new Error(`The search of ${checkout} failed; see its error above.`);
  return [JSON.parse(printed) as SearchCounts, watched];
}

function describe({ episodes, operations, faults, others }: SearchCounts): string {
  return `${episodes} episodes passed, with ${operations} operations and ${faults} faults; ${others} did not`;
}

/** Returns the lab's CPU time for an episode, in milliseconds. */
async function cpuOf(checkout: string): Promise<number> {
  const [counts, usage] = await search(checkout, [seeds, Infinity], usageOf);
  print(`${checkout}: ${describe(counts)}\n${describeProcesses(usage)}`);
  return usage.cpuMs.lab / (counts.episodes + counts.others);
}

async function episodesOf(checkout: string): Promise<number> {
  const [counts] = await search(checkout, [Infinity, seconds * 1_000], () => Promise.resolve());
  print(`${checkout}: ${describe(counts)}`);
  return counts.episodes;
}

async function compare(figure: string, measure: (checkout: string) => Promise<number>): Promise<void> {
  const [before, after] = [await measure(base), await measure(home)];
  print(`${figure}: ${Math.round(before)} → ${Math.round(after)}, ratio ${(after / before).toFixed(2)}\n`);
}

// Fills Node's cache of compiled code, as a user's first command does.
for (const checkout of [base, home]) await search(checkout, [0, 0], () => Promise.resolve());
if (parts.includes('cpu')) await compare("The lab's CPU milliseconds for an episode", cpuOf);
if (parts.includes('minute')) await compare(`Episodes in ${seconds} s`, episodesOf);
