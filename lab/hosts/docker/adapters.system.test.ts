import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { testAdapterSupport } from '../testing/adapters.conformance.ts';
import { createDockerCluster } from './docker-cluster.ts';
import { describeWithEngine } from './testing/test-engine.ts';

const describeContainers = await describeWithEngine();

describeContainers('in containers', (image) => {
  const directory = join(import.meta.dirname, '../testdata');
  const source = { kind: 'image', image, directory, command: ['node', 'dialling-node.mjs'] } as const;
  testAdapterSupport(createDockerCluster, source, existsSync('/dev/loop-control'));
});
