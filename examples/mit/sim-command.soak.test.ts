/**
 * Tests `raft-lab sim --course` on the sample solution, with and without a rare bug.
 * @background
 */
import { spawn } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { afterAll, expect, test } from '@jest/globals';
import { searchPlan } from '../../lab/formats/plan/generate/plan-shape.ts';
import type { Results } from '../../lab/results/report/results.ts';
import { coursePlanLimits } from '../../lab/teach/sim/simulator/go-simulator.ts';
import { describeWithGo, search, seedsMax } from '../__tests__/testing/rare-bugs.ts';
import { leadsToLine } from './bugs.ts';
import { writeSolution } from './write-solution.ts';

const root = resolve(import.meta.dirname, '../..');
const directory = mkdtempSync(join(tmpdir(), 'raft-lab-sim-course-'));
afterAll(() => rmSync(directory, { recursive: true, force: true }));

/** @param interruptAt sends SIGINT once standard error matches it */
function raftLab(args: readonly string[], interruptAt?: RegExp) {
  return new Promise<{ code: number | null; stdout: string; stderr: string }>((done) => {
    const lab = spawn(join(root, 'raft-lab'), args, { cwd: directory });
    const output = { stdout: '', stderr: '' };
    for (const stream of ['stdout', 'stderr'] as const)
      lab[stream].on('data', (text) => {
        output[stream] += String(text);
        if (!lab.killed && interruptAt?.test(output.stderr) === true) lab.kill('SIGINT');
      });
    lab.on('close', (code) => done({ code, ...output }));
  });
}

const latest = () =>
  JSON.parse(readFileSync(join(directory, 'store/latest/results.json'), 'utf8')) as Results;

const race = 'goroutine-uses-current-term';

describeWithGo('a rare bug', () => {
  test(`${race} leads to its stall, and its stored run can be checked and replayed with prints`, async () => {
    const { course, seed = 0 } = await search(directory, race);
    // A given plan keeps its faults, so only the stalls are shrunk.
    const plan = join(directory, 'race.json');
    writeFileSync(plan, JSON.stringify(searchPlan(coursePlanLimits, seed)));
    const args = ['sim', '--course', course, '--plan', plan];
    const { code, stdout, stderr } = await raftLab(args);
    expect({ code, isOneScreen: stdout.split('\n').length <= 41 }).toEqual({ code: 1, isOneScreen: true });
    const found = latest();
    expect(leadsToLine(found.source, race)).toBe(true);
    expect(found.source?.steps.map(({ kind }) => kind)).toContain('stall');

    expect(await raftLab(['check', 'store/latest'])).toMatchObject({ code: 1 });
    expect(latest()).toMatchObject({ source: found.source, cause: found.cause, replay: found.replay });

    const file = join(course, 'replication.go');
    const printing = '\tprintln("marker", rf.currentTerm)\n\tterm = rf.currentTerm\n';
    writeFileSync(file, readFileSync(file, 'utf8').replace('\tterm = rf.currentTerm\n', printing));
    const again = await raftLab(['replay', 'store/latest', '--no-shrink']);
    const [digest] = /digest\s\w+/.exec(stderr) ?? [];
    expect(again).toMatchObject({ code: 1, stderr: expect.stringContaining(String(digest)) });
    expect(
      latest()
        .source?.steps.flatMap(({ printed }) => printed)
        .join(),
    ).toContain('marker');
  });
});

describeWithGo('the correct solution', () => {
  test('passes, and the blocks of Kill are unreached', async () => {
    const course = await writeSolution(join(directory, 'correct'));
    expect(
      await raftLab(['sim', '--course', course, '--seeds', '2', '--time', '5', '--workers', '1']),
    ).toMatchObject({ code: 0 });
    const lines = readFileSync(join(course, 'raft.go'), 'utf8').split('\n');
    const { runs, unreached = [] } = latest().search ?? {};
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
    expect(await raftLab(args)).toMatchObject({ code: 0 });
  });

  test('is inconclusive if the search is interrupted', async () => {
    const course = await writeSolution(join(directory, 'correct'));
    const args = ['sim', '--course', course, '--for', '10m', '--workers', '1'];
    expect(await raftLab(args, /Searching/)).toMatchObject({ code: 3, stdout: '' });
  });

  test('without persistence fails at a restart, and passes with the suggested faults', async () => {
    const course = await writeSolution(join(directory, 'volatile'));
    const file = join(course, 'raft.go');
    writeFileSync(file, readFileSync(file, 'utf8').replace('rf.persister.Save(', '// rf.persister.Save('));
    const args = ['sim', '--course', course, '--time', '8', '--workers', '1', '--no-shrink'];
    expect(await raftLab([...args, '--seeds', String(seedsMax)])).toMatchObject({ code: 1 });
    const [, faults = ''] = /--nemesis\s([\w,]+)/.exec(latest().notes.join()) ?? [];
    expect(await raftLab([...args, '--seed', '1', '--nemesis', faults])).toMatchObject({ code: 0 });
  });
});
