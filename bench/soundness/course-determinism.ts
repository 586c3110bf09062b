/**
 * `make bench-course-determinism`: checks that a seed gives one run of course code. It runs 100 seeds of the
 * sample solution twice, once beside a thread with a busy loop, and 20 of them again with prints added.
 * Exits with code 1 if a digest differs. The argument is the duration of the faults in seconds.
 */
import { Worker } from 'node:worker_threads';
import { writeSolution } from '../../examples/mit/write-solution.ts';
import { searchPlan } from '../../lab/formats/plan/generate/plan-shape.ts';
import { buildCourseWasm } from '../../lab/teach/raftgo/build-wasm.ts';
import { loadGoProgram } from '../../lab/teach/sim/go/go-program.ts';
import { simulateProgram } from '../../lab/teach/sim/program/simulate-program.ts';
import { addPrints } from '../../lab/teach/sim/go/testdata/with-prints.ts';
import { coursePlanLimits } from '../../lab/teach/sim/simulator/go-simulator.ts';
import { temporaryDirectory } from '../support/session.ts';

const durationMs = 1_000 * Number(process.argv[2] ?? 20);
const folder = await writeSolution(temporaryDirectory('raft-lab-bench-course'));

/** Compiles the module again each time, so that the passes share no state. */
async function digestsOf(bytes: Uint8Array, seeds: number): Promise<string[]> {
  const program = loadGoProgram(bytes);
  const digests: string[] = [];
  for (let seed = 1; seed <= seeds; seed += 1) {
    const { digest, judgement } = await simulateProgram(program, {
      plan: searchPlan(coursePlanLimits, seed, { durationMs }),
    });
    if (judgement.verdict !== 'pass') process.stdout.write(`Seed ${seed} did not pass.\n`);
    digests.push(digest);
  }
  return digests;
}

const plain = await buildCourseWasm(folder);
const expected = await digestsOf(plain, 100);
process.stdout.write(`${expected.length} seeds gave ${new Set(expected).size} different digests.\n`);

function compare(what: string, digests: readonly string[]): void {
  const equal = digests.filter((digest, index) => digest === expected[index]).length;
  process.stdout.write(`${what}, ${equal} of ${digests.length} digests were the same.\n`);
  if (equal < digests.length) process.exitCode = 1;
}

await addPrints(folder);
compare('With prints added', await digestsOf(await buildCourseWasm(folder), 20));
const busy = new Worker('for (;;);', { eval: true });
compare('Beside a busy loop', await digestsOf(plain, expected.length).finally(() => busy.terminate()));
