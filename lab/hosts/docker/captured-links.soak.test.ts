/**
 * Runs the cluster conformance tests with message capture turned on. Capture adds a second proxy to every
 * link, which must not change the effect of network faults.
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
