/** A past moment looks the same as when it was the present. */
import { expect, test } from '@jest/globals';
import type { Moment } from '../results/diagram/moment.ts';
import { Moments } from './moments.ts';
import { simulate } from './sim-run.ts';

test('going back shows the former state, and the logs are those that the nodes tell of', async () => {
  let moments = new Moments([]);
  const seen: Moment[] = [];
  const options = { seed: 7, nodes: 5, durationMs: 20_000, rate: 40 };
  await simulate(options, undefined, (cluster) => {
    moments = new Moments(cluster.nodes);
    let events = 0;
    cluster.onEvent((event, atNs) => {
      // The present before the first event of an instant is that of the instant before.
      const last = seen.at(-1);
      events += 1;
      if (events % 397 === 0 && last?.atNs !== atNs - 1) seen.push(moments.at(atNs - 1));
      moments.take(event, atNs);
      if (event.kind !== 'status') return;
      const node = moments.at(atNs).nodes.find(({ id }) => id === event.node);
      if (node !== undefined && node.lastIndex !== event.status.lastLogIndex)
        throw new Error(`${node.id} ends at ${node.lastIndex}, and says ${event.status.lastLogIndex}`);
    });
  });
  expect(seen.length).toBeGreaterThan(10);
  for (const before of seen) {
    const { nodes, cuts, passages } = moments.at(before.atNs);
    expect(nodes).toEqual(before.nodes);
    expect(cuts).toEqual(before.cuts);
    expect(passages.map(({ id }) => id)).toEqual(before.passages.map(({ id }) => id));
  }
  expect(seen.some(({ cuts }) => cuts.length > 0)).toBe(true);
  expect(seen.some(({ nodes }) => nodes.some(({ registers }) => registers.size > 0))).toBe(true);
  expect(seen.some(({ nodes }) => nodes.some(({ snapshotIndex }) => snapshotIndex > 0))).toBe(true);
});
