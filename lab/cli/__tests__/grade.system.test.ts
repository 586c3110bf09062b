/**
 * Tests `raft-lab grade` as an instructor uses it, with working and broken submissions. The grader is killed
 * halfway, and then resumed.
 * @exclusive
 */
import { spawn, spawnSync, type ChildProcess } from 'node:child_process';
import { mkdir, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { parse } from 'csv-parse/sync';
import { writeClass } from '../../teach/grade/testdata/write-class.ts';
import { eventually } from '../../support/testing/eventually.ts';
import { hasInEnvironment, livingProcesses } from '../../os/proc.ts';

const main = join(import.meta.dirname, '../main.ts');
const doctorNodes = join(import.meta.dirname, '../../conformance/api/testdata');
const node = process.execPath;

const classOf: Readonly<Record<string, unknown>> = {
  dead: { name: 'Dead', command: [node, join(doctorNodes, 'ends-at-once.mjs')] },
  good: { name: 'Good', reference: true },
  lost: { name: 'Lost', command: './nothing-here' },
  unbuilt: {
    name: 'Unbuilt',
    command: './node',
    build: 'echo node.c:1: no such header for $USER >&2; exit 2',
  },
  unlike: { name: 'Unlike', mutant: 'gremlin' },
};
const rubric = `version: 1
title: Small class
parts:
  - name: contract
    says: Responds.
    items:
      - { name: all, points: 3, says: Responds., contract: rest }
  - name: quiet
    says: Serves.
    items:
      - { name: one, points: 2, says: Serves., plan: quiet.yaml, seeds: [1] }
      - { name: two, points: 2, says: Serves., plan: quiet.yaml, seeds: [2] }
`;

let directory: string;
beforeAll(async () => {
  directory = await mkdtemp(join(tmpdir(), 'raft-lab-grade-test-'));
  await writeClass(directory, classOf, rubric);
  await mkdir(join(directory, 'class', 'nameless'));
});
afterAll(() => rm(directory, { recursive: true, force: true }));

interface GradeOutput {
  readonly exitCode: number | null;
  readonly stdout: string;
  readonly stderr: string;
}

function grade(
  args: readonly string[],
  during: (child: ChildProcess, stderr: string) => void = () => undefined,
): Promise<GradeOutput> {
  return new Promise((resolve) => {
    const child = spawn(node, ['--conditions=raft-lab:source', main, 'grade', ...args], {
      cwd: directory,
      env: { ...process.env, [mark]: directory, XDG_STATE_HOME: directory },
    });
    let stdout = '';
    let stderr = '';
    child.stdout.on('data', (chunk) => (stdout += String(chunk)));
    child.stderr.on('data', (chunk) => {
      stderr += String(chunk);
      during(child, stderr);
    });
    child.on('close', (exitCode) => resolve({ exitCode, stdout, stderr }));
  });
}

const whole = ['class', '--rubric', 'rubric.yaml', '--out', 'out', '-j', '2'];
const journal = async () =>
  (await readFile(join(directory, 'out/journal.jsonl'), 'utf8'))
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line) as { submission?: string; job?: string; outcome?: { verdict: string } });
const page = (id: string) => readFile(join(directory, 'out/submissions', id, 'index.html'), 'utf8');

/**
 * An environment variable by which this test finds all of the lab's processes, including nodes and watchdogs.
 */
const mark = 'GRADE_TEST_MARK';
const running = () => livingProcesses().filter(({ pid }) => hasInEnvironment(pid, `${mark}=${directory}`));

describe('grading a class', () => {
  test('stops cleanly on SIGTERM, and reports the interruption', async () => {
    const { exitCode, stderr } = await grade(whole, (child, printed) => {
      if (printed.includes('Calibrating') && !printed.includes('SIGTERM')) child.kill('SIGTERM');
    });
    expect(exitCode).toBe(4);
    expect(stderr).toMatch(/^Interrupted\b/m);
    await eventually(() => expect(running()).toEqual([]));
  });

  test('resumes after SIGKILL, and grades no job twice', async () => {
    let mostRunning = 0;
    const killed = await grade(whole, (child, stderr) => {
      if (!stderr.includes('good  contract')) return;
      mostRunning = Math.max(mostRunning, running().length);
      child.kill('SIGKILL');
    });
    expect(mostRunning).toBeGreaterThan(1);
    expect(killed.exitCode).toBeNull();
    const before = await journal();
    expect(before.map(({ submission, job }) => `${submission} ${job}`)).toContain('good contract');
    await eventually(() => expect(running()).toEqual([]));

    const again = await grade(whole);
    expect(again.stderr).not.toContain('good  contract');
    expect(again.exitCode).toBe(0);
    const done = (await journal()).flatMap(({ submission, job, outcome }) =>
      outcome === undefined || outcome.verdict === 'undecided' ? [] : [`${submission} ${job}`],
    );
    expect(new Set(done).size).toBe(done.length);
    expect(done).toContain('good quiet/two/2');

    const rows = parse<Record<string, string>>(await readFile(join(directory, 'out/grades.csv'), 'utf8'), {
      columns: true,
    });
    expect(
      rows.map(({ submission, score, maximum, finished }) => [submission, score, maximum, finished]),
    ).toEqual([
      ['dead', '0', '7', 'yes'],
      ['good', '7', '7', 'yes'],
      ['lost', '0', '7', 'yes'],
      ['nameless', '0', '7', 'yes'],
      ['unbuilt', '0', '7', 'yes'],
      ['unlike', '0', '7', 'yes'],
    ]);
    expect(again.stdout).toMatch(/good +7\D+7\b/);
  });

  test('explains each failure on the page of the submission', async () => {
    expect(await page('unbuilt')).toContain('node.c:1: no such header');
    expect(await page('lost')).toMatch(/start[\s\S]*nothing-here/);
    expect(await page('dead')).toContain('starts');
    expect(await page('nameless')).toContain('raft-lab.json');
    expect(await page('unlike')).toMatch(/gremlin.*bench\/results\/mutants\.md/);
  });

  test.each([
    // Only the sandbox has this user.
    ['unbuilt', /no such header for student/],
    ['dead', /starts/],
    ['unlike', /gremlin/],
  ])('gives %s a command that shows the failure again', async (id, failure) => {
    const feedback = await readFile(join(directory, 'out/submissions', id, 'autolab.txt'), 'utf8');
    const command = /(?:replay|try again): (.*)/.exec(feedback)?.[1];
    const script = `raft-lab() { "$NODE" --conditions=raft-lab:source "$MAIN" "$@" 2>&1; }; ${command}`;
    const env = { ...process.env, NODE: node, MAIN: main, TMPDIR: directory };
    expect(spawnSync('bash', ['-c', script], { cwd: directory, env, encoding: 'utf8' }).stdout).toMatch(
      failure,
    );
  });

  test('runs nothing if the class is already graded', async () => {
    const lines = (await journal()).length;
    const again = await grade(whole);
    expect(again.exitCode).toBe(0);
    expect(await journal()).toHaveLength(lines);
  });
});

test('an error in the rubric is reported with its line and field', async () => {
  await writeFile(join(directory, 'wrong.yaml'), rubric.replace('points: 3', 'pionts: 3'));
  const { exitCode, stderr } = await grade(['class', '--rubric', 'wrong.yaml', '--out', 'none']);
  expect(exitCode).toBe(64);
  expect(stderr).toContain('wrong.yaml:7: parts[0].items[0].pionts:');
});
