import { expect, test } from '@jest/globals';
import { NodeStartError } from '../../../cluster/cluster.ts';
import { runOnCluster } from '../../../conformance/api/shared-cluster.ts';
import { FaultyCluster } from '../../../conformance/api/testdata/faulty-cluster.ts';
import { concludedApi } from '../../../conformance/testdata/concluded.ts';
import { exitCodeOf } from '../../../stages/result.ts';
import { contractOutcome } from './contract-outcome.ts';

test("a design that the lab does not support is the lab's limit, in the stage and in the grade", async () => {
  const output = 'raft-lab: unsupported design: <reason>; remedy: <remedy>';
  await using cluster = new FaultyCluster({
    start: (node) => new NodeStartError(node, 'exited', `${node} exited`, output),
  });
  const ran = await runOnCluster(cluster);
  expect(ran.results[0]).toMatchObject({ outcome: 'inconclusive', cause: 'lab', remedy: '<remedy>' });
  const stage = { ...concludedApi(ran.results), evidence: { ...ran, output: { logs: new Map() } } };
  expect(exitCodeOf(stage)).toBe(4);
  expect(contractOutcome(stage)).toMatchObject({ verdict: 'undecided', bridgeFailure: '<reason>' });
});
