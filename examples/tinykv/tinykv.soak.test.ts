/** Builds and tests the sample solution for TinyKV's course, and checks that an injected bug is reported. */
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { searchPlan } from '../../lab/formats/plan/generate/plan-shape.ts';
import { runWorkload, startCluster } from '../../lab/jest/index.ts';
import { buildVirtualTestbed } from '../../lab/prepare/build-testbed.ts';
import { findNode } from '../../lab/prepare/find-node.ts';
import { counterexampleStage } from '../../lab/sim/stages/counterexample-stage.ts';
import { usualTests } from '../../lab/sim/stages/select-tests.ts';
import { buildCourse } from '../../lab/teach/raftgo/build-course.ts';
import { buildCourseWasm } from '../../lab/teach/raftgo/build-wasm.ts';
import { loadGoProgram } from '../../lab/teach/sim/go/go-program.ts';
import { simulateProgram } from '../../lab/teach/sim/program/simulate-program.ts';
import { coursePlanLimits } from '../../lab/teach/sim/simulator/go-simulator.ts';
import {
  changed,
  course,
  hasSimulator,
  out,
  runSuite,
  testConformance,
  testWithGo,
} from '../__tests__/testing/tinykv-tests.ts';

const testWithSimulator = hasSimulator ? test : test.skip;

testConformance([], 95);

testWithGo(
  'the solution stays linearizable when its leader is isolated and a follower is killed',
  async () => {
    await using cluster = await startCluster({ course, nodes: 3, cluster: 'process', out, seed: 1 });
    const history = await runWorkload(cluster, {
      rate: 60,
      async during() {
        await cluster.partition('leader', { cut: 'hold' });
        await cluster.sleep(2_000);
        await cluster.heal();
        await cluster.kill('followers:1');
        await cluster.sleep(1_000);
        await cluster.restart();
      },
    });
    expect(history).toBeLinearizable();
    expect(history).toHaveOneLeaderPerTerm();
  },
);

testWithGo('a vote that is missing from HardState is reported', async () => {
  const folder = await changed('forgets', 'Vote: r.Vote, Commit', 'Commit');
  expect(runSuite(folder, '--only', 'vote-survives-restart')).toMatchObject({
    status: 1,
    results: [{ outcome: 'broken', rule: 'votes-remembered' }],
  });
});

testWithSimulator(
  'the simulator passes the solution, repeats a seed exactly, and fails a commit without a quorum',
  async () => {
    const load = async (folder: string) => loadGoProgram(await buildCourseWasm(folder));
    const plan = searchPlan(coursePlanLimits, 1);
    const program = await load(course);
    const [first, second] = [
      await simulateProgram(program, { plan }),
      await simulateProgram(program, { plan, recordsStacks: true }),
    ];
    expect(first.judgement.verdict).toBe('pass');
    expect(second.digest).toBe(first.digest);
    // The stacks count as work, but the fields do not.
    expect(second.work / first.work).toBeLessThan(1.7);
    expect(
      second.events.flatMap(({ writes }) => writes).find(({ path }) => path.join('.') === 'Raft.Term'),
    ).toMatchObject({ value: 1, at: { file: 'raft.go' } });
    const wrong = await load(
      await changed('commits-alone', 'matches[(len(matches)-1)/2]', 'matches[len(matches)-1]'),
    );
    expect((await simulateProgram(wrong, { plan })).judgement.verdict).toBe('fail');
  },
);

testWithGo('a missing module is reported, with the command that fetches it', async () => {
  const folder = await changed('lacks', 'import (', 'import (\n\t_ "example.com/missing"');
  await expect(buildCourse(folder, join(out, 'node'))).rejects.toMatchObject({
    code: 'environment',
    message: expect.stringMatching(/go build -mod=mod \.\/raft\n[^]*example\.com\/missing/),
  });
});

testWithSimulator('the sample reaches the state of every scenario without harm', async () => {
  const context = { out, signal: new AbortController().signal };
  const testbed = await buildVirtualTestbed(await findNode({ folder: course }), context);
  const { checks } = await counterexampleStage(testbed, context, usualTests({ hasRaces: false }));
  expect(checks.filter(({ outcome }) => outcome !== 'passed')).toEqual([]);
});
