import { existsSync } from 'node:fs';
import { describeCluster } from '../testing/cluster.conformance.ts';
import { createDockerCluster } from './docker-cluster.ts';
import { findLabelled } from './remove-labelled.ts';
import { describeWithEngine } from './testing/test-engine.ts';
import { sampled } from '../../support/testing/sampled.ts';

const describeContainers = await describeWithEngine();

describeContainers('in containers', (echoImage) => {
  // Capture adds a second proxy to every link, which must not change the effect of network faults.
  const kinds = [
    ['docker', {}],
    ['captured', { strikesMessages: true, powerCuts: false }],
  ] as const;
  for (const [name, more] of sampled(kinds))
    describeCluster(name, {
      create: (options) => createDockerCluster({ ...options, ...more }),
      source: { kind: 'image', image: echoImage },
      leftovers: findLabelled,
      hasPowerCuts: name === 'docker' && existsSync('/dev/loop-control'),
    });
});
