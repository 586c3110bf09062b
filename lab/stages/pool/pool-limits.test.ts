/**
 * The expected numbers follow from these rules. Of each limit, 15 % stays free. A node is expected to need 1.25 times
 * its measured peak, and for the first 15 s at least 192 MiB of memory. A cluster has three nodes.
 */
import { afterEach, beforeEach, expect, jest, test } from '@jest/globals';
import { mebibyte, type Resource } from '../../os/limits/machine.ts';
import { PoolLimits, type Lease } from './pool-limits.ts';
import { FakeMachine, nodes } from './testdata/fake-machine.ts';

/** More clusters than any of the limits here allows. */
const many = 30;
const small = () => ({ memory: 10 * mebibyte, cores: 0.01 });
const rising = (value: number, min: number, max: number): number => Math.min(max, Math.max(min, value));

beforeEach(() => void jest.useFakeTimers());
afterEach(() => void jest.useRealTimers());

test('a machine with room for the assumed size of all nodes is filled at once', () => {
  // 90 nodes of 192 MiB need 17,280 MiB.
  using machine = new FakeMachine({ node: small, has: { memory: 24_000 * mebibyte } });
  expect([machine.runFor(5, many), machine.pool.limitedBy]).toEqual([many, undefined]);
});

test('on a small machine, the pool grows once the nodes have been measured, and blames no limit', () => {
  using machine = new FakeMachine({ node: small, has: { memory: 2_000 * mebibyte } });
  // Of the usable 1,700 MiB, two clusters are assumed to need 1,152, and three 1,728.
  expect(machine.runFor(14, many)).toBe(2);
  // Then each needs only 37.5 MiB.
  expect([machine.runFor(10, many), machine.pool.limitedBy]).toEqual([many, undefined]);
});

test.each<{ resource: Resource; total: number; perNode: number; clusters: number }>([
  // 1,700 MiB are usable, and a cluster needs 3 × 1.25 × 100 = 375.
  { resource: 'memory', total: 2_000 * mebibyte, perNode: 100 * mebibyte, clusters: 4 },
  // 850 MiB are usable, and a cluster needs 225.
  { resource: 'disk', total: 1_000 * mebibyte, perNode: 60 * mebibyte, clusters: 3 },
  // 340 threads are usable, and a cluster needs 150.
  { resource: 'threads', total: 400, perNode: 40, clusters: 2 },
  // 850 files are usable, and a cluster needs 187.5.
  { resource: 'files', total: 1_000, perNode: 50, clusters: 4 },
])(
  'the limit on $resource allows $clusters clusters, and is named',
  ({ resource, total, perNode, clusters }) => {
    using machine = new FakeMachine({ node: () => ({ [resource]: perNode }), has: { [resource]: total } });
    machine.runFor(1, 1);
    expect([machine.runFor(60, many), machine.pool.limitedBy]).toEqual([clusters, resource]);
    expect(machine).toMatchObject({ revoked: [], wasOverLimit: false });
  },
);

test('nodes that are small in their first seconds do not make the pool admit too many', () => {
  const node = (age: number) => ({ memory: rising(20 * (age - 4), 10, 100) * mebibyte });
  using machine = new FakeMachine({ node, has: { memory: 2_000 * mebibyte } });
  // As many as of nodes that have their 100 MiB from the start.
  expect(machine.runFor(60, many)).toBe(4);
  expect(machine).toMatchObject({ revoked: [], wasOverLimit: false });
});

test('if the nodes grow after they were measured, the youngest clusters make room', () => {
  const node = (age: number) => ({ memory: rising(5 * age, 100, 250) * mebibyte });
  using machine = new FakeMachine({ node, has: { memory: 3_000 * mebibyte } });
  // 2,550 MiB are usable, and a cluster seems to need 375.
  expect(machine.runFor(19, many)).toBe(6);
  // A cluster ends up with 750 MiB. Running ones may take half of the reserve too, and so 2,775 MiB.
  expect(machine.runFor(40, many)).toBe(3);
  expect(machine).toMatchObject({ revoked: [6, 5, 4], wasOverLimit: false });
});

test('nodes that cannot be seen are assumed to grow for 15 s, and then count by the free memory', () => {
  const node = () => ({ memory: 100 * mebibyte });
  using machine = new FakeMachine({ node, has: { memory: 2_000 * mebibyte }, isVisible: false });
  // Four clusters leave 500 of the usable 1,700 MiB, and a further one is assumed to need 576.
  expect([machine.runFor(90, many), machine.pool.limitedBy, machine.wasOverLimit]).toEqual([
    4,
    'memory',
    false,
  ]);
});

test('one cluster runs even if it exceeds a limit', () => {
  using machine = new FakeMachine({ node: () => ({ threads: 40 }), has: { threads: 100 } });
  expect([machine.runFor(60, many), machine.revoked]).toEqual([1, []]);
});

test.each([
  // The nodes may use 1.5 of the cores, and a cluster uses 0.45.
  [2, 3],
  [0.4, 1],
])('on %d cores, %i clusters of busy nodes run, and no limit is named', (cores, clusters) => {
  using machine = new FakeMachine({ node: () => ({ cores: 0.15 }), has: { cores } });
  // The first 10 s of a node count as its start.
  machine.runFor(20, 1);
  expect([machine.runFor(40, many), machine.pool.limitedBy]).toEqual([clusters, undefined]);
});

test.each([
  [2, 1],
  [8, 2],
])(
  'an engine with room for %i nodes runs %i clusters, however large this machine is',
  (nodesMax, clusters) => {
    const idle = () => ({ limits: [], processes: [] });
    using pool = new PoolLimits({ cores: 2, nodesMax, name: 'the engine' }, idle, 64);
    const leases: Lease[] = [];
    while (leases.length < many && pool.admits()) leases.push(pool.lease({ nodes, voters: nodes }));
    expect([leases.length, pool.limitedBy]).toEqual([clusters, 'the engine']);
  },
);
