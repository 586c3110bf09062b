/** Runs a skeleton's tests on a key-value service that has several kinds of fault. */
import { appendFile, mkdir, readFile, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { expect, test } from '@jest/globals';
import { folder } from '../../../cli/testdata/command-line.ts';
import { describeWith } from '../../../support/testing/test-with.ts';
import { publishedSkeleton, readSkeleton, type Skeleton } from '../../raftgo/go-test/skeleton.ts';
import { writeSolutionWithTester } from '../../raftgo/go-test/testdata/with-tester.ts';
import { chosenRubric } from '../rubric/chosen-rubric.ts';
import type { SubmissionRecord } from '../submission/submission.ts';
import { runSkeletonTests } from './skeleton-tests-job.ts';

const given = {
  'kvraft/more_test.go': `package kvraft
import ("os"; "testing"; "../labrpc"; "../raft")
func TestRaft3A(t *testing.T) {
  rf := raft.Make([]*labrpc.ClientEnd{{}}, 0, &raft.Persister{}, nil)
  if term, _ := rf.GetState(); term > 100 { t.Fatal("wrong term") }
}
func runs(name string) int {
  name = "../../../" + name
  seen, _ := os.ReadFile(name)
  os.WriteFile(name, append(seen, 0), 0o644)
  return len(seen) + 1
}
func TestOnce3A(t *testing.T) { if runs("once") == 1 { t.Fatal("Put did not complete") } }
func TestTwice3A(t *testing.T) { if runs("twice")%2 == 1 { t.Fatal("Put did not complete") } }
func TestSharedMap3B(t *testing.T) { MakeClerk() }`,
  'kvraft/rsm/rsm_test.go': `package rsm
import "testing"
func TestCounts3A(t *testing.T) { if Count != 1 { t.Fatal("wrong count") } }`,
};

const solution = {
  'kvraft/client.go': `package kvraft
import ("io"; "../labgob")
func StartKVServer() {} // private
func MakeClerk() {
  shared := map[int]int{0: 0, 1: 1}
  go func() { for { shared[0]++ } }()
  for { labgob.NewEncoder(io.Discard).Encode(shared) }
}`,
  'kvraft/rsm/rsm.go': 'package rsm\nconst Count = 1 // private',
};

async function write(source: string, files: Readonly<Record<string, string>>): Promise<string> {
  for (const [path, text] of Object.entries(files)) {
    await mkdir(dirname(join(source, path)), { recursive: true });
    await writeFile(join(source, path), text);
  }
  return source;
}

async function writeCourse(files: Readonly<Record<string, string>>): Promise<string> {
  return write(dirname(await writeSolutionWithTester(await folder())), { ...solution, ...files });
}

test('each test counts for the part of its topic, and the skeleton has no solution', async () => {
  const named = await writeCourse(given);
  const { rubric, skeleton } = await chosenRubric({ rubric: 'kvraft', skeleton: named });
  expect(rubric.parts.map(({ courseTests }) => courseTests)).toEqual([
    ['TestRaft3A', 'TestOnce3A', 'TestTwice3A', 'rsm/TestCounts3A'],
    ['TestAppendsOnce4B', 'TestSharedMap3B'],
  ]);
  const { files } = await publishedSkeleton(named, 'append');
  expect(JSON.stringify(files)).not.toMatch(/private|func StartServer/);
  expect(await readSkeleton(await write(await folder(), files), 'append')).toEqual(skeleton);
  await expect(chosenRubric({ rubric: 'kvraft1', skeleton: named })).rejects.toThrow('--rubric kvraft.');
});

test('with versions, the tests of rsm count for 4b, except that of snapshots', async () => {
  const tests = (...names: string[]): string => names.map((name) => `func ${name}() {}`).join('\n');
  const skeleton = await writeCourse({
    'kvraft1/kvraft_test.go': tests('TestPut4B', 'TestSize4C'),
    'kvraft1/rsm/rsm_test.go': tests('TestSubmit4A', 'TestRestore4C'),
  });
  const { rubric } = await chosenRubric({ rubric: 'kvraft1', skeleton });
  expect(rubric.parts.map(({ name, courseTests }) => [name, courseTests])).toEqual([
    ['4b', ['TestPut4B', 'rsm/TestSubmit4A']],
    ['4c', ['TestSize4C', 'rsm/TestRestore4C']],
  ]);
});

async function runOn(source: string, skeleton: Skeleton, tests: string[]) {
  const outputs = await folder();
  return runSkeletonTests(
    {
      kind: 'skeleton-tests',
      cluster: 'process',
      clock: 'virtual',
      buildSeconds: 300,
      submission: { manifest: { course: 'raft' } } as SubmissionRecord,
      simulation: { folder: 'ada/raft' },
      skeleton,
      tests,
    },
    { source, copy: join(outputs, 'copy'), outputs },
    { signal: new AbortController().signal },
  );
}

describeWith('go')('with Go', () => {
  test("a crash counts at once and another failure if it recurs, and the Raft's share is noted", async () => {
    const skeleton = await readSkeleton(await writeCourse(given), 'append');
    const source = await writeCourse({ 'kvraft/rsm/rsm.go': 'package rsm\nconst Count = 2' });
    const raft = join(source, 'raft/raft.go');
    await writeFile(raft, (await readFile(raft, 'utf8')).replace('return rf.currentTerm,', 'return 101,'));
    await appendFile(join(source, 'kvraft/kvraft_test.go'), 'does not compile');
    const tests = ['TestRaft3A', 'TestOnce3A', 'TestTwice3A', 'TestSharedMap3B', 'rsm/TestCounts3A'];
    const outcome = await runOn(source, skeleton, tests);
    expect(outcome).toMatchObject({
      checks: [
        { outcome: 'fail', passesOnLabRaft: true },
        { outcome: 'pass' },
        { outcome: 'fail' },
        { outcome: 'fail', seen: expect.stringMatching(/concurrent map .* at client\.go:7$/) },
        {
          outcome: 'fail',
          replayFlags: expect.stringMatching(
            /\^TestCounts3A.* --cluster process --course .*ada\/kvraft\/rsm/,
          ),
        },
      ],
    });
  });

  test.each([
    ['a method', 'rf.Peek()', "the service uses Raft.Peek, for which the lab's Raft has no equivalent"],
    ['a field', 'rf.Peeked++', "the service does not build on the lab's Raft"],
  ])(
    "a failure has no known layer if the service needs %s that the lab's Raft lacks",
    async (_, use, why) => {
      const tests = `package kvraft
import ("testing"; "../labrpc"; "../raft")
func TestPeek3A(t *testing.T) {
  peek(raft.Make([]*labrpc.ClientEnd{{}}, 0, &raft.Persister{}, nil))
  t.Fatal("wrong value")
}`;
      const skeleton = await readSkeleton(await writeCourse({ 'kvraft/more_test.go': tests }), 'append');
      const source = await writeCourse({
        'kvraft/peek.go': `package kvraft\nimport "../raft"\nfunc peek(rf *raft.Raft) { ${use} }`,
      });
      const raft = join(source, 'raft/raft.go');
      const text = (await readFile(raft, 'utf8')).replace('type Raft struct {', '$&\n\tPeeked int');
      await writeFile(raft, `${text}\nfunc (rf *Raft) Peek() { rf.Peeked++ }\n`);
      expect(await runOn(source, skeleton, ['TestPeek3A'])).toMatchObject({
        checks: [{ outcome: 'fail', whyNotOnLabRaft: why }],
      });
    },
  );
});
