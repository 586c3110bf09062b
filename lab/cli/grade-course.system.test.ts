/** Grades variations of the sample solution for MIT's course, in virtual and in real time. */
import { readFile } from 'node:fs/promises';
import { describe, expect, test } from '@jest/globals';
import { writeSolution } from '../../examples/mit/write-solution.ts';
import { readGradedFolder } from '../grade/merge/gather.ts';
import { raftLab } from './testdata/command-line.ts';
import { hasGo, at, grade, writeWrongSolution } from './testdata/grade-course-tests.ts';

(hasGo ? describe : describe.skip)('with Go', () => {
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

  test('a counterexample leads the grade and verify, and its command and its file repeat it', async () => {
    await writeSolution(at('forgets'), { bug: 'vote-not-saved' });
    expect(await raftLab(['grade', 'forgets', '--single', '--part', '3c', '--out', 'by-harm'])).toMatchObject(
      { exitCode: 0 },
    );
    const { jobs } = await readGradedFolder(at('by-harm'), () => undefined);
    expect(jobs.map(({ job }) => job)).toEqual(['prepare', 'counterexamples', 'rules']);
    const { score, output } = JSON.parse(
      await readFile(at('by-harm/submissions/forgets/results.json'), 'utf8'),
    ) as { score: number; output: string };
    expect(score).toBe(16);
    expect(output).toMatch(/counterexample: [^]*restarts[^]*also check: [^]*election\.go:\d+/);
    const [, headline, command = ''] = /seen: (.*)\n +replay: raft-lab (.*)/.exec(output) ?? [];

    const file = 'store/scenarios/persistence-granted-vote/failed.scenario';
    for (const args of [command.split(' '), ['verify', 'forgets', '--part', '3c'], ['replay', file]]) {
      const { exitCode, stdout } = await raftLab([...args, '--json']);
      expect([exitCode, JSON.parse(stdout)]).toMatchObject([1, { failure: { headline } }]);
    }
    expect(await raftLab(['replay', file, '--course', 'class/right'])).toMatchObject({ exitCode: 0 });
  });
});
