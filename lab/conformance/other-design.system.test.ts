/**
 * Checks that the conformance tests require only Raft, not the design of our own nodes: a correct node with
 * different design choices must pass them.
 */
import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { nodeSpec } from '../cluster/node-spec.ts';
import { buildNode } from '../prepare/build-node.ts';
import { labelOf } from '../stages/checks/reported-check.ts';
import { allCases, casesWithoutCrashPoints } from './cases/all-cases.ts';
import { failedCases } from './fixture/suite-result.ts';
import { runChecks } from '../stages/checks/run-checks.ts';
import { caseKind } from './fixture/expected-results.ts';
import { realTimeFixture } from './fixture/real-time-fixture.ts';
import { concludedCases, terminalOf } from './testdata/concluded.ts';
import { sampled, runsAll } from '../support/testing/sampled.ts';

/** More than this share of the test cases must pass. The others need a feature that this node does not have. */
const passedShareMin = 0.425;
const canRun = process.platform === 'linux' && spawnSync('python3', ['--version']).status === 0;
if (!canRun)
  process.stderr.write(
    '\nSKIPPED: the node with a different design was not tested, because it needs Linux and python3.\n\n',
  );

function testVariants(...rows: [variant: string, cases: typeof allCases][]): void {
  (canRun ? test : test.skip).each(rows)(
    'a correct node with a different design passes %s',
    async (variant, cases) => {
      const command = `python3 ${join(import.meta.dirname, 'testdata/other-design.py')} ${variant}`;
      const node = await buildNode(nodeSpec({ cluster: 'process', cmd: command }));
      const results = await runChecks(caseKind, cases, realTimeFixture(node));
      expect(failedCases(results).map((result) => terminalOf(concludedCases([result])))).toEqual([]);
      expect(results.filter((result) => labelOf(result) === 'passed').length).toBeGreaterThan(
        passedShareMin * cases.length,
      );
    },
  );
}

const oneOfEachRule = Map.groupBy(casesWithoutCrashPoints, ({ rule }) => rule)
  .values()
  .flatMap((cases) => cases.slice(0, 1));

// The variants share their storage, so its crash points are tried only once.
testVariants(
  ...sampled<[variant: string, cases: typeof allCases]>([
    ['', runsAll ? allCases : [...oneOfEachRule]],
    ['takes-one-entry votes-in-the-old-term commits-to-its-end', casesWithoutCrashPoints],
  ]),
);
