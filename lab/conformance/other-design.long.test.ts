/** The questions take no habit for a rule: a right node keeps them all that shares no habit with the others here. */
import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { chooseCluster } from '../cluster/choose-cluster.ts';
import type { CaseReport } from './runner/run-case.ts';
import { testNode } from './runner/test-node.ts';
import type { TestCase } from './harness/test-case.ts';
import { renderSuiteResult } from './report/render-results.ts';

const limitMs = 600_000;
/** The others need a feature that this node lacks, or root. */
const passedMin = 95;
const isThere = process.platform === 'linux' && spawnSync('python3', ['--version']).status === 0;
if (!isThere)
  process.stderr.write(
    '\nSKIPPED: the node of another design was not asked: it needs Linux and python3.\n\n',
  );

(isThere ? test : test.skip).each(['', 'takes-one-entry', 'votes-in-the-old-term', 'commits-to-its-end'])(
  'a right node of another design keeps every rule %s',
  async (habit) => {
    const command = `python3 ${join(import.meta.dirname, 'testdata/other-design.py')} ${habit}`;
    const node = await chooseCluster({ cluster: 'process', cmd: command }, () => undefined);
    let passed = 0;
    const broken = async (questions?: readonly TestCase[]): Promise<CaseReport[]> => {
      const found: CaseReport[] = [];
      for await (const asked of testNode({ ...node, env: {} }, questions && { questions })) {
        if (asked.outcome === 'kept') passed += 1;
        if (asked.outcome === 'broken' && asked.question.isAdvice !== true) found.push(asked);
      }
      return found;
    };
    const first = await broken();
    expect(passed).toBeGreaterThan(passedMin);
    // On a busy machine a right node may be too late once. It has no reason to fail the same question again.
    const again = first.length === 0 ? [] : await broken(first.map(({ question }) => question));
    expect(again.map((asked) => renderSuiteResult([asked], 'raft-lab'))).toEqual([]);
  },
  limitMs,
);
