/**
 * Tests the stage `search` on the sample solution, with and without a rare bug.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { directory, interruptAt, latest, raftLab } from '../../lab/cli/testdata/command-line.ts';
import type { Results } from '../../lab/results/report/results.ts';
import { describeWithGo, search } from '../__tests__/testing/rare-bugs.ts';
import { leadsToLine } from './bugs.ts';
import { writeSolution } from './write-solution.ts';

const results = async () => JSON.parse(await latest(directory, 'results.json')) as Results;
const verifySearch = (course: string, ...more: string[]) =>
  raftLab(['verify', '--course', course, '--stage', 'search', ...more]);

const race = 'goroutine-uses-current-term';

describeWithGo('a rare bug', () => {
  test(`${race} leads to its stall, and its stored run can be checked and replayed with prints`, async () => {
    const { course, seed = 0 } = await search(directory, race);
    const { exitCode, stdout } = await verifySearch(course, '--seed', String(seed));
    expect({ exitCode, isOneScreen: stdout.split('\n').length <= 41 }).toEqual({
      exitCode: 1,
      isOneScreen: true,
    });
    const found = await results();
    expect(leadsToLine(found.source, race)).toBe(true);
    expect(found.source?.steps.map(({ kind }) => kind)).toContain('stall');

    expect(await raftLab(['check', 'store/latest'])).toMatchObject({ exitCode: 1 });
    expect(await results()).toMatchObject({ source: found.source, cause: found.cause, replay: found.replay });

    const replay = () => raftLab(['replay', 'store/latest', '--no-shrink']);
    const [digest] = /digest\s\w+/.exec((await replay()).stderr) ?? [];
    const file = join(course, 'replication.go');
    const printing = '\tprintln("marker", rf.currentTerm)\n\tterm = rf.currentTerm\n';
    writeFileSync(file, readFileSync(file, 'utf8').replace('\tterm = rf.currentTerm\n', printing));
    expect(await replay()).toMatchObject({ exitCode: 1, stderr: expect.stringContaining(String(digest)) });
    expect((await results()).source?.steps.flatMap(({ printed }) => printed).join()).toContain('marker');
  });
});

describeWithGo('the correct solution', () => {
  test('passes, and the report counts the blocks that no seed reached', async () => {
    const course = await writeSolution(join(directory, 'correct'));
    expect(await verifySearch(course, '--for', '1')).toMatchObject({ exitCode: 0 });
    expect(readFileSync(join(directory, 'store/verify.html'), 'utf8')).toMatch(
      /no seed reached \d+ of the \d+ blocks/,
    );
  });

  test('starts an election if it sleeps until its deadline, and then tests whether that has passed', async () => {
    const course = await writeSolution(join(directory, 'sleeps'));
    const file = join(course, 'raft.go');
    const sleep =
      'rf.mu.Lock(); rf.resetElectionTimer(); at := rf.electionAt; rf.mu.Unlock(); time.Sleep(time.Until(at))';
    const [polling, text] = ['time.Sleep(10 * time.Millisecond)', readFileSync(file, 'utf8')];
    expect(text.split(polling)).toHaveLength(2);
    writeFileSync(file, text.replace(polling, sleep));
    const args = ['verify', '--course', course, '--only', 'candidate-votes-for-itself-only'];
    expect(await raftLab(args)).toMatchObject({ exitCode: 0 });
  });

  test('is inconclusive if the search is interrupted', async () => {
    const course = await writeSolution(join(directory, 'correct'));
    const args = ['verify', '--course', course, '--stage', 'search', '--for', '10m'];
    expect(await raftLab(args, directory, interruptAt('Verifying'))).toMatchObject({
      exitCode: 3,
    });
  });

  test('without persistence fails at a restart', async () => {
    const course = await writeSolution(join(directory, 'volatile'));
    const file = join(course, 'raft.go');
    writeFileSync(file, readFileSync(file, 'utf8').replace('rf.persister.Save(', '// rf.persister.Save('));
    expect(await verifySearch(course, '--no-shrink', '--for', '5m')).toMatchObject({ exitCode: 1 });
  });
});
