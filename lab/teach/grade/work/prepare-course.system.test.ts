/**
 * Tests that a submission for MIT's course is built as it is, and that its folder is left unchanged.
 * @background
 */
import { spawnSync } from 'node:child_process';
import {
  chmod,
  cp,
  mkdir,
  mkdtemp,
  mkdtempDisposable,
  readFile,
  rm,
  stat,
  symlink,
  writeFile,
} from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect } from '@jest/globals';
import { ownTemporaryFolder } from '../../../os/work-folder.ts';
import { courseProgram } from '../../raftgo/write-bridge.ts';
import { LabError } from '../../../support/lab-error.ts';
import { readFolder } from '../../../support/read-folder.ts';
import { testWith } from '../../../support/testing/test-with.ts';
import { contentDigest } from '../submission/content-digest.ts';
import { submissionLimits } from '../../../hosts/project/submission-limits.ts';
import { inconclusiveOutcome } from './job-outcome.ts';
import { prepare } from './prepare.ts';
import type { Task } from './task.ts';
import { withVariables } from '../../../support/testing/with-variables.ts';

const testWithGo = testWith('go');
const solution = join(import.meta.dirname, '../../../../examples/mit');

let folder: string;
beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'raft-lab-prepare-course-'));
  await chmod(folder, 0o711);
  await mkdir(join(folder, 'ada/src'), { recursive: true });
  await cp(solution, join(folder, 'ada/src/raft1'), { recursive: true });
});
afterEach(() => rm(folder, { recursive: true, force: true }));

async function prepared(more: Pick<Task, 'simulation'> = {}) {
  const folders = { source: join(folder, 'ada'), copy: join(folder, 'work/ada'), outputs: folder };
  const submission = { id: 'ada', digest: '', manifest: { name: 'Ada', course: 'src/raft1' } };
  const task = {
    kind: 'prepare',
    log: 'build.log',
    submission,
    cluster: 'process',
    buildSeconds: 600,
  } as const;
  return prepare({ ...task, ...more }, folders, new AbortController().signal);
}

testWithGo('a solution is built in its copy, and link targets are not modified', async () => {
  const digest = async () =>
    contentDigest(
      folder,
      await readFolder(join(folder, 'ada'), submissionLimits).then((all) =>
        all.map((entry) => ({ ...entry, path: `ada/${entry.path}` })),
      ),
    );
  await mkdir(join(folder, 'labrpc'));
  await writeFile(join(folder, 'labrpc/server.go'), 'as it was');
  await symlink('../../labrpc', join(folder, 'ada/src/labrpc'));
  const before = await digest();
  expect(await prepared()).toMatchObject({ verdict: 'pass' });
  expect((await stat(join(folder, 'work/ada', courseProgram))).mode & 0o100).not.toBe(0);
  expect(await digest()).toBe(before);
  expect(await readFile(join(folder, 'labrpc/server.go'), 'utf8')).toBe('as it was');
});

testWithGo('a compile error is reported with the line number in the student’s file', async () => {
  const file = join(folder, 'ada/src/raft1/raft.go');
  const text = await readFile(file, 'utf8');
  await writeFile(file, `${text}\nfunc broken() int { return "no number" }\n`);
  const line = text.split('\n').length + 1;
  const outcome = await prepared();
  expect(outcome).toMatchObject({ verdict: 'fail', findings: [{ property: 'build' }] });
  expect(JSON.stringify(outcome)).toContain(`raft.go:${line}:`);
});

testWithGo('code that compiles only natively passes, and is graded in real time', async () => {
  const text = 'package raft\nimport "syscall"\nvar _ = syscall.Mlockall\n';
  await writeFile(join(folder, 'ada/src/raft1/util.go'), text);
  const outcome = await prepared({ simulation: { folder } });
  expect(outcome).toMatchObject({ verdict: 'pass', whyRealTime: expect.any(String) });
});

testWithGo('code that does not start in the simulator passes, and is graded in real time', async () => {
  const text =
    'package raft\nimport "os"\nfunc init() { if _, _, err := os.Pipe(); err != nil { panic(err) } }\n';
  await writeFile(join(folder, 'ada/src/raft1/util.go'), text);
  const outcome = await prepared({ simulation: { folder } });
  expect(outcome).toMatchObject({ verdict: 'pass', whyRealTime: expect.stringContaining('pipe') });
});

const installations: [string, NodeJS.ProcessEnv, Record<string, string>][] = [
  ['that is broken costs no points', { GOROOT: '/nonexistent' }, { verdict: 'undecided', cause: 'lab' }],
  ['without a build cache still builds', { GOCACHE: 'off' }, { verdict: 'pass' }],
];

testWithGo.each(installations)('a Go installation %s', async (_, variables, expected) => {
  await using temporary = await mkdtempDisposable(join(tmpdir(), 'raft-lab-tmp-'));
  await chmod(temporary.path, 0o755);
  const usualCache = String(spawnSync('go', ['env', 'GOCACHE']).stdout).trim();
  using _variables = withVariables({ TMPDIR: temporary.path, ...variables });
  // Filling the lab's temporary cache would take a minute, so it is a link to the usual one.
  await symlink(usualCache, join(await ownTemporaryFolder(`raft-lab-go-${process.getuid?.()}`), 'gocache'));
  // The worker turns a LabError into an inconclusive outcome, so the test does the same.
  const outcome = await prepared().catch((error: unknown) => {
    if (!(error instanceof LabError)) throw error;
    return inconclusiveOutcome('lab', error.message);
  });
  expect(outcome).toMatchObject(expected);
});

testWithGo("code that keeps further data in its Persister is the lab's limit", async () => {
  const text = `package tester
type Persister struct { saves [][]byte }
func (p *Persister) Save(state, snapshot []byte) { p.saves = append(p.saves, state, snapshot) }
`;
  await mkdir(join(folder, 'ada/src/tester1'));
  await writeFile(join(folder, 'ada/src/tester1/persister.go'), text);
  expect(await prepared()).toMatchObject({
    verdict: 'undecided',
    cause: 'lab',
    bridgeFailure: expect.stringContaining('saves'),
  });
});
