import { afterEach, beforeEach, expect, jest, test } from '@jest/globals';
import { mebibyte, type Limit, type Resource } from '../../os/limits/machine.ts';
import { PoolLimits, type Lease } from './pool-limits.ts';

/** What one node uses at an age in seconds. `cores` is what it would use of an idle machine. */
type Store = (age: number) => Partial<Record<Resource | 'cores', number>>;

const nodes = ['n1', 'n2', 'n3'];
const ample = { memory: 2 ** 40, disk: 2 ** 40, threads: 1e6, files: 1e6 };
const tickMs = 100;

beforeEach(() => void jest.useFakeTimers());
afterEach(() => void jest.useRealTimers());

/** Runs a pool for a minute, after a probe of one cluster for `probeSeconds`. Its clusters never end by themselves. */
function simulate(store: Store, totals: Partial<typeof ample>, { cores = 2, probeSeconds = 1 } = {}) {
  let clusters: { readonly id: number; readonly sinceMs: number; readonly lease: Lease }[] = [];
  const uses = () =>
    clusters.flatMap(({ id, sinceMs }) =>
      nodes.map((_, at) => ({ ...store((performance.now() - sinceMs) / 1_000), tag: 10 * id + at })),
    );
  const usedOf = (resource: Resource | 'cores'): number =>
    uses().reduce((sum, use) => sum + (use[resource] ?? 0), 0);
  const limits = (): Limit[] =>
    (Object.entries({ ...ample, ...totals }) as [Resource, number][]).map(([resource, total]) => {
      return { resource, name: resource, total, free: total - usedOf(resource) };
    });
  using pool = new PoolLimits(
    undefined,
    () => ({
      limits: limits(),
      openFiles: 24 + usedOf('files'),
      dataBytes: uses().map(({ disk = 0 }) => disk),
      processes: uses().map(({ tag, memory = 0, threads = 1, cores: wanted = 0 }) => {
        const cpuMs = 500 * wanted * Math.min(1, cores / usedOf('cores'));
        return { pid: tag, owner: tag, memory, threads, cpuMs };
      }),
    }),
    cores,
  );
  const [sizes, revoked]: [number[], number[]] = [[], []];
  let [started, isOverLimit] = [0, false];
  for (let ms = 0; ms < 60_000; ms += tickMs) {
    if (clusters.length < (ms < 1_000 * probeSeconds ? 1 : 30) && pool.admits())
      clusters.push({
        id: started++,
        sinceMs: performance.now(),
        lease: pool.lease({ nodes, voters: nodes }),
      });
    jest.advanceTimersByTime(tickMs);
    isOverLimit ||= limits().some(({ free }) => free < 0);
    for (const { id, lease } of clusters.filter((each) => each.lease.revoked.aborted)) {
      revoked.push(id);
      lease[Symbol.dispose]();
    }
    clusters = clusters.filter(({ id }) => !revoked.includes(id));
    if (ms % 1_000 === 0) sizes.push(clusters.length);
  }
  return { sizes, last: clusters.length, revoked, isOverLimit, limitedBy: pool.limitedBy };
}

const small: Store = () => ({ memory: 10 * mebibyte, disk: mebibyte, threads: 8, files: 20, cores: 0.01 });

test('a small store fills the pool within seconds', () => {
  const { sizes, limitedBy } = simulate(small, { memory: 24_000 * mebibyte });
  expect([sizes[5], limitedBy]).toEqual([30, undefined]);
});

test('the pool grows beyond its first assumption once the nodes have been measured', () => {
  const { sizes, last, limitedBy } = simulate(small, { memory: 2_048 * mebibyte });
  expect([sizes[3], last, limitedBy]).toEqual([3, 30, undefined]);
});

test.each<[Resource, number, Store, number]>([
  [
    'memory',
    2_048 * mebibyte,
    (age) => ({ memory: Math.min(130, Math.max(10, 20 * (age - 4))) * mebibyte }),
    4,
  ],
  ['disk', 2_048 * mebibyte, () => ({ disk: 128 * mebibyte }), 3],
  ['threads', 400, () => ({ threads: 40 }), 2],
  ['files', 1_024, () => ({ files: 50 }), 4],
])('the pool stays within the limit on %s, and names it', (resource, total, store, last) => {
  expect(simulate(store, { [resource]: total })).toMatchObject({
    last,
    revoked: [],
    isOverLimit: false,
    limitedBy: resource,
  });
});

test('if the nodes grow late, the youngest clusters make room', () => {
  const late: Store = (age) => ({ memory: Math.min(250, Math.max(100, 5 * age)) * mebibyte });
  const { revoked, last, isOverLimit } = simulate(late, { memory: 4_096 * mebibyte });
  expect({ last, isOverLimit }).toEqual({ last: 5, isOverLimit: false });
  expect(revoked).toEqual([8, 7, 6, 5]);
});

test('one cluster always runs', () => {
  expect(simulate(() => ({ threads: 40 }), { threads: 100 })).toMatchObject({ last: 1, revoked: [] });
});

test.each([
  [2, 3],
  [0.4, 1],
])('on %d cores, %i clusters of busy nodes run', (cores, last) => {
  const busy = simulate(() => ({ cores: 0.15 }), {}, { cores, probeSeconds: 20 });
  expect(busy).toMatchObject({ last, limitedBy: undefined });
});

test.each([
  [2, 1],
  [8, 2],
])(
  'an engine with room for %i nodes runs %i clusters, however large this machine is',
  (nodesMax, clusters) => {
    const idle = () => ({ limits: [], openFiles: 0, dataBytes: [], processes: [] });
    using pool = new PoolLimits({ cores: 2, nodesMax, name: 'the engine' }, idle, 64);
    const leases: Lease[] = [];
    while (leases.length < 10 && pool.admits()) leases.push(pool.lease({ nodes, voters: nodes }));
    expect([leases.length, pool.limitedBy]).toEqual([clusters, 'the engine']);
  },
);
