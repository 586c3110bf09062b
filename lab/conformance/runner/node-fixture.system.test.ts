/** Nodes whose file operations the recorder cannot follow. */
import { expect, test } from '@jest/globals';
import { nodeSpec } from '../../cluster/node-spec.ts';
import { buildNode } from '../../prepare/build-node.ts';
import { referenceCommand, referenceNodeDirectory } from '../../hosts/reference-node.ts';
import { hasLoopDevices } from '../../hosts/testdata/loop-devices.ts';
import { refuseRecorder } from '../../hosts/testdata/recorded.ts';
import { selectDisks } from '../../hosts/testdata/select-disks.ts';
import { selectCases } from '../cases/all-cases.ts';
import { runChecks } from '../../stages/checks/run-checks.ts';
import { caseKind } from './expected-results.ts';
import { nodeFixture } from './node-fixture.ts';
import type { TestResult } from './test-result.ts';

/** Runs a test case with a power cut on the reference node or a mutant, which starts after a shell script. */
async function resultsAfter(script: string, mutant?: string): Promise<TestResult[]> {
  const argv = referenceCommand(process.execPath, await referenceNodeDirectory(), mutant);
  const cmd = ['sh', '-c', `${script}\nexec "$@"`, 'sh', ...argv] as const;
  const node = await buildNode(nodeSpec({ cluster: 'process', cmd }));
  return runChecks(caseKind, selectCases('log-survives-restart'), nodeFixture(node));
}

(hasLoopDevices() ? test : test.skip).each([
  ['moves a file into its directory', 'touch "$RAFT_DATA/../moved" && mv "$RAFT_DATA/../moved" "$RAFT_DATA"'],
  ['refuses the recorder', refuseRecorder],
])('root repeats the test case on a loop device if the node %s', async (_what, script) => {
  expect(await resultsAfter(script, 'never-flushes')).toMatchObject([{ outcome: 'failed' }]);
});

test('a node does not pass a power cut by refusing the recorder', async () => {
  using _disks = selectDisks('recorder');
  expect(await resultsAfter(refuseRecorder, 'never-flushes')).toMatchObject([
    { outcome: 'skipped', cause: 'disk-faults', isUnrecorded: true },
  ]);
});

test('a correct node is not accused if its recorder is killed', async () => {
  using _disks = selectDisks('recorder');
  // The script kills its own tracer as soon as the node's first entries have been written.
  const killsRecorder = `tracer=$(grep TracerPid /proc/$$/status | tr -dc 0-9)
    [ "$tracer" = 0 ] || (until [ -n "$(find "$RAFT_DATA" -name '*.log' -size +40c)" ]; do sleep 0.01; done; kill -9 "$tracer") &`;
  expect(await resultsAfter(killsRecorder)).toMatchObject([{ outcome: 'skipped', cause: 'disk-faults' }]);
});
