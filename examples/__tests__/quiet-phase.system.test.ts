/** Tests that quiet phases find bugs which only stall a cluster, in copies of the example nodes. */
import { spawnSync } from 'node:child_process';
import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect } from '@jest/globals';
import { searchPlan } from '../../lab/formats/plan/generate/plan-shape.ts';
import { buildCourseWasm } from '../../lab/teach/raftgo/build-wasm.ts';
import { testWithWasm } from '../../lab/teach/raftgo/testing/test-with-wasm.ts';
import type { Results } from '../../lab/results/report/results.ts';
import { loadGoProgram } from '../../lab/teach/sim/go/go-program.ts';
import { simulateProgram } from '../../lab/teach/sim/program/simulate-program.ts';
import { coursePlanLimits } from '../../lab/teach/sim/simulator/go-simulator.ts';
import { retryIf, retryTest } from '../../lab/support/testing/retry-test.ts';
import { testWith } from '../../lab/support/testing/test-with.ts';
import { writeSolution } from '../mit/write-solution.ts';
import { sampled } from '../../lab/support/testing/sampled.ts';

const directory = mkdtempSync(join(tmpdir(), 'raft-lab-quiet-'));
afterAll(() => rmSync(directory, { recursive: true, force: true }));

/** A change of Go or of the simulator gives each seed another run. The test then tries this many. */
const seedsMax = 150;

testWithWasm().each(
  sampled([
    { rule: 'election-timer-reset', knownSeed: 1, from: 'rf.resetElectionTimer()', to: '' },
    {
      rule: 'followers-catch-up',
      knownSeed: 3,
      from: 'rf.nextIndex[peer] == next && reply.ConflictIndex > rf.matchIndex[peer]',
      to: 'true',
    },
  ]),
)('generated plans find a violation of $rule in the course sample', async ({ rule, knownSeed, from, to }) => {
  const course = await writeSolution(join(directory, rule), {
    patches: [{ file: 'replication.go', changes: [[from, to]] }],
  });
  const program = loadGoProgram(await buildCourseWasm(course));
  const judge = async (seed: number) =>
    (await simulateProgram(program, { plan: searchPlan(coursePlanLimits, seed) })).judgement;
  let judgement = await judge(knownSeed);
  for (let n = 1; n < seedsMax && judgement.verdict !== 'fail'; n += 1)
    judgement = await judge(knownSeed + n);
  expect([judgement.exitCode, judgement.cause?.rule]).toEqual([2, rule]);
});

testWith('python3')(
  'the Python node fails as real processes if heartbeats do not reset its election timer',
  async () => {
    const folder = join(directory, 'python');
    cpSync(join(import.meta.dirname, '../python'), folder, { recursive: true });
    const file = join(folder, 'raft/replication.py');
    writeFileSync(file, readFileSync(file, 'utf8').replace('self.election_elapsed = ', ''));
    const fault = { kind: 'quiet', target: 'majority', stableMs: 1_500 };
    const plan = { durationMs: 500, coverage: [], schedule: [{ id: 'q', afterMs: 400, forMs: 1, fault }] };
    writeFileSync(join(folder, 'plan.json'), JSON.stringify(plan));
    const args = ['test', '--cluster', 'process', '--nodes', '3', '--plan', 'plan.json', '--no-shrink'];
    await retryTest(3, () => {
      const { status } = spawnSync(join(import.meta.dirname, '../../raft-lab'), args, { cwd: folder });
      retryIf(status === 3, 'the run was inconclusive');
      const results = JSON.parse(readFileSync(join(folder, 'store/latest/results.json'), 'utf8')) as Results;
      expect(results).toMatchObject({ exitCode: 2, cause: { rule: 'election-timer-reset' } });
    });
  },
);
