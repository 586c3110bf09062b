/**
 * `make bench-course`: measures how many virtual seconds the simulator runs per second of CPU time, for each
 * solution folder in the arguments. The runs are those of the search. The time includes compiling the
 * WebAssembly module and checking the runs, but not Go's build. Writes `bench/results/course.json`, and
 * exits with code 1 if the median is below 20.
 */
import { loadavg } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { searchPlan } from '../../lab/formats/plan/generate/plan-shape.ts';
import { buildCourseWasm } from '../../lab/teach/raftgo/build-wasm.ts';
import { loadGoProgram } from '../../lab/teach/sim/go/go-program.ts';
import { simulateProgram } from '../../lab/teach/sim/program/simulate-program.ts';
import { coursePlanLimits } from '../../lab/teach/sim/simulator/go-simulator.ts';
import { LabError } from '../../lab/support/lab-error.ts';
import { home, machine, median, writeResults } from '../support/session.ts';

const target = 20;
const { values, positionals: folders } = parseArgs({
  allowPositionals: true,
  options: { seconds: { type: 'string', default: '20' }, seed: { type: 'string', default: '1' } },
});

function cpuSeconds(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1e6;
}

const row = (...cells: (string | number)[]): void =>
  void process.stdout.write(`${cells.map((cell) => String(cell).padStart(12)).join('')}\n`);

async function measure(number: number, folder: string): Promise<number> {
  const bytes = await buildCourseWasm(folder);
  const began = cpuSeconds();
  const program = loadGoProgram(bytes);
  let [runs, passed, virtualSeconds] = [0, 0, 0];
  for (; cpuSeconds() - began < Number(values.seconds); runs += 1) {
    const run = await simulateProgram(program, {
      plan: searchPlan(coursePlanLimits, Number(values.seed) + runs),
    });
    virtualSeconds += run.virtualSeconds;
    passed += Number(run.judgement.verdict === 'pass');
  }
  const spent = cpuSeconds() - began;
  row(number, runs, passed, virtualSeconds.toFixed(0), spent.toFixed(1), (virtualSeconds / spent).toFixed(1));
  return virtualSeconds / spent;
}

row('solution', 'runs', 'passed', 'virtual s', 'CPU s', 'ratio');
const ratios: number[] = [];
for (const [index, folder] of folders.entries()) {
  try {
    ratios.push(await measure(index + 1, folder));
  } catch (error) {
    if (!(error instanceof LabError)) throw error;
    row(index + 1, `  not measured: ${error.message.split('\n')[0]}`);
  }
}
const rounded = (ratio: number): number => Number(ratio.toFixed(1));
if (ratios.length > 0)
  writeResults(join(home, 'bench/results/course.json'), {
    machine,
    firstSeed: Number(values.seed),
    cpuSecondsPerSolution: Number(values.seconds),
    loadAverage: Math.round(loadavg()[0] ?? 0),
    virtualSecondsPerCpuSecond: { median: rounded(median(ratios)), solutions: ratios.map(rounded) },
  });
process.stdout.write(`The median of ${ratios.length} solutions is ${median(ratios).toFixed(1)}.\n`);
if (!(median(ratios) >= target)) process.exitCode = 1;
