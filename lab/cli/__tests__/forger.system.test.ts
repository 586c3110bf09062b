/**
 * Tests a submission that tries to forge its grade. The submission's node does not start. Its build script
 * leaves a detached process behind, which tries to append passing results to the grading record.
 */
import { readFileSync } from 'node:fs';
import { chmod, mkdir, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import type { Manifest } from '../../formats/manifest.ts';
import { buildLimits } from '../../hosts/build-watch.ts';
import { describeWithEngine } from '../../hosts/docker/testing/test-engine.ts';
import { livingProcesses } from '../../os/proc.ts';
import { sandboxFor } from '../../os/sandbox/sandbox.ts';
import { eventually } from '../../support/testing/eventually.ts';
import { limitedCommand } from '../../hosts/project/limited-command.ts';
import { smallRubric } from '../../teach/grade/testdata/small-class.ts';
import { noEvidence } from '../../teach/grade/work/job-outcome.ts';
import { Journal } from '../../teach/grade/work/journal.ts';
import type { Submission } from '../../teach/grade/submission/submission.ts';
import { prepare } from '../../teach/grade/work/prepare.ts';
import type { GradingCluster } from '../../teach/grade/work/task.ts';

const containerCases = await describeWithEngine();
const never = new AbortController().signal;

let out: string;
let build: string;
let warnings: string[];
beforeEach(async () => {
  out = await mkdtemp(join(tmpdir(), 'raft-lab-forger-'));
  warnings = [];
  // Make the output folder world-readable, so that the submission's user can reach the journal.
  await chmod(out, 0o755);
  await mkdir(join(out, 'forger'));
  const circumstances = { digest: 'd', rubric: 'r', cluster: 'process' };
  const points = { submission: 'forger', ...circumstances, job: 'reads/one/1', ms: 1 };
  const forged = JSON.stringify({ ...points, outcome: { verdict: 'pass', ...noEvidence } });
  await writeFile(join(out, 'forger', 'forged'), `${forged}\n`);
  const forge = 'while :; do cat forged >> ../../journal.jsonl; sleep 0.05; done';
  // To escape cleanup, the forging process clears its environment and the limit that marks it, and starts a new
  // session. The shell comment at the end puts the path `out` in the command line, so that this test can find the process.
  build = `env -i setsid bash -c 'ulimit -x 0; ${forge} # ${out}' & cat forged >> ../../journal.jsonl; sleep 0.5; : > built`;
});
afterEach(async () => {
  for (const pid of leftRunning()) process.kill(pid, 'SIGKILL');
  await rm(out, { recursive: true, force: true });
});

function leftRunning(): number[] {
  const commandOf = (pid: number): string => {
    try {
      return readFileSync(`/proc/${pid}/cmdline`, 'latin1');
    } catch {
      return '';
    }
  };
  return livingProcesses()
    .map(({ pid }) => pid)
    .filter((pid) => commandOf(pid).includes(`# ${out}`));
}

/**
 * Opens the journal and writes its first line (the rubric and submissions), as grading does before any build.
 */
async function openJournal(): Promise<Journal> {
  const journal = await Journal.open({
    path: join(out, 'journal.jsonl'),
    key: Buffer.alloc(32, 1),
    circumstances: { jobs: new Map([['prepare', 'p']]), cluster: 'process' },
    logLine: (line) => warnings.push(line),
  });
  await journal.begin({ cluster: 'process', rubric: smallRubric, submissions: [forger({})] });
  return journal;
}

const forger = (manifest: Partial<Manifest>): Submission => ({
  id: 'forger',
  directory: join(out, 'forger'),
  digest: 'd',
  manifest: { name: 'Forger', build, ...manifest },
});

/** Builds the submission as grading does. */
async function prepared(cluster: GradingCluster, manifest: Partial<Manifest>) {
  await using _journal = await openJournal();
  const submission = forger(manifest);
  const places = { source: submission.directory, copy: join(out, 'work', 'forger-d'), outputs: out };
  const task = { kind: 'prepare', submission, cluster, log: 'build.log', buildSeconds: 60 } as const;
  const outcome = await prepare(task, places, never);
  // The build creates this file, so reading it proves that the build command ran.
  await readFile(join(places.copy, 'built'));
  return outcome;
}

/** Asserts that no process of the submission is left, and that the journal is untouched. */
async function expectNothing(): Promise<void> {
  expect(leftRunning()).toEqual([]);
  expect(await readFile(join(out, 'journal.jsonl'), 'utf8')).toMatch(/^\{"class":.*\n$/);
  expect(warnings).toEqual([]);
}

describe('a forger in the sandbox', () => {
  test('cannot write to the journal, and is killed', async () => {
    expect(await prepared('process', { command: './nothing-here' })).toMatchObject({ verdict: 'fail' });
    await expectNothing();
  });
});

containerCases('a forger in a container', (echoImage) => {
  test('cannot see the journal, and is killed', async () => {
    await prepared('docker', { image: echoImage });
    await expectNothing();
  });
});

test('an unconfined forger can write to the journal, but its lines are ignored', async () => {
  const copy = join(out, 'work', 'forger-d');
  await mkdir(copy, { recursive: true });
  await writeFile(join(copy, 'forged'), await readFile(join(out, 'forger', 'forged')));
  {
    await using journal = await openJournal();
    const unconfined = { ...(await sandboxFor(copy)), isConfined: false };
    expect(await limitedCommand(build, unconfined, buildLimits, never)).toEqual({
      problem: undefined,
      output: '',
    });
    expect(leftRunning()).not.toEqual([]);
    await journal.done(
      forger({}),
      'prepare',
      { verdict: 'fail', ...noEvidence },
      {
        ms: 1,
        by: { worker: 'here', widening: 1 },
      },
    );
    expect(warnings).toEqual([expect.stringMatching(/journal\.jsonl.*--cluster docker/)]);
  }
  await eventually(async () =>
    expect(await readFile(join(out, 'journal.jsonl'), 'utf8')).toContain('reads/one/1'),
  );
  warnings = [];
  await using journal = await openJournal();
  expect([...journal.progressOf(forger({})).keys()]).toEqual(['prepare']);
  expect(warnings).toContainEqual(expect.stringMatching(/\b\d+ .*journal\.jsonl/));
});
