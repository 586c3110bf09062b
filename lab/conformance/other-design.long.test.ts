/**
 * Checks that the conformance tests require only Raft, not the design of our own nodes: a correct node with
 * different design choices must pass them.
 */
import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { chooseCluster } from '../cluster/choose-cluster.ts';
import { casesWithoutCrashPoints } from './cases/all-cases.ts';
import type { TestResult } from './runner/test-result.ts';
import { failedCases } from './runner/suite-result.ts';
import { testNode } from './runner/test-node.ts';
import type { TestCase } from './harness/test-case.ts';
import { renderSuiteResult } from './report/render-results.ts';

const limitMs = 600_000;
/**
 * More than this many test cases must pass. Not all of them can: some need a feature that this node
 * does not have.
 */
const passedMin = 95;
const canRun = process.platform === 'linux' && spawnSync('python3', ['--version']).status === 0;
if (!canRun)
  process.stderr.write(
    '\nSKIPPED: the node with a different design was not tested, because it needs Linux and python3.\n\n',
  );

(canRun ? test : test.skip).each(['', 'takes-one-entry votes-in-the-old-term commits-to-its-end'])(
  'a correct node with a different design passes %s',
  async (variant) => {
    const command = `python3 ${join(import.meta.dirname, 'testdata/other-design.py')} ${variant}`;
    const node = await chooseCluster({ cluster: 'process', cmd: command }, () => undefined);
    const run = async (cases?: readonly TestCase[]): Promise<TestResult[]> => {
      const results: TestResult[] = [];
      for await (const result of testNode({ ...node, env: {} }, { cases })) results.push(result);
      return results;
    };
    // The variants share their storage, so its crash points are tried only once.
    const results = await run(variant === '' ? undefined : casesWithoutCrashPoints);
    expect(results.filter(({ outcome }) => outcome === 'passed').length).toBeGreaterThan(passedMin);
    const failed = failedCases(results).map(({ testCase }) => testCase);
    if (failed.length === 0) return;
    // On an overloaded machine a correct node may miss a timeout, so failed test cases are rerun once. They
    // must then pass: a skipped or inconclusive result is not enough.
    process.stderr.write(`RETRIED: other-design ${variant}: ${failed.map(({ name }) => name).join(', ')}\n`);
    const notPassed = (await run(failed)).filter(({ outcome }) => outcome !== 'passed');
    expect(notPassed.map((result) => renderSuiteResult([result], 'raft-lab'))).toEqual([]);
  },
  limitMs,
);
