/** Builds and tests the sample solution for TinyKV's course, and checks that an injected bug is reported. */
import { spawnSync } from 'node:child_process';
import { mkdtempSync } from 'node:fs';
import { cp, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test, describe } from '@jest/globals';
import { storedCases, verifyCases } from '../../lab/conformance/testdata/stored-cases.ts';
import { testWithWasm } from '../../lab/teach/raftgo/testing/test-with-wasm.ts';
import { testWith } from '../../lab/support/testing/test-with.ts';
import { searchPlan } from '../../lab/formats/plan/generate/plan-shape.ts';
import { runWorkload, startCluster, runConformanceTests } from '../../lab/jest/index.ts';
import { buildVirtualTestbed } from '../../lab/prepare/build-testbed.ts';
import { findNode } from '../../lab/prepare/find-node.ts';
import { counterexampleStage } from '../../lab/sim/stages/counterexample-stage.ts';
import { usualTests } from '../../lab/sim/stages/select-tests.ts';
import { buildCourse } from '../../lab/teach/raftgo/build-course.ts';
import { buildCourseWasm } from '../../lab/teach/raftgo/build-wasm.ts';
import { loadGoProgram } from '../../lab/teach/sim/go/go-program.ts';
import { simulateProgram } from '../../lab/teach/sim/program/simulate-program.ts';
import { coursePlanLimits } from '../../lab/teach/sim/simulator/go-simulator.ts';
import { sampled, runsAll } from '../../lab/support/testing/sampled.ts';

const testWithGo: ReturnType<typeof testWith> = testWith('go');
const hasSimulator = testWithWasm() === test;
if (!hasSimulator)
  process.stderr.write('\nSKIPPED: examples/tinykv was not simulated. That needs Go 1.24.\n\n');
const course = import.meta.dirname;

let out: string;
beforeAll(async () => {
  out = await mkdtemp(join(tmpdir(), 'raft-lab-tinykv-'));
});
afterAll(() => rm(out, { recursive: true, force: true }));

/**
 * Copies the solution, replaces `from` with `to` in `raft/raft.go`, and resolves with the folder of the copy.
 */
async function changed(name: string, from: string, to: string): Promise<string> {
  const folder = join(out, name);
  await cp(course, folder, { recursive: true });
  const file = join(folder, 'raft/raft.go');
  const text = await readFile(file, 'utf8');
  expect(text).toContain(from);
  await writeFile(file, text.replace(from, to));
  return folder;
}

/** Runs the test cases, and returns the exit code and the result of each test case. */
function runSuite(folder: string, ...args: readonly string[]) {
  const store = mkdtempSync(join(out, 'store-'));
  const command = verifyCases('--course', folder, '--out', store, ...args);
  const { status } = spawnSync(join(course, '../../raft-lab'), command, { stdio: 'ignore' });
  return { status, results: storedCases(store) };
}

function testConformance(selection: readonly string[], passedMin: number): void {
  testWithGo('the solution passes the conformance tests', () => {
    const { status, results } = runSuite(course, '--cluster', 'process', ...selection);
    // Advisory test cases are reported as hints, and do not fail the suite.
    const failed = results.filter(({ outcome, isAdvice }) => outcome === 'broken' && isAdvice !== true);
    expect({ status, failed }).toEqual({
      status: 0,
      failed: [],
    });
    expect(results.filter(({ outcome }) => outcome === 'kept').length).toBeGreaterThan(passedMin);
  });
}

const testWithSimulator = hasSimulator ? test : test.skip;

if (runsAll) testConformance([], 95);
else testConformance(['--only', '5.4'], 7);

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

/**
 * Unusual but legal behaviours that the lab must not report as bugs. Each entry has a name, a text in
 * raft.go, and the replacement for that text. The last field selects the test cases to run, by name or by
 * section of the Raft paper.
 */
const quirks = [
  ['a response with a higher term does not set Reject', ', Reject: isOld}', '}', '5.1'],
  [
    'an append that begins below the commit index gets that index as its response',
    '\t\t// Entries in the snapshot are',
    '\t\tif m.Index < r.RaftLog.committed {\n\t\t\tresponse.Index = r.RaftLog.committed\n\t\t\treturn\n\t\t}\n\t\t// Entries in the snapshot are',
    'deposed-leader-appends-nothing',
  ],
  [
    'an earlier leader gets an empty response',
    'r.send(response)',
    'r.send(response)\n\t\tif own := &r.msgs[len(r.msgs)-1]; isOld {\n\t\t\town.Term, own.Reject = m.Term, false\n\t\t}',
    'old-leader-refused',
  ],
  ['entries are sent twice', 'append(message.Entries, &own)', 'append(message.Entries, &own, &own)', '5.3'],
  [
    'a snapshot gets no response',
    'r.send(response)',
    'if m.MsgType != pb.MessageType_MsgSnapshot {\n\t\t\tr.send(response)\n\t\t}',
    '7',
  ],
  [
    'a heartbeat response has the last index of the follower, and is ignored if that is outdated',
    'isOld := m.Term < r.Term',
    `isOld := m.Term < r.Term
    if m.MsgType == pb.MessageType_MsgHeartbeat {
      defer func() { r.msgs[len(r.msgs)-1].Index = r.RaftLog.LastIndex() }()
    } else if m.MsgType == pb.MessageType_MsgHeartbeatResponse && m.Term == r.Term && m.Index < r.Prs[m.From].Match {
      return nil
    }`,
    'lost-entries-sent-again',
  ],
  [
    'the leader relies on the store to keep the last applied entry',
    'r.elapsed++',
    `r.elapsed++
    if first, _ := r.RaftLog.storage.FirstIndex(); r.State == StateLeader && first > r.RaftLog.LastIndex() {
      panic("the whole log is compacted")
    }`,
    'lagging-follower-brought-back',
  ],
] as const;

describe.each(sampled(quirks, (_, at) => at === 2))('%s', (name, from, to, only) => {
  testWithGo('and the conformance tests pass', async () => {
    expect(
      await runConformanceTests({ course: await changed(name, from, to), only }),
    ).toPassConformanceTests();
  });
});
