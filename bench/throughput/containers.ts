/**
 * `make bench-containers`: runs the plan of `make jepsen` with the same seed in processes and in containers, one
 * after the other. The arguments are the seeds; the default is a random one. Use an otherwise idle machine.
 */
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { factsOf } from '../../lab/check/facts/facts.ts';
import { readHistory } from '../../lab/formats/history/read-history.ts';
import { randomSeed } from '../../lab/formats/plan/generate/generate-plan.ts';
import { restartsNodes, type Plan } from '../../lab/formats/plan/plan.ts';
import type { Results } from '../../lab/results/report/results.ts';
import { median, run, temporaryDirectory } from '../support/session.ts';

const throughputRatioMin = 0.9;
const seeds = process.argv.length > 2 ? process.argv.slice(2) : [`${randomSeed()}`];
const out = temporaryDirectory('raft-lab-bench-containers');

const row = (...cells: readonly (string | number)[]): void =>
  void process.stdout.write(`${cells.map((cell) => `${cell}`.padStart(16)).join('')}\n`);

/** Returns the successful operations per second. */
async function measure(cluster: 'process' | 'docker', seed: string): Promise<number> {
  const json = run('./raft-lab', ['test', '--cluster', cluster, '--seed', seed, '--out', out, '--json']);
  const { okPerSecond } = JSON.parse(json) as Results;
  const plan = JSON.parse(await readFile(join(out, 'latest/plan.json'), 'utf8')) as Plan;
  const facts = factsOf({ plan, history: (await readHistory(join(out, 'latest/history.jsonl'))).events });
  const crashes = facts.steps.filter(({ fault, struck }) => restartsNodes(fault) && struck !== undefined);
  const seconds =
    median(crashes.map(({ times: [begins, active, ends, over] }) => active - begins + over - ends)) / 1e9;
  row(seed, cluster, okPerSecond, `${seconds.toFixed(2)} s`);
  return okPerSecond;
}

row('seed', 'cluster', 'ok/s', 'kill + restart');
const pairs: { readonly processes: number; readonly containers: number }[] = [];
for (const seed of seeds)
  pairs.push({ processes: await measure('process', seed), containers: await measure('docker', seed) });

const ratio = median(pairs.map(({ processes, containers }) => containers / processes));
process.stdout.write(`Containers reach ${ratio.toFixed(2)} of the throughput of processes.\n`);
if (ratio < throughputRatioMin) process.exitCode = 1;
