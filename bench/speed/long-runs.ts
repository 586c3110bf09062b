/**
 * `make bench NAME=long-runs`: measures the CPU time and the memory to check a stored default run and write its
 * reports, at the default duration and at ten times that. Exits with code 1 if either grows more than twelvefold.
 * The runs are simulated. The first argument is their rate, and the second a folder that keeps them for the next call.
 */
import { existsSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { requestedPlan } from '../../lab/formats/plan/generate/requested-plan.ts';
import { generatedKinds } from '../../lab/formats/plan/plan.ts';
import { simulateReference } from '../../lab/sim/sim-run.ts';
import { realConditions } from '../../lab/sim/world/conditions.ts';
import { writeSimulatedRun } from '../../lab/sim/stages/write-simulated-run.ts';
import { costOfCheck, printRow, type Cost } from './cost-of-check.ts';
import { temporaryDirectory } from '../support/session.ts';

const [rate = '100', folder = temporaryDirectory('raft-lab-bench-long-runs')] = process.argv.slice(2);
const ratioMax = 12;

async function measure(seconds: number): Promise<Cost> {
  const directory = join(folder, `${seconds}-seconds-at-${rate}`);
  const planFile = join(directory, 'plan.json');
  if (!existsSync(planFile)) {
    const { plan } = requestedPlan(
      { seed: 1, nodes: 5, durationMs: seconds * 1_000, kinds: generatedKinds, rate: Number(rate) },
      { hasNemesisOption: false, hasTimeOption: true },
    );
    const run = await simulateReference(undefined, { plan, conditions: realConditions, usesRpc: true });
    await writeSimulatedRun(directory, { ...run, logs: new Map() });
    if (run.verdict === 'fail') throw new Error(`The reference node failed: ${run.finding?.message}`);
    await writeFile(planFile, JSON.stringify(plan));
  }
  return costOfCheck(directory);
}

const [short, long] = [await measure(60), await measure(600)];
printRow('', '60 s', '600 s', 'ratio');
for (const [name, field] of [
  ['CPU seconds', 'seconds'],
  ['peak memory, MiB', 'mebibytes'],
] as const) {
  const ratio = long[field] / short[field];
  printRow(name, ...[short[field], long[field], ratio].map((figure) => figure.toFixed(1)));
  if (!(ratio <= ratioMax)) process.exitCode = 1;
}
