/** Tests the sample solution for MIT's course in real time, with each year's skeleton, its quirks and its bugs. */
import { spawn } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { afterAll, describe, expect, test } from '@jest/globals';
import { storedCases, verifyCases } from '../../lab/conformance/testdata/stored-cases.ts';
import { retryIf, retryTest } from '../../lab/support/testing/retry-test.ts';
import { testWith } from '../../lab/support/testing/test-with.ts';
import { bugs } from './bugs.ts';
import { writeSolution, skeletonYears } from './write-solution.ts';
import { sampled, runsAll } from '../../lab/support/testing/sampled.ts';

const root = resolve(import.meta.dirname, '../..');
const directory = mkdtempSync(join(tmpdir(), 'raft-lab-mit-'));
afterAll(() => rmSync(directory, { recursive: true, force: true }));

const testWithGo: ReturnType<typeof testWith> = testWith('go');

interface Exit {
  readonly code: number | null;
  readonly stdout: string;
  readonly stderr: string;
  /** The folder that was passed as `--out`. */
  readonly out: string;
}

function raftLab(...args: readonly string[]): Promise<Exit> {
  return new Promise((done) => {
    const out = mkdtempSync(join(directory, 'out-'));
    const lab = spawn(join(root, 'raft-lab'), [...args, '--out', out]);
    const output = { stdout: '', stderr: '' };
    for (const stream of ['stdout', 'stderr'] as const)
      lab[stream].on('data', (text) => (output[stream] += String(text)));
    lab.on('close', (code) => done({ code, out, ...output }));
  });
}

const inconclusive = 3;
const attemptsMax = 5;

/**
 * Runs `raft-lab test` with successive seeds until it exits with `code`. Retries are needed because random
 * faults can miss a bug. If `code` is 0, a failed run is never retried, since that could hide a failure.
 */
function runUntil(code: number, ...args: readonly string[]): Promise<Exit> {
  let seed = 0;
  return retryTest(attemptsMax, async () => {
    seed += 1;
    const exit = await raftLab('test', '--nodes', '3', '--seed', String(seed), '--no-shrink', ...args);
    const isUndecided = code === 0 ? exit.code === inconclusive : exit.code !== code;
    retryIf(isUndecided, `exit code ${exit.code}\n${exit.stdout}${exit.stderr}`);
    return exit;
  });
}

async function runSuite(folder: string, ...args: readonly string[]) {
  const { code, out } = await raftLab(...verifyCases('--course', folder, ...args));
  return { code, results: storedCases(out) };
}

function testSkeleton(
  year: (typeof skeletonYears)[number],
  selection: readonly string[],
  passedMin: number,
): void {
  testWithGo(`the skeleton of ${year} passes a run and the conformance tests`, async () => {
    const folder = await writeSolution(join(directory, String(year)), { year });
    expect(await runUntil(0, '--course', folder, '--time', '20')).toMatchObject({ code: 0 });
    const { code, results } = await runSuite(folder, '--cluster', 'process', ...selection);
    // Advisory test cases are reported as hints, and do not fail the suite.
    const failed = results.filter(({ outcome, isAdvice }) => outcome === 'broken' && isAdvice !== true);
    expect({ code, failed }).toEqual({
      code: 0,
      failed: [],
    });
    expect(results.filter(({ outcome }) => outcome === 'kept').length).toBeGreaterThan(passedMin);
  });
}

type BugName = keyof typeof bugs;

/**
 * The line of raft.go that sends on `applyCh`, after the bug `applies-with-lock` is injected. `findIndex`
 * counts from 0, but no 1 is added, because the bug deletes one line above the send.
 */
const sendLine = readFileSync(join(import.meta.dirname, 'raft.go'), 'utf8')
  .split('\n')
  .findIndex((line) => line.includes('applyCh <- message'));

/**
 * The bugs that a fault-injection run must find. Each entry lists the faults that trigger the bug, the
 * expected exit code, and a pattern. The pattern matches a violated rule or a crash message, and must appear
 * in the output or in results.json.
 */
const foundByRun: Partial<Record<BugName, readonly [faults: string, code: number, evidence: RegExp]>> = {
  'sends-in-later-term': ['partition', 1, /"rule": ?"elected-by-quorum"/],
  'applies-from-zero': ['snapshot,kill', 1, /index out of range \[-\d+\]/],
  'applies-twice': ['snapshot', 1, /apply\s+out\s+of\s+order/],
  // Go adds the duration to a wait of a minute or more, and this run takes about a minute.
  'applies-with-lock': [
    'snapshot',
    2,
    new RegExp(String.raw`\[chan send(?:, \d+ minutes)?\] raft1/raft\.go:${sendLine}\b`),
  ],
};

/** For each bug, the conformance test case that fails and the rule that it reports. */
const foundBySuite: Partial<Record<BugName, readonly [testCase: string, rule: string, exitCode?: number]>> = {
  'vote-not-saved': ['vote-survives-restart', 'votes-remembered'],
  'acknowledges-own-log': ['acknowledges-what-came', 'acknowledges-the-leaders'],
  'late-append-cuts': ['late-append-deletes-nothing', 'truncates-conflicts-only'],
  'snapshot-deletes-what-follows': ['entries-behind-snapshot-stay', 'truncates-conflicts-only'],
  'catches-up-with-next-write': ['lagging-follower-brought-back', 'snapshot-sent', 2],
  'snapshot-is-a-number': ['snapshot-brings-state', 'snapshots-are-whole'],
};

// The skeletons differ in how they persist state and deliver snapshots, so only the latest needs all test cases.
const latest = skeletonYears.at(-1);
for (const year of sampled(skeletonYears, (each) => each === latest))
  if (year === latest && runsAll) testSkeleton(year, [], 95);
  else testSkeleton(year, ['--only', '7'], 10);

test('every bug has a test', () => {
  expect(Object.keys({ ...foundBySuite, ...foundByRun }).toSorted()).toEqual(Object.keys(bugs).toSorted());
});

describe.each(
  Object.entries(foundBySuite).filter(([name]) =>
    sampled(Object.keys(foundBySuite), (name) => name === 'snapshot-is-a-number').includes(name),
  ),
)('%s', (name, [testCase, rule, code = 1]) => {
  testWithGo('is reported by the conformance tests', async () => {
    const folder = await writeSolution(join(directory, name), { bug: name as BugName });
    expect(await runSuite(folder, '--only', testCase)).toMatchObject({
      code,
      results: [{ outcome: 'broken', rule }],
    });
  });
});

describe('a correct solution', () => {
  testWithGo.each(
    sampled([
      ['own-conventions', ['log-survives-restart', 'followers-at-snapshot-end-go-on']],
      ['unusual', ['snapshot-brings-state', 'one-vote', 'acknowledges-what-came']],
    ]),
  )('with the quirk %s passes without hints', async (quirk, names) => {
    const folder = await writeSolution(join(directory, quirk), { quirk });
    for (const name of names)
      expect(await runSuite(folder, '--only', name)).toMatchObject({
        code: 0,
        results: [{ outcome: 'kept' }],
      });
  });

  testWithGo('with an unknown field skips only the test cases that need it', async () => {
    const folder = await writeSolution(join(directory, 'checksum'), { quirk: 'snapshot-with-checksum' });
    const { code, results } = await runSuite(folder, '--only', '7');
    expect(code).toBe(0);
    expect(results).toContainEqual(expect.objectContaining({ outcome: 'kept' }));
    expect(results).toContainEqual(expect.objectContaining({ skipCause: 'unmapped' }));
  });

  testWithGo('whose messages cannot be mapped earns its points in cluster runs', async () => {
    const folder = await writeSolution(join(directory, 'unreadable'), { quirk: 'unreadable' });
    expect((await raftLab('verify', '--course', folder, '--only', 'one-vote')).stderr).toMatch(
      /^\s*AppendEntriesArgs\.Epoch: TODO # term,/m,
    );
    expect(await raftLab('verify', '--course', folder, '--part', '3A')).toMatchObject({ code: 0 });
  });
});

describe.each(sampled(Object.entries(foundByRun), ([name]) => name === 'applies-twice'))(
  '%s',
  (name, [faults, code, evidence]) => {
    testWithGo('is reported by a run', async () => {
      const folder = await writeSolution(join(directory, name), { bug: name as BugName });
      const { stdout, out } = await runUntil(code, '--course', folder, '--nemesis', faults, '--time', '20');
      expect(stdout + readFileSync(join(out, 'latest/results.json'), 'utf8')).toMatch(evidence);
    });
  },
);

testWithGo('applying entries twice is only a note in a year whose tester ignores it', async () => {
  const folder = await writeSolution(join(directory, 'twice-in-2021'), {
    year: 2021,
    bug: 'applies-twice',
  });
  const exit = await runUntil(0, '--course', folder, '--nemesis', 'snapshot', '--time', '5');
  expect(exit).toMatchObject({ code: 0, stdout: expect.stringMatching(/applyCh\s+delivered\s+entry/) });
});
