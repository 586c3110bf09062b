import { existsSync } from 'node:fs';
import { describeCluster } from '../testing/cluster.conformance.ts';
import { createDockerCluster } from './docker-cluster.ts';
import { findLabelled } from './remove-labelled.ts';
import { describeWithEngine } from './testing/test-engine.ts';

const describeContainers = await describeWithEngine();

describeContainers('in containers', (echoImage) => {
  describeCluster('docker', {
    create: createDockerCluster,
    source: { kind: 'image', image: echoImage },
    leftovers: findLabelled,
    hasPowerCuts: existsSync('/dev/loop-control'),
  });
});
