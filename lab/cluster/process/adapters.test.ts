import { join } from 'node:path';
import { hasLoopDevices } from '../testdata/loop-devices.ts';
import { testAdapterSupport } from '../testing/adapters.conformance.ts';
import { createProcessCluster } from './process-cluster.ts';

const node = join(import.meta.dirname, '../testdata/dialling-node.mjs');

testAdapterSupport(
  createProcessCluster,
  { kind: 'command', argv: [process.execPath, node] },
  hasLoopDevices(),
);
