/**
 * Tests `verify --rubric` as a student uses it: it stops at the first failing rubric item, and resumes there.
 */
import { spawn, type ChildProcess } from 'node:child_process';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from '@jest/globals';

const main = join(import.meta.dirname, 'main.ts');
const starter = join(import.meta.dirname, '../../examples/starters/typescript/node.ts');
/** A node that responds correctly, but has neither consensus nor snapshots. */
const sharedFile = `${process.execPath} ${join(import.meta.dirname, 'testdata/shared-file-node.mjs')}`;

const rubric = `version: 1
title: Small
parts:
  - name: contract
    says: Responds.
    items:
      - { name: starts, points: 1, says: Comes up., contract: [readiness, status] }
  - name: serving
    says: Serves.
    judgedBy: [linearizable]
    items:
      - { name: quiet, points: 1, says: Serves without faults., plan: quiet.yaml, seeds: [1, 2] }
  - name: snapshots
    says: Compacts.
    needs: [snapshot]
    items:
      - { name: compacts, points: 1, says: Compacts on request., contract: [snapshots] }
  - name: consensus
    says: Replicates.
    judgedBy: [quorum]
    items:
      - { name: majority, points: 1, says: Acknowledges what a majority has., plan: alone.yaml, seeds: [1] }
`;
const quiet = 'durationMs: 2000\nworkload: { name: registers, rate: 50, concurrency: 3, keys: 2 }\n';
const alone = `${quiet}schedule:
  - id: alone
    afterMs: 300
    fault: { kind: partition, shape: isolate, target: leader, cut: black-hole }
    forMs: 1500
`;

let directory: string;
beforeAll(async () => {
  directory = await mkdtemp(join(tmpdir(), 'raft-lab-rubric-'));
  await writeFile(join(directory, 'rubric.yaml'), rubric);
  // This plan has only one node. The test's nodes share their state through a file, and the lab fails a run
  // if nodes communicate outside its proxies.
  await writeFile(join(directory, 'quiet.yaml'), `nodes: [n1]\n${quiet}`);
  await writeFile(join(directory, 'alone.yaml'), alone);
});
afterAll(() => rm(directory, { recursive: true, force: true }));

interface Output {
  readonly exitCode: number | null;
  readonly stdout: string;
}

function verify(
  args: readonly string[],
  during: (child: ChildProcess, stdout: string) => void = () => undefined,
): Promise<Output> {
  return new Promise((resolve) => {
    const child = spawn(process.execPath, ['--conditions=raft-lab:source', main, 'verify', ...args], {
      cwd: directory,
      stdio: ['ignore', 'pipe', 'inherit'],
    });
    let stdout = '';
    child.stdout.on('data', (chunk) => {
      stdout += String(chunk);
      during(child, stdout);
    });
    child.on('close', (exitCode) => resolve({ exitCode, stdout }));
  });
}

const small = ['--cmd', sharedFile, '--rubric', 'rubric.yaml'];

async function resultsOf(args: readonly string[]): Promise<unknown> {
  const { exitCode, stdout } = await verify([...args, '--json']);
  return { ...(JSON.parse(stdout) as object), exitCode };
}

const api = { name: 'api', outcome: 'passed' };
const contract = { name: 'contract', outcome: 'passed' };
const serving = { name: 'serving', items: { quiet: 'passed' } };
const snapshots = { name: 'snapshots', outcome: 'skipped' };

test('stops at the missing leader election of the starter', async () => {
  expect(await resultsOf(['--cmd', `${process.execPath} ${starter}`, '--rubric', 'default'])).toMatchObject({
    exitCode: 1,
    stages: [{ name: 'api', failed: 'one-leader' }],
  });
});

test('passes correct items, skips unsupported features, stops at the first failure, and resumes there', async () => {
  const consensus = { name: 'consensus', items: { majority: 'failed' } };
  const report = ['report', expect.stringMatching(/^store\/.*-consensus-majority\/report\.html$/)];
  expect(await resultsOf(small)).toMatchObject({
    exitCode: 1,
    stages: [api, contract, serving, snapshots, consensus],
    failure: { links: expect.arrayContaining([report]) },
  });
  expect(await resultsOf(small)).toMatchObject({ exitCode: 1, stages: [api, snapshots, consensus] });
});

test('--part runs only that part, and a skipped part does not pass', async () => {
  expect(await resultsOf([...small, '--part', 'serving'])).toMatchObject({
    exitCode: 0,
    stages: [api, serving],
  });
  expect(await resultsOf([...small, '--part', 'snapshots'])).toMatchObject({
    exitCode: 3,
    stages: [api, snapshots],
  });
});

test('stops cleanly on SIGINT, and prints the command that resumes it', async () => {
  let isInterrupted = false;
  const { exitCode, stdout } = await verify([...small, '--from-start'], (child, printed) => {
    if (isInterrupted || !printed.includes('starts passed')) return;
    isInterrupted = true;
    child.kill('SIGINT');
  });
  expect(stdout).toMatch(/\bInterrupted\b[^]*raft-lab verify --cmd .* --rubric rubric\.yaml/);
  expect(exitCode).toBe(3);
});
