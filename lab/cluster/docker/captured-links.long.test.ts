/** Faults must have the same effect when every link also passes through the capture proxy. */
import { describeCluster } from '../testing/cluster.conformance.ts';
import { createDockerCluster } from './docker-cluster.ts';
import { findLabelled } from './remove-labelled.ts';
import { describeWithEngine } from './testing/test-engine.ts';

const describeContainers = await describeWithEngine();

describeContainers('with message capture', (image) => {
  describeCluster('captured', {
    create: (options) => createDockerCluster({ ...options, strikesMessages: true, powerCuts: false }),
    source: { kind: 'image', image },
    leftovers: findLabelled,
    hasPowerCuts: false,
  });
});
