import { join } from 'node:path';
import { testAdapterSupport } from '../testing/adapters.conformance.ts';
import { createProcessCluster } from './process-cluster.ts';

const node = join(import.meta.dirname, '../testdata/dialling-node.mjs');

testAdapterSupport(createProcessCluster, { kind: 'command', argv: [process.execPath, node] }, true);
