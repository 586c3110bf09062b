import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { eventually } from '../../../support/testing/eventually.ts';
import { smallRubric, submission } from '../testdata/small-class.ts';
import { gradeWithSlurm, type SlurmOptions } from './grade-with-slurm.ts';
import { describeWithSlurm } from './testdata/with-slurm.ts';

let out: string;
let printed: string[];
beforeEach(async () => {
  out = await mkdtemp(join(tmpdir(), 'raft-lab-100%-slurm-'));
  process.env.RAFT_LAB_JOURNAL_KEY = 'x'.repeat(32);
  printed = [];
});
afterEach(async () => {
  delete process.env.RAFT_LAB_JOURNAL_KEY;
  await rm(out, { recursive: true, force: true });
});

const submissions = ['ada', 'bob', 'eve'].map((id) => submission({}, id));
const grade = (command: string, options: Partial<SlurmOptions> = {}) =>
  gradeWithSlurm({
    gradedClass: { cluster: 'process', rubric: smallRubric, submissions },
    out,
    jobs: 2,
    command: (share) => `sh -c '${command}' ${share}`,
    options: [],
    signal: new AbortController().signal,
    logLine: (line) => printed.push(line),
    ...options,
  });

describeWithSlurm('Slurm jobs', () => {
  test('that fail are reported with the last line of their log, and their shares stay ungraded', async () => {
    const grades = await grade('echo disk-full $0; exit 1');
    expect(grades.map(({ id, finished }) => [id, finished])).toEqual([
      ['ada', false],
      ['bob', false],
      ['eve', false],
    ]);
    expect(printed.filter((line) => line.startsWith('Share'))).toEqual([
      expect.stringMatching(/^Share 1\/2 .*shares\/1\.log.*: disk-full 1\/2$/),
      expect.stringMatching(/^Share 2\/2 .*shares\/2\.log.*: disk-full 2\/2$/),
    ]);
  });

  test('that are pending are cancelled on interrupt, and the next call submits new ones', async () => {
    const interrupt = new AbortController();
    const graded = grade('exit 1', { signal: interrupt.signal, options: ['--hold'] });
    try {
      await eventually(() => expect(printed.join('\n')).toMatch(/\b0 \w+, 2 \w+ \(JobHeldUser\)/));
    } finally {
      interrupt.abort();
      expect(await graded).toHaveLength(3);
    }
    await grade('exit 1', { jobs: 1 });
    expect(printed).toContainEqual(expect.stringMatching(/^Submitted .*: 1\.$/));
  });

  test('that Slurm rejects cause an error with its reason', async () => {
    await expect(grade('exit 1', { options: ['--partition=none'] })).rejects.toThrow(
      /invalid partition.*--slurm-options/s,
    );
  });
});

test('without Slurm, the error names the missing command', async () => {
  const { PATH } = process.env;
  process.env.PATH = out;
  try {
    await expect(grade('exit 1')).rejects.toThrow(/squeue.*--slurm/);
  } finally {
    process.env.PATH = PATH;
  }
});
