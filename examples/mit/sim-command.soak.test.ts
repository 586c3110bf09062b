/**
 * Tests `raft-lab sim --course` on the sample solution, with and without a rare bug.
 * @background
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { directory, interruptAt, latest, raftLab } from '../../lab/cli/testdata/command-line.ts';
import { searchPlan } from '../../lab/formats/plan/generate/plan-shape.ts';
import type { Results } from '../../lab/results/report/results.ts';
import { coursePlanLimits } from '../../lab/teach/sim/simulator/go-simulator.ts';
import { describeWithGo, search, seedsMax } from '../__tests__/testing/rare-bugs.ts';
import { leadsToLine } from './bugs.ts';
import { writeSolution } from './write-solution.ts';

const results = async () => JSON.parse(await latest(directory, 'results.json')) as Results;

const race = 'goroutine-uses-current-term';

describeWithGo('a rare bug', () => {
  test(`${race} leads to its stall, and its stored run can be checked and replayed with prints`, async () => {
    const { course, seed = 0 } = await search(directory, race);
    // A given plan keeps its faults, so only the stalls are shrunk.
    const plan = join(directory, 'race.json');
    writeFileSync(plan, JSON.stringify(searchPlan(coursePlanLimits, seed)));
    const args = ['sim', '--course', course, '--plan', plan];
    const { exitCode, stdout, stderr } = await raftLab(args);
    expect({ exitCode, isOneScreen: stdout.split('\n').length <= 41 }).toEqual({
      exitCode: 1,
      isOneScreen: true,
    });
    const found = await results();
    expect(leadsToLine(found.source, race)).toBe(true);
    expect(found.source?.steps.map(({ kind }) => kind)).toContain('stall');

    expect(await raftLab(['check', 'store/latest'])).toMatchObject({ exitCode: 1 });
    expect(await results()).toMatchObject({ source: found.source, cause: found.cause, replay: found.replay });

    const file = join(course, 'replication.go');
    const printing = '\tprintln("marker", rf.currentTerm)\n\tterm = rf.currentTerm\n';
    writeFileSync(file, readFileSync(file, 'utf8').replace('\tterm = rf.currentTerm\n', printing));
    const again = await raftLab(['replay', 'store/latest', '--no-shrink']);
    const [digest] = /digest\s\w+/.exec(stderr) ?? [];
    expect(again).toMatchObject({ exitCode: 1, stderr: expect.stringContaining(String(digest)) });
    expect((await results()).source?.steps.flatMap(({ printed }) => printed).join()).toContain('marker');
  });
});

describeWithGo('the correct solution', () => {
  test('passes, and the blocks of Kill are unreached', async () => {
    const course = await writeSolution(join(directory, 'correct'));
    expect(
      await raftLab(['sim', '--course', course, '--seeds', '2', '--time', '5', '--workers', '1']),
    ).toMatchObject({ exitCode: 0 });
    const lines = readFileSync(join(course, 'raft.go'), 'utf8').split('\n');
    const { runs, unreached = [] } = (await results()).search ?? {};
    const code = unreached.flatMap(({ file, from, to }) =>
      file === 'raft.go' ? lines.slice(from - 1, to) : [],
    );
    expect(runs).toBe(2);
    expect(code.join()).toContain('StoreInt32');
    expect(code.join()).not.toContain('rf.startElection');
  });

  test('starts an election if it sleeps until its deadline, and then tests whether that has passed', async () => {
    const course = await writeSolution(join(directory, 'sleeps'));
    const file = join(course, 'raft.go');
    const sleep =
      'rf.mu.Lock(); rf.resetElectionTimer(); at := rf.electionAt; rf.mu.Unlock(); time.Sleep(time.Until(at))';
    const [polling, text] = ['time.Sleep(10 * time.Millisecond)', readFileSync(file, 'utf8')];
    expect(text.split(polling)).toHaveLength(2);
    writeFileSync(file, text.replace(polling, sleep));
    const args = ['sim', '--course', course, '--rules', '--only', 'candidate-votes-for-itself-only'];
    expect(await raftLab(args)).toMatchObject({ exitCode: 0 });
  });

  test('is inconclusive if the search is interrupted', async () => {
    const course = await writeSolution(join(directory, 'correct'));
    const args = ['sim', '--course', course, '--for', '10m', '--workers', '1'];
    expect(await raftLab(args, directory, interruptAt('Searching'))).toMatchObject({
      exitCode: 3,
      stdout: '',
    });
  });

  test('without persistence fails at a restart, and passes with the suggested faults', async () => {
    const course = await writeSolution(join(directory, 'volatile'));
    const file = join(course, 'raft.go');
    writeFileSync(file, readFileSync(file, 'utf8').replace('rf.persister.Save(', '// rf.persister.Save('));
    const args = ['sim', '--course', course, '--time', '8', '--workers', '1', '--no-shrink'];
    expect(await raftLab([...args, '--seeds', String(seedsMax)])).toMatchObject({ exitCode: 1 });
    const [, faults = ''] = /--nemesis\s([\w,]+)/.exec((await results()).notes.join()) ?? [];
    expect(await raftLab([...args, '--seed', '1', '--nemesis', faults])).toMatchObject({ exitCode: 0 });
  });
});
