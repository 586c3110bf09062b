/** A solution for TinyKV's course is built, asked and tested as it is, and a mistake in it is named. */
import { spawnSync } from 'node:child_process';
import { cp, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { buildCourse } from '../../lab/course/build-course.ts';
import { runConformanceTests, runWorkload, startCluster } from '../../lab/jest/index.ts';

const hasGo = spawnSync('go', ['version']).status === 0;
if (!hasGo) process.stderr.write('\nSKIPPED: the tests of examples/tinykv did not run. They need Go.\n\n');
const testWithGo = hasGo ? test : test.skip;
const course = import.meta.dirname;
const timeoutMs = 5 * 60_000;

let out: string;
beforeAll(async () => {
  out = await mkdtemp(join(tmpdir(), 'raft-lab-tinykv-'));
});
afterAll(() => rm(out, { recursive: true, force: true }));

/** Resolves with a copy of the solution in which one passage of `raft/raft.go` is another. */
async function changed(name: string, from: string, to: string): Promise<string> {
  const folder = join(out, name);
  await cp(course, folder, { recursive: true });
  const file = join(folder, 'raft/raft.go');
  const text = await readFile(file, 'utf8');
  expect(text).toContain(from);
  await writeFile(file, text.replace(from, to));
  return folder;
}

testWithGo(
  'it keeps every rule',
  async () => {
    const answers = await runConformanceTests({ course });
    expect(answers).toPassConformanceTests();
    expect(Number(/^(\d+) passed, /m.exec(String(answers))?.[1])).toBeGreaterThan(95);
  },
  timeoutMs,
);

testWithGo(
  'it serves registers while its leader is cut off and a follower is killed',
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
  timeoutMs,
);

/** Habits of right solutions that the lab must not take for mistakes. */
const habits = [
  ['an answer of a later term does not say that it refuses', ', Reject: isOld}', '}', '5.1'],
  ['entries are sent twice', 'append(message.Entries, &own)', 'append(message.Entries, &own, &own)', '5.3'],
  [
    'a snapshot is not answered',
    'r.send(answer)',
    'if m.MsgType != pb.MessageType_MsgSnapshot {\n\t\t\tr.send(answer)\n\t\t}',
    '7',
  ],
] as const;

describe.each(habits)('%s', (name, from, to, only) => {
  testWithGo(
    'and every rule is kept',
    async () => {
      expect(
        await runConformanceTests({ course: await changed(name, from, to), only }),
      ).toPassConformanceTests();
    },
    timeoutMs,
  );
});

testWithGo(
  'a vote that is not in HardState is named',
  async () => {
    const folder = await changed('forgets', 'Vote: r.Vote, Commit', 'Commit');
    const answers = await runConformanceTests({ course: folder, only: 'vote-survives-restart' });
    expect(answers.verdict).toBe('broken');
    expect(String(answers)).toMatch(/had voted for n\d in term \d+, and voted for n\d after a restart/);
  },
  timeoutMs,
);

testWithGo(
  'a module that is not there is named, with the command that fetches it',
  async () => {
    const folder = await changed('lacks', 'import (', 'import (\n\t_ "example.com/missing"');
    await expect(buildCourse(folder, join(out, 'node'))).rejects.toMatchObject({
      code: 'environment',
      message: expect.stringMatching(/go build -mod=mod \.\/raft\n[^]*example\.com\/missing/),
    });
  },
  timeoutMs,
);
