import { spawn } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { afterAll, describe, expect } from '@jest/globals';
import { storedCases, verifyCases } from '../../../lab/conformance/testdata/stored-cases.ts';
import { retryIf, retryTest } from '../../../lab/support/testing/retry-test.ts';
import { testWith } from '../../../lab/support/testing/test-with.ts';
import type { bugs } from '../../mit/bugs.ts';
import { writeSolution, type skeletonYears } from '../../mit/write-solution.ts';

const root = resolve(import.meta.dirname, '../../..');
export const directory = mkdtempSync(join(tmpdir(), 'raft-lab-mit-'));
afterAll(() => rmSync(directory, { recursive: true, force: true }));

export const testWithGo: ReturnType<typeof testWith> = testWith('go');

interface Exit {
  readonly code: number | null;
  readonly stdout: string;
  readonly stderr: string;
  /** The folder that was passed as `--out`. */
  readonly out: string;
}

export function raftLab(...args: readonly string[]): Promise<Exit> {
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
export function runUntil(code: number, ...args: readonly string[]): Promise<Exit> {
  let seed = 0;
  return retryTest(attemptsMax, async () => {
    seed += 1;
    const exit = await raftLab('test', '--nodes', '3', '--seed', String(seed), '--no-shrink', ...args);
    const isUndecided = code === 0 ? exit.code === inconclusive : exit.code !== code;
    retryIf(isUndecided, `exit code ${exit.code}\n${exit.stdout}${exit.stderr}`);
    return exit;
  });
}

export async function runSuite(folder: string, ...args: readonly string[]) {
  const { code, out } = await raftLab(...verifyCases('--course', folder, ...args));
  return { code, results: storedCases(out) };
}

export function testSkeleton(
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

export type BugName = keyof typeof bugs;

/**
 * The line of raft.go that sends on `applyCh`, after the bug `applies-with-lock` is injected. `findIndex`
 * counts from 0, but no 1 is added, because the bug deletes one line above the send.
 */
const sendLine = readFileSync(join(import.meta.dirname, '../../mit/raft.go'), 'utf8')
  .split('\n')
  .findIndex((line) => line.includes('applyCh <- message'));

/**
 * The bugs that a fault-injection run must find. Each entry lists the faults that trigger the bug, the
 * expected exit code, and a pattern. The pattern matches a violated rule or a crash message, and must appear
 * in the output or in results.json.
 */
export const foundByRun: Partial<Record<BugName, readonly [faults: string, code: number, evidence: RegExp]>> =
  {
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
export const foundBySuite: Partial<
  Record<BugName, readonly [testCase: string, rule: string, exitCode?: number]>
> = {
  'vote-not-saved': ['vote-survives-restart', 'votes-remembered'],
  'acknowledges-own-log': ['acknowledges-what-came', 'acknowledges-the-leaders'],
  'late-append-cuts': ['late-append-deletes-nothing', 'truncates-conflicts-only'],
  'snapshot-deletes-what-follows': ['entries-behind-snapshot-stay', 'truncates-conflicts-only'],
  'catches-up-with-next-write': ['lagging-follower-brought-back', 'snapshot-sent', 2],
  'snapshot-is-a-number': ['snapshot-brings-state', 'snapshots-are-whole'],
};

export function describeBugs(names: readonly string[]): void {
  describe.each(Object.entries(foundBySuite).filter(([name]) => names.includes(name)))(
    '%s',
    (name, [testCase, rule, code = 1]) => {
      testWithGo('is reported by the conformance tests', async () => {
        const folder = await writeSolution(join(directory, name), { bug: name as BugName });
        expect(await runSuite(folder, '--only', testCase)).toMatchObject({
          code,
          results: [{ outcome: 'broken', rule }],
        });
      });
    },
  );
}
