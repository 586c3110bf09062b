/**
 * `make bench-starter-seeds`: runs seeds of the search on the solution of each starter, judged by all properties, and
 * repeats the first of them in a second process. Exits with code 1 if a seed fails or does not repeat.
 */
import { execFileSync } from 'node:child_process';
import { mkdtempDisposable } from 'node:fs/promises';
import { loadavg, tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { languages } from '../../lab/cli/handout/starter.ts';
import { searchPlan } from '../../lab/formats/plan/generate/plan-shape.ts';
import { guestPlanLimits, guestSimulator } from '../../lab/teach/sim/simulator/guest-simulator.ts';
import { seedResult, type SeedResult } from '../../lab/sim/simulator/seed-result.ts';
import { buildGuest, writeSolution } from '../../lab/teach/tutorial/testing/solution.ts';
import { print } from '../support/commits.ts';

const { values } = parseArgs({
  options: {
    languages: { type: 'string', default: languages.join() },
    first: { type: 'string', default: '1' },
    seeds: { type: 'string', default: '500' },
    repeated: { type: 'string', default: '50' },
    /** The seconds of faults in each run. By default, the seed chooses. */
    time: { type: 'string' },
    /** The second process gets the first one's folder, and prints only digests. */
    folder: { type: 'string' },
  },
});

type Result = SeedResult & { readonly virtualSeconds: number };

async function runSeeds(folder: string, count: number): Promise<Result[] & { seconds: number }> {
  const simulator = guestSimulator((await buildGuest(folder)).program);
  const shape = values.time === undefined ? {} : { durationMs: 1_000 * Number(values.time) };
  const [beganMs, results] = [performance.now(), [] as Result[]];
  for (let seed = Number(values.first); results.length < count; seed += 1) {
    const run = await simulator.run({
      plan: searchPlan(guestPlanLimits, seed, shape),
      mode: { stalls: true },
    });
    results.push({ ...seedResult(run), virtualSeconds: run.virtualSeconds });
  }
  return Object.assign(results, { seconds: (performance.now() - beganMs) / 1_000 });
}

async function measure(language: string): Promise<boolean> {
  await using folder = await mkdtempDisposable(join(tmpdir(), 'raft-lab-bench-'));
  await writeSolution(language, folder.path);
  const results = await runSeeds(folder.path, Number(values.seeds));
  const count = Math.min(results.length, Number(values.repeated));
  const args = [
    ...process.execArgv,
    ...process.argv.slice(1),
    '--folder',
    folder.path,
    '--seeds',
    `${count}`,
  ];
  const again = execFileSync(process.execPath, args, { encoding: 'utf8' }).split('\n');
  const repeated = results.slice(0, count).filter(({ digest }, at) => digest === again[at]).length;
  const others = results.filter(({ verdict }) => verdict !== 'pass');
  for (const { seed, verdict, doubt } of others) print(`  seed ${seed}: ${verdict}, ${doubt}`);
  const simulated = results.reduce((sum, { virtualSeconds }) => sum + virtualSeconds, 0);
  const speed = `${simulated.toFixed(0)} simulated s in ${results.seconds.toFixed(0)} s, ${(simulated / results.seconds).toFixed(1)} per second`;
  const passed = `${results.length - others.length} of ${results.length} seeds passed`;
  print(
    `${language}: ${passed}; ${repeated} of ${count} repeated; ${speed}; load ${loadavg()[0]?.toFixed(1)}`,
  );
  return repeated === count && others.every(({ verdict }) => verdict === 'undecided');
}

if (values.folder === undefined) {
  for (const language of values.languages.split(',')) if (!(await measure(language))) process.exitCode = 1;
} else for (const { digest } of await runSeeds(values.folder, Number(values.seeds))) print(digest);
