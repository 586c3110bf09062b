/** Grades course code with the course's tests, with reviews and in real time, and a key-value service. */
import { appendFile, cp, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { parse } from 'csv-parse/sync';
import { writeSolution } from '../../../examples/mit/write-solution.ts';
import { writeService } from '../../../examples/mit/services/write-service.ts';
import { describeLayer } from '../../sim/counterexamples/layer.ts';
import { describeWith } from '../../support/testing/test-with.ts';
import { raftLab } from '../testdata/command-line.ts';
import { at, grade, writeWrongSolution } from '../testdata/grade-course-tests.ts';

describeWith('go')('with Go', () => {
  test('virtual time is the default, an exception is reported, and each failure replays exactly', async () => {
    const { clock, scores, outcomes, stdout } = await grade('class', 'grades');
    expect({ clock, scores }).toEqual({
      clock: 'virtual',
      scores: { native: 7, right: 7, wrong: 4 },
    });
    for (const [job, { simulatedWith }] of outcomes)
      expect([job, simulatedWith]).toEqual([
        job,
        job.startsWith('native') ? undefined : expect.stringMatching(/^go1/),
      ]);
    expect(stdout).toMatch(/real.*native/);

    const report = await readFile(at('grades/submissions/wrong/results.json'), 'utf8');
    const [replayCase = [], replayRun = []] = [...report.matchAll(/replay: raft-lab (.*?)(?:\\n|")/g)].map(
      ([, command = '']) => command.split(' '),
    );
    // The student's folder is somewhere else than the graded one.
    const own = await writeWrongSolution(at('own'));
    const cases = outcomes.get('wrong rules');
    const seen = cases?.verdict === 'examined' ? cases.checks.flatMap((check) => check.seen ?? []) : [];
    const testCase = await raftLab([...replayCase.with(replayCase.indexOf('--course') + 1, own), '--json']);
    expect(testCase.exitCode).toBe(1);
    expect(JSON.parse(await readFile(at('store/conformance/rules.json'), 'utf8'))).toMatchObject({
      answers: seen.map((text) => ({ seen: text })),
    });

    expect(await raftLab([...replayRun, '--course', own])).toMatchObject({ exitCode: 1 });
    const messagesIn = (run: string) => readFile(at(run, 'nodes/messages.jsonl'), 'utf8');
    expect(await messagesIn('store/latest')).toBe(
      await messagesIn('grades/submissions/wrong/runs/restarts-kill-1'),
    );
  });

  test("the skeleton's tests and the search decide a grade, and its failures replay", async () => {
    const raftgo = join(import.meta.dirname, '../../teach/raftgo');
    const skeleton = await writeSolution(at('skeleton'), { year: 2018 });
    await cp(join(raftgo, 'go-test/testdata/one-process'), at('skeleton/src'), { recursive: true });
    await cp(join(raftgo, 'bridge/labgob'), at('skeleton/src/labgob'), { recursive: true });
    const testFile = (body: string) =>
      `package raft\nimport "testing"\nfunc TestMore3B(t *testing.T) { ${body} }\n`;
    await writeFile(join(skeleton, 'more_test.go'), testFile('t.Fatal("apply error")'));
    const patches = [{ file: 'raft.go', changes: [['rf.persister.Save(', 'func(...[]byte) {}(']] }] as const;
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
        { score: '', 'at stake': expect.stringContaining('deducts nothing') },
        { score: '', 'at stake': expect.stringMatching(/deducts \d/) },
      ],
    });
    for (const [id, kind] of Object.entries({ '007': 'conformance-skipped', unusual: 'course-tests-pass' }))
      expect(
        JSON.parse(await readFile(at('reviewed/submissions', id, 'results.json'), 'utf8')),
      ).toMatchObject({
        extra_data: { review: { state: 'needed', doubts: [{ kind }] } },
      });

    await writeFile(
      at('overrides.yaml'),
      `submissions:
  007: { digest: ${first.rows[0]?.digest}, items: { 3b/installs: { points: 1, comment: Keeps entries. } } }
  unusual: { digest: ${first.rows[1]?.digest}, review: Do not change labrpc. }`,
    );
    const settled = { exitCode: 0, rows: [{ score: '1', 'lab score': '' }, { score: '0' }] };
    expect(await review('--overrides', 'overrides.yaml')).toMatchObject(settled);
    expect(await review('--regrade')).toMatchObject(settled);
  });

  test('readable code with the same bug loses the points that were provisional', async () => {
    await writeSnapshotBug(at('plain/readable'));
    expect((await grade('plain', 'final', '--rubric', 'snapshots.yaml')).scores).toEqual({ readable: 0 });
  });

  test('--clock real simulates nothing, and deducts the same points', async () => {
    const { clock, scores, outcomes } = await grade('alone', 'real', '--clock', 'real');
    expect({ clock, scores }).toEqual({ clock: 'real', scores: { wrong: 4 } });
    expect([...outcomes.values()].map(({ simulatedWith }) => simulatedWith)).toEqual([undefined, undefined]);
  });

  test('a key-value service is graded only by the rubric of its API, and its failure repeats', async () => {
    await writeService(at('service'), 'kvraft', 'forgets-retries');
    const grade = (part: string) =>
      raftLab(['grade', 'service', '--single', '--part', part, '--out', `kv-${part}`]);
    expect(await grade('4c')).toMatchObject({ exitCode: 3 });
    expect(await grade('4b')).toMatchObject({ exitCode: 0 });
    const { score, output } = JSON.parse(
      await readFile(at('kv-4b/submissions/service/results.json'), 'utf8'),
    ) as { score: number; output: string };
    expect(score).toBe(32);
    expect(output).toContain(describeLayer({ layer: 'service' }));
    const [, headline, command = ''] = /seen: (.*)\n +replay: raft-lab (.*)/.exec(output) ?? [];
    const file = 'kv-4b/submissions/service/scenarios/kv-snapshots-retry-after-restart/failed.scenario';
    for (const args of [command.split(' '), ['replay', file]]) {
      const { exitCode, stdout } = await raftLab([...args, '--json']);
      expect([exitCode, JSON.parse(stdout)]).toMatchObject([1, { failure: { headline } }]);
    }
  });
});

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
  const course = join(import.meta.dirname, '../../teach/raftgo');
  await cp(join(course, 'go-test/testdata/one-process'), join(raft, '..'), { recursive: true });
  await cp(join(course, 'bridge/labgob'), join(raft, '../labgob'), { recursive: true });
  await appendFile(join(raft, 'raft.go'), '\nvar _ = labrpc.ClientEnd{}.Receiver\n');
}
