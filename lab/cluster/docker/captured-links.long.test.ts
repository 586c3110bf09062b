/**
 * Runs the cluster conformance tests with message capture turned on. Network faults must have the same effect
 * although every link then passes through an additional proxy.
 */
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
