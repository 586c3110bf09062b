/** The tests of every cluster, repeated on recorded disks. */
import { leftoversOf } from '../testdata/leftovers.ts';
import { testAdapterSupport } from '../testing/adapters.conformance.ts';
import { describeCluster } from '../testing/cluster.conformance.ts';
import { createProcessCluster } from './process-cluster.ts';
import { sourceOf } from './testdata/recorded-disks-tests.ts';

describeCluster('recorded', {
  create: createProcessCluster,
  source: sourceOf('echo-node.mjs'),
  leftovers: (runId) => Promise.resolve(leftoversOf(runId)),
  hasPowerCuts: true,
});

testAdapterSupport(createProcessCluster, sourceOf('dialling-node.mjs'), true);
