import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { beforeAll, expect } from '@jest/globals';
import { parse } from 'csv-parse/sync';
import { bugs } from '../../../examples/mit/bugs.ts';
import { writeSolution } from '../../../examples/mit/write-solution.ts';
import { readGradedFolder } from '../../teach/grade/merge/gather.ts';
import { writeClass } from '../../teach/grade/testdata/write-class.ts';
import { directory, raftLab, withDefaults } from './command-line.ts';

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

export const at = (...path: string[]) => join(directory, ...path);
beforeAll(async () => {
  process.env.XDG_STATE_HOME = directory;
  await writeClass(directory, {}, rubric, plan);
  await writeFile(at('snapshots.yaml'), snapshotRubric);
  await writeSolution(at('class/right'));
  await writeWrongSolution(at('class/wrong'));
  await writeWrongSolution(at('alone/wrong'));
  // This submission is graded in real time.
  const native = await writeSolution(at('class/native'));
  await writeFile(join(native, 'thread.go'), 'package raft\n\nimport "syscall"\n\nvar _ = syscall.Gettid\n');
});

export async function grade(submissions: string, out: string, ...more: string[]) {
  const flags = withDefaults({ '--rubric': 'rubric.yaml', '--out': out, '-j': '1' }, more);
  const output = await raftLab(['grade', submissions, ...flags]);
  expect(output).toMatchObject({ exitCode: 0 });
  const rows = parse<Record<string, string>>(await readFile(at(out, 'grades.csv')), { columns: true });
  const { gradedClass, jobs } = await readGradedFolder(at(out), () => undefined);
  const runs = jobs.filter(({ job }) => job === 'rules' || job.includes('/'));
  const outcomes = new Map(runs.map((line) => [`${line.submission} ${line.job}`, line.outcome]));
  const scores = Object.fromEntries(rows.map(({ submission = '', score }) => [submission, Number(score)]));
  return { ...output, clock: gradedClass.clock, scores, outcomes };
}

/** Writes a solution that forgets its vote, and panics when it restarts from a snapshot. */
export async function writeWrongSolution(folder: string): Promise<string> {
  const raft = await writeSolution(folder, { bug: 'applies-from-zero' });
  const { file, changes } = bugs['vote-not-saved'];
  const [[from, to]] = changes;
  await writeFile(join(raft, file), (await readFile(join(raft, file), 'utf8')).replace(from, to));
  return raft;
}
