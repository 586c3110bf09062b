/** Shared by `tinykv.soak.test.ts` and `quirks.soak.test.ts`. */
import { spawnSync } from 'node:child_process';
import { mkdtempSync } from 'node:fs';
import { cp, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { storedCases, verifyCases } from '../../../lab/conformance/testdata/stored-cases.ts';
import { testWithWasm } from '../../../lab/teach/raftgo/testing/test-with-wasm.ts';
import { testWith } from '../../../lab/support/testing/test-with.ts';

export const testWithGo: ReturnType<typeof testWith> = testWith('go');
export const hasSimulator = testWithWasm() === test;
if (!hasSimulator)
  process.stderr.write('\nSKIPPED: examples/tinykv was not simulated. That needs Go 1.24.\n\n');
export const course = join(import.meta.dirname, '../../tinykv');

export let out: string;
beforeAll(async () => {
  out = await mkdtemp(join(tmpdir(), 'raft-lab-tinykv-'));
});
afterAll(() => rm(out, { recursive: true, force: true }));

/**
 * Copies the solution, replaces `from` with `to` in `raft/raft.go`, and resolves with the folder of the copy.
 */
export async function changed(name: string, from: string, to: string): Promise<string> {
  const folder = join(out, name);
  await cp(course, folder, { recursive: true });
  const file = join(folder, 'raft/raft.go');
  const text = await readFile(file, 'utf8');
  expect(text).toContain(from);
  await writeFile(file, text.replace(from, to));
  return folder;
}

/** Runs the test cases, and returns the exit code and the result of each test case. */
export function runSuite(folder: string, ...args: readonly string[]) {
  const store = mkdtempSync(join(out, 'store-'));
  const command = verifyCases('--course', folder, '--out', store, ...args);
  const { status } = spawnSync(join(course, '../../raft-lab'), command, { stdio: 'ignore' });
  return { status, results: storedCases(store) };
}

export function testConformance(selection: readonly string[], passedMin: number): void {
  testWithGo('the solution passes the conformance tests', () => {
    const { status, results } = runSuite(course, '--cluster', 'process', ...selection);
    // Advisory test cases are reported as hints, and do not fail the suite.
    const failed = results.filter(({ outcome, isAdvice }) => outcome === 'broken' && isAdvice !== true);
    expect({ status, failed }).toEqual({
      status: 0,
      failed: [],
    });
    expect(results.filter(({ outcome }) => outcome === 'kept').length).toBeGreaterThan(passedMin);
  });
}
