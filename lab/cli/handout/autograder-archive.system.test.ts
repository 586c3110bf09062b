/** Tests the archive of `new gradescope`, `run_autograder` on uploads that start no node, and `autograder.py`. */
import { execFileSync, spawnSync } from 'node:child_process';
import {
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, dirname, join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { unzipSync, zipSync } from 'fflate';
import { writeSolution } from '../../../examples/mit/write-solution.ts';
import { defaultRubric, readRubric } from '../../teach/grade/rubric/read-rubric.ts';
import { isRoot } from '../../os/sandbox-user.ts';
import { readSkeleton } from '../../teach/raftgo/go-test/skeleton.ts';
import { writeSolutionWithTester } from '../../teach/raftgo/go-test/testdata/with-tester.ts';
import { labRoot } from '../../support/lab-root.ts';
import { digestOfSources, labDigest } from '../../support/lab-version.ts';
import { writePythonSolution } from '../../teach/tutorial/testing/solution.ts';
import { packAutograder, type AutograderOptions } from './autograder.ts';

const directory = mkdtempSync(join(tmpdir(), 'raft-lab-gradescope-'));
afterAll(() => rmSync(directory, { recursive: true, force: true }));

const at = (...path: string[]): string => join(directory, ...path);
const read = (path: string): string => readFileSync(at(path), 'utf8');

function write(folder: string, files: Readonly<Record<string, string>>): void {
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(at(folder, path)), { recursive: true });
    writeFileSync(at(folder, path), text);
  }
}

async function unpack(folder: string, options: AutograderOptions): Promise<void> {
  writeFileSync(at('autograder.zip'), await packAutograder(options));
  execFileSync('unzip', ['-q', at('autograder.zip'), '-d', at(folder)]);
}

beforeAll(async () => {
  const rubric = readFileSync(defaultRubric, 'utf8').replaceAll(
    /\bplan: /g,
    `plan: ${dirname(defaultRubric)}/`,
  );
  write('.', { 'mine.yaml': rubric });
  await unpack('source', { rubric: at('mine.yaml'), part: 'election,reads', languages: 'python' });
});

test('has executable scripts, and the code of this lab without the solutions', () => {
  for (const script of ['setup.sh', 'run_autograder']) {
    expect(statSync(at('source', script)).mode & 0o100).toBe(0o100);
    execFileSync('bash', ['-n', at('source', script)]);
  }
  expect(read('source/setup.sh')).toContain('languages=(python)');
  expect(digestOfSources(at('source/raft-lab'))).toBe(labDigest());
  expect(readdirSync(at('source/raft-lab/examples'))).toEqual(['starters']);
});

test('has the rubric, with its plans from other folders', async () => {
  expect(read('source/run_autograder')).toContain("--rubric rubric.yaml --part 'election,reads'\n");
  expect(read('source/rubric.yaml')).not.toContain(labRoot);
  expect(await readRubric(at('source/rubric.yaml'))).toEqual(await readRubric(defaultRubric));
});

test("has the skeleton's tests and their packages, but no solution and no other file", async () => {
  const files = {
    'go.mod': 'module 6.5840\n',
    'labrpc/labrpc.go': 'package labrpc\n',
    'raft/test_test.go': 'package raft\nfunc TestElection3A(t *testing.T) {}\n',
  };
  write('handout', {
    ...files,
    'raft/raft.go': 'package raft\nimport "6.5840/labrpc"\n// private\n',
    'raft/election.go': 'package raft\n// private\n',
    'kvraft/server.go': 'package kvraft\n// private\n',
    'submissions/ada/raft.go': 'package raft\n// private\n',
    'grades.csv': 'private\n',
  });
  await unpack('course', { skeleton: at('handout/raft'), part: '3a' });
  for (const [path, text] of Object.entries(files)) expect(read(`course/skeleton/src/${path}`)).toBe(text);
  expect(spawnSync('grep', ['-rl', 'private', at('course/skeleton')], { encoding: 'utf8' })).toMatchObject({
    stdout: '',
    status: 1,
  });
  expect(read('course/run_autograder')).toContain('--skeleton skeleton/src/raft --part 3a\n');
  expect(read('course/setup.sh')).toContain('languages=(go)');
});

test.each([
  ['2018', writeSolutionWithTester],
  [
    '2026',
    async (top: string) => {
      const raft = await writeSolution(top);
      cpSync(join(labRoot, 'lab/teach/raftgo/go-test/testdata/processes'), dirname(raft), {
        recursive: true,
      });
      return raft;
    },
  ],
])('grades with the same skeleton as the folder of %s that it was packed from', async (year, writeCourse) => {
  const raft = await writeCourse(at(`skeleton-${year}`));
  await unpack(year, { skeleton: raft });
  const packed = await readSkeleton(at(year, 'skeleton/src', basename(raft)));
  expect({ ...packed, digest: '' }).toEqual({ ...(await readSkeleton(raft)), digest: '' });
});

test.each(['step', 'waive', 'part', 'rubric', 'skeleton', 'languages'])(
  'rejects an invalid --%s',
  async (name) => {
    await expect(packAutograder({ [name]: 'nonesuch' })).rejects.toMatchObject({
      code: 'usage',
      message: expect.stringContaining('nonesuch'),
    });
  },
);

if (!isRoot()) process.stderr.write('SKIPPED: run_autograder needs root.\n');

(isRoot() ? describe : describe.skip)('run_autograder', () => {
  beforeAll(() => {
    symlinkSync(join(labRoot, 'node_modules'), at('source/raft-lab/node_modules'));
    cpSync(at('source/run_autograder'), at('run_autograder'));
  });

  function grade(files: Readonly<Record<string, string>>): { status: number | null; score: unknown } {
    for (const folder of ['submission', 'results']) rmSync(at(folder), { recursive: true, force: true });
    mkdirSync(at('submission'));
    write('submission', files);
    const { status } = spawnSync(at('run_autograder'));
    const { score, output } = JSON.parse(read('results/results.json')) as Record<string, unknown>;
    expect(output).toEqual(expect.any(String));
    expect(statSync(at('results')).mode & 0o077).toBe(0);
    return { status, score };
  }

  test.each([
    ['no files', {}],
    ['only hidden files', { '.gitignore': '' }],
    ['no node', { 'results.json': '{"score": 100}' }],
    ['the reference node', { 'a/raft-lab.json': '{"name": "a", "reference": true}' }],
  ])('gives no points for %s', (_, files) => expect(grade(files)).toEqual({ status: 0, score: 0 }));

  test('writes a result without a score if grading fails', () => {
    rmSync(at('source/plans'), { recursive: true });
    expect(grade({ 'notes.txt': '' })).toEqual({ status: 1, score: undefined });
  });
});

(isRoot() ? describe : describe.skip)("Classroom 50's autograder.py", () => {
  const names = 'CLASSROOM ASSIGNMENT ASSIGNMENT_TYPE OWNER SUBMISSION_TAG COMMIT_URL RELEASE_URL REVIEW_URL';
  const env = {
    ...process.env,
    RUNNER_TEMP: directory,
    ...Object.fromEntries(names.split(' ').map((name) => [name, name])),
  };

  beforeAll(async () => {
    const files = unzipSync(await packAutograder({ step: '1.2' }));
    // `make bench NAME=autograder` runs the real set-up, which needs a network.
    files['setup.sh'] = Buffer.from(`ln -s '${labRoot}/node_modules' "$1/raft-lab"`);
    write('bundle', { 'autograder.py': read('source/autograder.py') });
    writeFileSync(at('bundle/lab.zip'), zipSync(files, { level: 0 }));
  });

  function grade(checkout: string, files: Readonly<Record<string, string>>): unknown {
    write(checkout, { ...files, 'result.json': '{"score": 100}' });
    const { status, stderr } = spawnSync('python3', [at('bundle/autograder.py')], {
      cwd: at(checkout),
      env,
      encoding: 'utf8',
    });
    expect(existsSync(at(checkout, 'result.json'))).toBe(status === 0);
    return status === 0 ? JSON.parse(read(`${checkout}/result.json`)) : stderr;
  }

  test('grades a raft.py without its project', async () => {
    await writePythonSolution(at('solution'), '1.2');
    const points = { score: 5, 'max-score': 5 };
    expect(grade('solved', { 'raft.py': read('solution/raft.py') })).toMatchObject({
      schema: 'classroom50/result/v1',
      owner: 'OWNER',
      ...points,
      tests: [{ passed: true, ...points }],
    });
  });

  test('publishes the feedback of a grade that awaits a review, and withholds its points', () => {
    expect(grade('two', { 'a/raft-lab.json': '{', 'b/raft-lab.json': '[' })).toMatchObject({
      tests: [{ 'test-name': expect.stringContaining('not graded'), passed: false, 'max-score': 0 }],
    });
    expect(read('two/release-body.md')).toContain('b/raft-lab.json');
  });
});
