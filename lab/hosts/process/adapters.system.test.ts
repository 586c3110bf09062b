import { join } from 'node:path';
import { describeWithNamespaces } from '../testdata/with-namespaces.ts';
import { testAdapterSupport } from '../testing/adapters.conformance.ts';
import { createProcessCluster } from './process-cluster.ts';

const node = join(import.meta.dirname, '../testdata/dialling-node.mjs');

describeWithNamespaces()('processes', () => {
  testAdapterSupport(createProcessCluster, { kind: 'command', argv: [process.execPath, node] }, true);
});
