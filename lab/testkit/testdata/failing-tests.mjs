/** Tests that fail on purpose, for Jest or for `node:test`. `red-tests.system.test.ts` runs them. */
import { join } from 'node:path';
import { startCluster } from '../index.ts';

const { test } = await import(process.env.JEST_WORKER_ID === undefined ? 'node:test' : '@jest/globals');
const command = [process.execPath, join(import.meta.dirname, '../../cli/testdata/single-node.mjs')];

test('green', async () => {
  const cluster = await startCluster({ nodes: 1, command });
  await cluster.stop();
});

test('red before its cleanup', async () => {
  const cluster = await startCluster({ nodes: 1, command });
  await cluster.writeAtLeader('x');
  throw new Error('an ordinary failure');
});
