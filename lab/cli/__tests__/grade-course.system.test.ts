/** Grades a variation of the sample solution for MIT's course. */
import { readFile } from 'node:fs/promises';
import { expect, test } from '@jest/globals';
import { writeSolution } from '../../../examples/mit/write-solution.ts';
import { readGradedFolder } from '../../teach/grade/merge/gather.ts';
import { describeWith } from '../../support/testing/test-with.ts';
import { raftLab } from '../testdata/command-line.ts';
import { at } from '../testdata/grade-course-tests.ts';

describeWith('go')('with Go', () => {
  test('a counterexample leads the grade and verify, and its command and its file repeat it', async () => {
    await writeSolution(at('forgets'), { bug: 'vote-not-saved' });
    expect(await raftLab(['grade', 'forgets', '--single', '--part', '3c', '--out', 'by-harm'])).toMatchObject(
      { exitCode: 0 },
    );
    const { jobs } = await readGradedFolder(at('by-harm'), () => undefined);
    expect(jobs.map(({ job }) => job)).toEqual(['prepare', 'counterexamples', 'rules', 'aimed']);
    const { score, output } = JSON.parse(
      await readFile(at('by-harm/submissions/forgets/results.json'), 'utf8'),
    ) as { score: number; output: string };
    expect(score).toBe(16);
    expect(output).toMatch(/counterexample: [^]*restarts[^]*also check: [^]*election\.go:\d+/);
    const [, headline, command = ''] = /seen: (.*)\n +replay: raft-lab (.*)/.exec(output) ?? [];

    const file = 'by-harm/submissions/forgets/scenarios/persistence-granted-vote/failed.scenario';
    for (const args of [command.split(' '), ['verify', 'forgets', '--part', '3c'], ['replay', file]]) {
      const { exitCode, stdout } = await raftLab([...args, '--json']);
      expect([exitCode, JSON.parse(stdout)]).toMatchObject([1, { failure: { headline } }]);
    }
    expect(await raftLab(['replay', file, '--course', 'class/right'])).toMatchObject({ exitCode: 0 });
  });
});
