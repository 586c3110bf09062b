/**
 * Grades on a broken machine, repairs it, and grades again. The machine's toolchains are scripts in front of the PATH.
 * Jobs run in a real worker process, without a calibration.
 */
import { execFileSync } from 'node:child_process';
import { chmod, cp, mkdir, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import type { Manifest } from '../../../../formats/manifest.ts';
import { toolchains } from '../../../../hosts/project/toolchains.ts';
import { labRoot } from '../../../../support/lab-root.ts';
import { testWith } from '../../../../support/testing/test-with.ts';
import { withVariables } from '../../../../support/testing/with-variables.ts';
import { readStarter } from '../../../sources/starters.ts';
import { edited, writePythonSolution } from '../../../tutorial/testing/solution.ts';
import { gradeSubmission } from '../../grade-submission.ts';
import { stepsRubric } from '../../rubric/steps-rubric.ts';
import { gradeOf, type Grade } from '../../score/grade.ts';
import { wideningFor } from '../calibration.ts';
import { circumstancesOf, Journal } from '../journal.ts';
import type { WorkerPool } from '../worker-pool.ts';
import { WorkerProcess } from '../worker-process.ts';

const rubric = await stepsRubric('1.1', undefined);
const { manifest: starter } = await readStarter('python');
const { required } = toolchains.python;

let folder: string;
const at = (...path: string[]): string => join(folder, ...path);

beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'raft-lab-control-'));
  // When grading as root, submissions run as dedicated users.
  await chmod(folder, 0o711);
  for (const name of ['bin', 'ada']) await mkdir(at(name));
});
afterEach(() => rm(folder, { recursive: true, force: true }));

/** Puts a script in place of a program. Unless the script exits, the real program runs afterwards. */
async function install(program: string, script: string): Promise<void> {
  const real = `PATH=\${PATH#*:} exec ${program} "$@"`;
  await writeFile(at('bin', program), `#!/bin/sh\n${script}\n${real}\n`, { mode: 0o755 });
}

const installPython = (version: string, script = ''): Promise<void> =>
  install('python3', `[ "$1" = --version ] && echo Python ${version} && exit\n${script}`);

async function grade(manifest: Manifest): Promise<Grade> {
  using _ = withVariables({ PATH: `${at('bin')}:${process.env.PATH}` });
  await using worker = new WorkerProcess(join(import.meta.dirname, '../main.ts'));
  const pool: Pick<WorkerPool, 'do'> = {
    async do(task, folders) {
      const response = await worker.do({ kind: 'task', task, folders, widening: wideningFor([]) });
      if (response.kind === 'calibration') throw new TypeError('no calibration was requested');
      return { response, ms: 1, by: { worker: 'here', widening: 1 } };
    },
  };
  const about = { rubric, cluster: 'process', clock: 'virtual', logLine: () => undefined } as const;
  const journalOptions = { path: at('journal.jsonl'), key: Buffer.alloc(32), logLine: about.logLine };
  await using journal = await Journal.open({ ...journalOptions, circumstances: circumstancesOf(about) });
  const submission = { id: 'ada', digest: 'digest', directory: at('ada'), manifest };
  const { signal } = new AbortController();
  const settings = { out: folder, copies: at('work'), signal, write: () => Promise.resolve() };
  await gradeSubmission({ ...about, ...settings, journal, pool }, submission, 1);
  return gradeOf(rubric, submission, journal.progressOf(submission));
}

function expectNotGraded({ maximum, blocker }: Grade, message: RegExp): void {
  expect({ maximum, cause: blocker?.cause }).toEqual({ maximum: 0, cause: 'lab' });
  expect([blocker?.why, ...(blocker?.details ?? [])].join('\n')).toMatch(message);
}

const fullPoints = { earned: 5, maximum: 5, finished: true };
const finalZero = { earned: 0, maximum: 5, finished: true };

/** Writes the solution, with `line` at the start of its handler of RequestVote. */
async function writeSolutionWith(line: string): Promise<void> {
  const { file, source } = await writePythonSolution(at('ada'), '1.1');
  const handler = 'def on_request_vote(self, request: Json) -> Json:\n';
  await writeFile(file, edited(source, handler, `${handler}        ${line}\n`));
}

/** The header of an ELF executable for SPARC. */
function binaryForAnotherCpu(): Buffer {
  const header = Buffer.alloc(64);
  header.write('\x7FELF\x02\x01\x01', 'latin1');
  header.set([2, 0, 43, 0], 16);
  return header;
}

test.each([
  ['a real node', 'node.py'],
  ['a simulated node', 'simulate.py'],
])('a machine that cannot start %s costs no points, and its repair corrects the grade', async (_, script) => {
  await writeSolutionWith('pass');
  await installPython(required, `[ "$1" = ${script} ] && echo cannot map libpython >&2 && exit 1`);
  expectNotGraded(await grade(starter), /unchanged starter[^]*cannot map libpython/);
  await installPython(required);
  expect(await grade(starter)).toMatchObject(fullPoints);
});

test('code that crashes only on an older Python is graded once the required one is installed', async () => {
  await writeSolutionWith(`__import__("os").environ["NEWER_BUILT_IN"]`);
  await installPython('3.14.2');
  expectNotGraded(await grade(starter), new RegExp(`Python 3.14.2.*Python ${required}[^]*NEWER_BUILT_IN`));
  await installPython(required, 'export NEWER_BUILT_IN=1');
  expect(await grade(starter)).toMatchObject(fullPoints);
});

test('an older toolchain does not hide a second fault of the machine', async () => {
  await writeSolutionWith('pass');
  await installPython('3.14.2', 'echo cannot map libpython >&2; exit 1');
  expectNotGraded(await grade(starter), /Python 3.14.2[^]*unchanged starter[^]*cannot map libpython/);
});

test.each([
  ['a solution on an older Python', '3.14.2', 'pass', fullPoints],
  ['a crash on the required Python', required, 'raise KeyError', finalZero],
])('%s gets a final grade', async (_, version, line, expected) => {
  await writeSolutionWith(line);
  await installPython(version);
  expect(await grade(starter)).toMatchObject(expected);
});

test('any other command is checked with the toolchains that its scripts use, and no others', async () => {
  const manifest = { name: 'Ada', command: './run.sh' };
  await writeFile(at('ada/run.sh'), '#!/bin/sh\n# Here we go\nexec python3 node.py\n', { mode: 0o755 });
  await writeFile(at('ada/node.py'), 'raise KeyError\n');
  await install('go', 'exit 1');
  await install('python3', 'echo cannot map libpython >&2; exit 1');
  expectNotGraded(await grade(manifest), /known-good[^]*cannot map libpython/);
  await installPython('3.9');
  expect(await grade(manifest)).toMatchObject(finalZero);
});

test.each([
  ['a binary for another CPU', binaryForAnotherCpu()],
  ['a binary for Windows', Buffer.from('MZ\x90\0\x03\0\0\0', 'latin1')],
  ['a script that names a missing file of its own as its interpreter', '#!./venv/bin/python\n'],
])('%s earns nothing', async (_, program) => {
  await writeFile(at('ada/node'), program, { mode: 0o755 });
  expect(await grade({ name: 'Ada', command: './node' })).toMatchObject(finalZero);
});

test('a script is graded once the machine has the interpreter of its first line', async () => {
  const manifest = { name: 'Ada', command: './node --fast' };
  for (const line of [at('bin/rare-lisp'), '/usr/bin/env rare-lisp', '/usr/bin/env -S rare-lisp -q']) {
    await writeFile(at('ada/node'), `#!${line}\n`, { mode: 0o755 });
    expectNotGraded(await grade(manifest), /known-good submission, .*rare-lisp.*installed/);
  }
  await install('rare-lisp', 'exit 1');
  expect(await grade(manifest)).toMatchObject(finalZero);
});

testWith('cc')('a failed build is final only if the compiler works', async () => {
  const manifest = { name: 'Ada', build: 'cc -o node node.c', command: './node' };
  await writeFile(at('ada/node.c'), 'no C at all\n');
  await install('cc', 'echo cannot find crt1.o >&2; exit 1');
  expectNotGraded(await grade(manifest), /known-good[^]*crt1\.o/);
  await rm(at('bin/cc'));
  expect(await grade(manifest)).toMatchObject(finalZero);
});

testWith('go')("a failed build of a course's Raft is final only if Go builds a skeleton", async () => {
  const manifest = { name: 'Ada', course: 'src/raft1' };
  await cp(join(labRoot, 'examples/mit'), at('ada/src/raft1'), { recursive: true });
  const raft = at('ada/src/raft1/raft.go');
  await writeFile(raft, `${await readFile(raft, 'utf8')}\nvar broken int = "no number"\n`);
  // The error looks like one in the submitted code.
  const error = `${execFileSync('go', ['env', 'GOROOT']).toString().trim()}/src/fmt/print.go:1:1: damaged`;
  await install('go', `[ "$1" = build ] && echo '${error}' >&2 && exit 1`);
  expectNotGraded(await grade(manifest), /known-good[^]*damaged/);
  await rm(at('bin/go'));
  expect(await grade(manifest)).toMatchObject(finalZero);
});
