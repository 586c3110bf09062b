import { expect, test } from '@jest/globals';
import type { Moment } from '../explain/diagram/moment.ts';
import { Moments } from './moments.ts';
import { simulate } from './sim-run.ts';

test('a reconstructed past state equals the state seen at that time, and log lengths match the statuses', async () => {
  let moments = new Moments([]);
  const seen: Moment[] = [];
  const options = { seed: 7, nodes: 5, durationMs: 20_000, rate: 40 };
  await simulate(options, undefined, (cluster) => {
    moments = new Moments(cluster.nodes);
    let events = 0;
    cluster.onEvent((event, atNs) => {
      // Now and then, sample the cluster's state just before an event is recorded. The test later
      // reconstructs the state at the same times, and compares it with the samples.
      const last = seen.at(-1);
      events += 1;
      if (events % 397 === 0 && last?.atNs !== atNs - 1) seen.push(moments.at(atNs - 1));
      moments.take(event, atNs);
      if (event.kind !== 'status') return;
      const node = moments.at(atNs).nodes.find(({ id }) => id === event.node);
      if (node !== undefined && node.lastIndex !== event.status.lastLogIndex)
        throw new Error(
          `${node.id}: last index ${node.lastIndex}, but ${event.status.lastLogIndex} in its status`,
        );
    });
  });
  expect(seen.length).toBeGreaterThan(10);
  for (const before of seen) {
    const { nodes, cuts, transmissions } = moments.at(before.atNs);
    expect(nodes).toEqual(before.nodes);
    expect(cuts).toEqual(before.cuts);
    expect(transmissions.map(({ id }) => id)).toEqual(before.transmissions.map(({ id }) => id));
  }
  expect(seen.some(({ cuts }) => cuts.length > 0)).toBe(true);
  expect(seen.some(({ nodes }) => nodes.some(({ registers }) => registers.size > 0))).toBe(true);
  expect(seen.some(({ nodes }) => nodes.some(({ snapshotIndex }) => snapshotIndex > 0))).toBe(true);
});
