/** Grades variations of the sample solution for MIT's course, in virtual and in real time. */
import { spawnSync } from 'node:child_process';
import { appendFile, cp, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { beforeAll, describe, expect, jest, test } from '@jest/globals';
import { parse } from 'csv-parse/sync';
import { bugs } from '../../examples/mit/bugs.ts';
import { writeSolution } from '../../examples/mit/write-solution.ts';
import { readGradedFolder } from '../grade/merge/gather.ts';
import { writeClass } from '../grade/testdata/write-class.ts';
import { directory, raftLab } from './testdata/command-line.ts';
import { isNightly } from '../support/testing/nightly.ts';

const hasGo = spawnSync('go', ['version']).status === 0;
if (!hasGo)
  process.stderr.write('\nSKIPPED: the tests of grading course code did not run. They need Go.\n\n');
jest.setTimeout(900_000);

const rubric = `version: 1
title: Small course
parts:
  - name: saved
    says: Remembers.
    items:
      - { name: vote, points: 1, says: Remembers., rules: [vote-survives-restart] }
      - { name: once, points: 4, says: Votes once., rules: [one-vote] }
  - name: restarts
    says: Restarts.
    items:
      - { name: kill, points: 2, says: Restarts., plan: quiet.yaml, seeds: [1] }
`;
/** The part's name selects a test of the sample tester that correct code passes. */
const snapshotRubric = `version: 1
title: Snapshots
parts:
  - name: 3b
    says: Installs.
    items:
      - { name: installs, points: 10, says: Installs., rules: [other-history-discarded], plan: quiet.yaml, seeds: [1] }
`;
const plan = `electionMs: [500, 1000]
recoverWithinMs: 10000
requestTimeoutMs: 1500
durationMs: 5000
snapshotEntries: 10
workload: { name: registers, rate: 30, concurrency: 3, keys: 2, retries: false }
schedule:
  - { id: dark, afterMs: 3000, fault: { kind: kill, target: all }, forMs: 400 }
`;

(hasGo ? describe : describe.skip)('with Go', () => {
  const at = (...path: string[]) => join(directory, ...path);
  beforeAll(async () => {
    process.env.XDG_STATE_HOME = directory;
    await writeClass(directory, {}, rubric, plan);
    await writeFile(at('snapshots.yaml'), snapshotRubric);
    await writeSolution(at('class/right'));
    await writeWrongSolution(at('class/wrong'));
    await writeWrongSolution(at('alone/wrong'));
    // This submission is graded in real time.
    if (!isNightly) return;
    const native = await writeSolution(at('class/native'));
    await writeFile(
      join(native, 'thread.go'),
      'package raft\n\nimport "syscall"\n\nvar _ = syscall.Gettid\n',
    );
  });

  async function grade(submissions: string, out: string, ...more: string[]) {
    const output = await raftLab([
      'grade',
      submissions,
      '--rubric',
      'rubric.yaml',
      '--out',
      out,
      '-j',
      '1',
      ...more,
    ]);
    expect(output).toMatchObject({ exitCode: 0 });
    const rows = parse<Record<string, string>>(await readFile(at(out, 'grades.csv')), { columns: true });
    const { gradedClass, jobs } = await readGradedFolder(at(out), () => undefined);
    const runs = jobs.filter(({ job }) => job === 'rules' || job.includes('/'));
    const outcomes = new Map(runs.map((line) => [`${line.submission} ${line.job}`, line.outcome]));
    const scores = Object.fromEntries(rows.map(({ submission = '', score }) => [submission, Number(score)]));
    return { ...output, clock: gradedClass.clock, scores, outcomes };
  }

  test(`virtual time is the default${isNightly ? ', an exception is reported,' : ''} and each failure replays exactly`, async () => {
    const { clock, scores, outcomes, stdout } = await grade('class', 'grades');
    expect({ clock, scores }).toEqual({
      clock: 'virtual',
      scores: { ...(isNightly && { native: 7 }), right: 7, wrong: 4 },
    });
    for (const [job, { simulatedWith }] of outcomes)
      expect([job, simulatedWith]).toEqual([
        job,
        job.startsWith('native') ? undefined : expect.stringMatching(/^go1/),
      ]);
    if (isNightly) expect(stdout).toMatch(/real.*native/);

    const report = await readFile(at('grades/submissions/wrong/results.json'), 'utf8');
    const [replayCase = [], replayRun = []] = [...report.matchAll(/replay: raft-lab (.*?)(?:\\n|")/g)].map(
      ([, command = '']) => command.split(' '),
    );
    // The student's folder is somewhere else than the graded one.
    const own = ['--course', await writeWrongSolution(at('own'))];
    const cases = outcomes.get('wrong rules');
    const seen = cases?.verdict === 'examined' ? cases.checks.flatMap((check) => check.seen ?? []) : [];
    const testCase = await raftLab([...replayCase, ...own, '--json']);
    expect(testCase.exitCode).toBe(1);
    expect(JSON.parse(await readFile(at('store/conformance/rules.json'), 'utf8'))).toMatchObject({
      answers: seen.map((text) => ({ seen: text })),
    });

    expect(await raftLab([...replayRun, ...own])).toMatchObject({ exitCode: 1 });
    const messagesIn = (run: string) => readFile(at(run, 'nodes/messages.jsonl'), 'utf8');
    expect(await messagesIn('store/latest')).toBe(
      await messagesIn('grades/submissions/wrong/runs/restarts-kill-1'),
    );
  });

  if (isNightly)
    test("the skeleton's tests and the search decide a grade, and its failures replay", async () => {
      const raftgo = join(import.meta.dirname, '../raftgo');
      const skeleton = await writeSolution(at('skeleton'), { year: 2018 });
      await cp(join(raftgo, 'go-test/testdata/one-process'), at('skeleton/src'), { recursive: true });
      await cp(join(raftgo, 'bridge/labgob'), at('skeleton/src/labgob'), { recursive: true });
      const testFile = (body: string) =>
        `package raft\nimport "testing"\nfunc TestMore3B(t *testing.T) { ${body} }\n`;
      await writeFile(join(skeleton, 'more_test.go'), testFile('t.Fatal("apply error")'));
      const patches = [
        { file: 'raft.go', changes: [['rf.persister.Save(', 'func(...[]byte) {}(']] },
      ] as const;
      const student = await writeSolution(at('week/ada'), { year: 2018, patches });
      await writeFile(join(student, 'more_test.go'), testFile(''));
      const part = (name: string, testCase: string) => ({
        name,
        points: 10,
        says: 'Works.',
        search: { seeds: 2 },
        items: [{ name: 'some', says: 'Works.', rules: [testCase] }],
      });
      const caps = { data: 80, progress: 90, harmless: 100 };
      await writeFile(
        at('caps.yaml'),
        JSON.stringify({
          version: 1,
          title: 'Caps',
          caps,
          parts: [part('3b', 'gap-refused'), part('last', 'one-vote'), part('3d', 'other-history-discarded')],
        }),
      );
      const flags = ['--rubric', 'caps.yaml', '--skeleton', skeleton];
      const { scores, outcomes } = await grade('week', 'capped', ...flags);
      expect(scores).toEqual({ ada: 5 + 8 });
      const search = outcomes.get('ada last/search');
      const run = `capped/submissions/ada/runs/last-search/seed-${search?.verdict === 'fail' ? search.findings[0]?.seed : ''}`;
      expect(await readFile(at('capped/submissions/ada/index.html'), 'utf8')).toContain(`replay ${run}`);
      expect(await raftLab(['replay', run])).toMatchObject({ exitCode: 1 });
      expect(await raftLab(['grade', 'week', '--out', 'capped'])).toMatchObject({
        exitCode: 64,
        stderr: expect.stringContaining('--skeleton again'),
      });
    });

  if (isNightly)
    test('doubtful grades are provisional until the instructor decides, and the decision stays', async () => {
      await writeSnapshotBug(at('doubtful/007'), { quirk: 'unreadable' });
      await writeUnusualSolution(at('doubtful/unusual'));
      const review = async (...more: string[]) => {
        const flags = ['--rubric', 'snapshots.yaml', '--out', 'reviewed', '-j', '1', ...more];
        const { exitCode } = await raftLab(['grade', 'doubtful', ...flags]);
        const rows = parse<Record<string, string>>(await readFile(at('reviewed/grades.csv')), {
          columns: true,
        });
        return { exitCode, rows };
      };

      const first = await review();
      expect(first).toMatchObject({
        exitCode: 3,
        rows: [
          { score: '', 'provisional score': '10' },
          { score: '', 'provisional score': '0' },
        ],
      });
      for (const [id, kind] of Object.entries({ '007': 'conformance-skipped', unusual: 'course-tests-pass' }))
        expect(
          JSON.parse(await readFile(at('reviewed/submissions', id, 'results.json'), 'utf8')),
        ).toMatchObject({
          score: 0,
          extra_data: { review: { state: 'needed', doubts: [{ kind }] } },
        });

      await writeFile(
        at('overrides.yaml'),
        `submissions:
  007: { digest: ${first.rows[0]?.digest}, items: { 3b/installs: { points: 1, comment: Keeps entries. } } }
  unusual: { digest: ${first.rows[1]?.digest}, review: Do not change labrpc. }`,
      );
      const settled = { exitCode: 0, rows: [{ score: '1', 'lab score': '10' }, { score: '0' }] };
      expect(await review('--overrides', 'overrides.yaml')).toMatchObject(settled);
      expect(await review('--regrade')).toMatchObject(settled);
    });

  if (isNightly)
    test('readable code with the same bug loses the points that were provisional', async () => {
      await writeSnapshotBug(at('plain/readable'));
      expect((await grade('plain', 'final', '--rubric', 'snapshots.yaml')).scores).toEqual({ readable: 0 });
    });

  if (isNightly)
    test('--clock real simulates nothing, and deducts the same points', async () => {
      const { clock, scores, outcomes } = await grade('alone', 'real', '--clock', 'real');
      expect({ clock, scores }).toEqual({ clock: 'real', scores: { wrong: 4 } });
      expect([...outcomes.values()].map(({ simulatedWith }) => simulatedWith)).toEqual([
        undefined,
        undefined,
      ]);
    });
});

/** Writes a solution that forgets its vote, and panics when it restarts from a snapshot. */
async function writeWrongSolution(folder: string): Promise<string> {
  const raft = await writeSolution(folder, { bug: 'applies-from-zero' });
  const { file, changes } = bugs['vote-not-saved'];
  const [[from, to]] = changes;
  await writeFile(join(raft, file), (await readFile(join(raft, file), 'utf8')).replace(from, to));
  return raft;
}

/** Writes a solution that keeps the entries after a snapshot, even if its log conflicts with that snapshot. */
async function writeSnapshotBug(...solution: Parameters<typeof writeSolution>): Promise<string> {
  const raft = await writeSolution(...solution);
  const file = join(raft, 'snapshot.go');
  await writeFile(file, (await readFile(file, 'utf8')).replace(' && rf.termAt(index) == term', ''));
  return raft;
}

/** Writes a solution that passes its tests, but does not compile with the lab's replacement for labrpc. */
async function writeUnusualSolution(folder: string): Promise<void> {
  const raft = await writeSolution(folder, { year: 2018 });
  const course = join(import.meta.dirname, '../raftgo');
  await cp(join(course, 'go-test/testdata/one-process'), join(raft, '..'), { recursive: true });
  await cp(join(course, 'bridge/labgob'), join(raft, '../labgob'), { recursive: true });
  await appendFile(join(raft, 'raft.go'), '\nvar _ = labrpc.ClientEnd{}.Receiver\n');
}
