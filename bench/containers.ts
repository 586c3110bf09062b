/**
 * `make bench-containers`: runs the plan of `make jepsen` with the same seed in processes and in containers, one
 * after the other. The arguments are the seeds; the default is a random one. Use an otherwise idle machine.
 */
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { factsOf } from '../lab/check/facts/facts.ts';
import { stepOrder } from '../lab/check/facts/step-order.ts';
import { readHistory } from '../lab/formats/history/read-history.ts';
import { randomSeed } from '../lab/formats/plan/generate/generate-plan.ts';
import { restartsNodes, type Plan } from '../lab/formats/plan/plan.ts';
import type { Results } from '../lab/results/report/results.ts';
import { median, run, temporaryDirectory } from './session.ts';

const throughputRatioMin = 0.9;
const overtakenShareMax = 0.05;
const seeds = process.argv.length > 2 ? process.argv.slice(2) : [`${randomSeed()}`];
const out = temporaryDirectory('raft-lab-bench-containers');

interface Measurement {
  readonly okPerSecond: number;
  readonly begun: number;
  readonly overtaken: number;
}

const row = (...cells: readonly (string | number)[]): void =>
  void process.stdout.write(`${cells.map((cell) => `${cell}`.padStart(16)).join('')}\n`);

async function measure(cluster: 'process' | 'docker', seed: string): Promise<Measurement> {
  const json = run('./raft-lab', ['test', '--cluster', cluster, '--seed', seed, '--out', out, '--json']);
  const { okPerSecond } = JSON.parse(json) as Results;
  const plan = JSON.parse(await readFile(join(out, 'latest/plan.json'), 'utf8')) as Plan;
  const facts = factsOf({ plan, history: (await readHistory(join(out, 'latest/history.jsonl'))).events });
  const { begun, overtaken } = stepOrder(facts);
  const crashes = facts.steps.filter(({ fault, struck }) => restartsNodes(fault) && struck !== undefined);
  const seconds =
    median(crashes.map(({ times: [begins, active, ends, over] }) => active - begins + over - ends)) / 1e9;
  row(seed, cluster, okPerSecond, `${seconds.toFixed(2)} s`, `${overtaken} of ${begun}`);
  return { okPerSecond, begun, overtaken };
}

row('seed', 'cluster', 'ok/s', 'kill + restart', 'out of order');
const pairs: { readonly processes: Measurement; readonly containers: Measurement }[] = [];
for (const seed of seeds)
  pairs.push({ processes: await measure('process', seed), containers: await measure('docker', seed) });

const ratio = median(
  pairs.map(({ processes, containers }) => containers.okPerSecond / processes.okPerSecond),
);
const total = (figure: keyof Measurement): number =>
  pairs.reduce((sum, { containers }) => sum + containers[figure], 0);
const share = total('overtaken') / total('begun');
process.stdout.write(
  `Containers reach ${ratio.toFixed(2)} of the throughput of processes, and ${(100 * share).toFixed(1)} % of their steps lose their order.\n`,
);
if (ratio < throughputRatioMin || share > overtakenShareMax) process.exitCode = 1;
