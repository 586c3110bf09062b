import { expect, test } from '@jest/globals';
import type { Adapter, LaunchSettings, NodeHandle } from '../../adapters/adapter.ts';
import { neededBy, OrderedStart } from './ordered-start.ts';

/** Starts three nodes at once. Only n1 accepts writes, after it has refused some. */
async function startAll(
  events: string[],
  refusals: number,
  limitMs: number,
  adapter: Pick<Adapter, 'join'> = {},
) {
  using ordered = new OrderedStart(adapter, limitMs);
  let writes = 0;
  const send = (id: string) => {
    const status = id === 'n1' && ++writes > refusals ? 200 : 503;
    if (status === 200) events.push('write');
    if (id !== 'n1' && writes > refusals) events.push('needless write');
    return Promise.resolve({ status, headers: {}, body: '' });
  };
  await Promise.all(
    ['n1', 'n2', 'n3'].map((id) =>
      ordered.start({
        id,
        start: () => Promise.resolve(void events.push(id)),
        settings: () => ({ id }) as LaunchSettings,
        endpoint: { send: () => send(id) },
        handle: () => ({ id }) as NodeHandle,
        hasContactedPeers: () => Promise.resolve(false),
      }),
    ),
  );
}

test('each node starts after a write, and joins before the next one starts', async () => {
  const events: string[] = [];
  let joins = 0;
  await startAll(events, 1, 60_000, {
    join: (first, { id }) =>
      ++joins === 1
        ? Promise.reject(new Error('busy'))
        : Promise.resolve(void events.push(`${id} joins ${first.id}`)),
  });
  expect(events).toEqual(['n1', 'write', 'n2', 'n2 joins n1', 'write', 'n3', 'n3 joins n1']);
});

test('the nodes also start if no write is accepted', async () => {
  const events: string[] = [];
  await startAll(events, Infinity, 0);
  expect(events).toEqual(['n1', 'n2', 'n3']);
});

test('a join that keeps failing is a set-up error', async () => {
  await expect(startAll([], 0, 0, { join: () => Promise.reject(new Error('404')) })).rejects.toMatchObject({
    code: 'usage',
    message: expect.stringMatching(/^n2 .* n1: 404/),
  });
});

/** Returns the events of a start whose timer outlasts the statuses. `leaders` has the results of each node's status polls. */
async function settle(leaders: Record<string, (string | null)[]>, hasContactedPeers: boolean) {
  using ordered = new OrderedStart({ status: () => Promise.resolve({}) }, 60_000, 20_000);
  const events: string[] = [];
  const send = (id: string, path: string) => {
    const leader = path === '/status' ? leaders[id]?.shift() : undefined;
    if (path !== '/status') events.push('write');
    else if (leader !== undefined) events.push(`${id} names ${leader}`);
    return Promise.resolve({
      status: 200,
      headers: {},
      body: JSON.stringify({ id, features: [], leader: leader ?? null }),
    });
  };
  for (const id of Object.keys(leaders))
    await ordered.start({
      id,
      start: () => Promise.resolve(),
      settings: () => ({ id }) as LaunchSettings,
      endpoint: { send: ({ path }) => send(id, path) },
      handle: () => ({ id }) as NodeHandle,
      hasContactedPeers: () => Promise.resolve(hasContactedPeers),
    });
  return events;
}

test('a new node gets no write until it knows the leader of the cluster', async () => {
  expect(await settle({ n1: [null, 'n1'], n2: ['n2', 'n1'] }, false)).toEqual([
    'n1 names null',
    'n1 names n1',
    'write',
    'n2 names n2',
    'n2 names n1',
  ]);
});

test('a joiner that names no leader has settled soon after it has contacted a peer', async () => {
  const unasked = Array.from({ length: 100 }, () => null);
  await settle({ n1: ['n1'], n2: unasked }, true);
  expect(unasked.length).toBeLessThan(100);
  expect(unasked).not.toEqual([]);
});

test.each([
  [{}, []],
  [{ startsInOrder: true }, ['n1']],
  [{ startsInOrder: true, members: { needs: {} } }, []],
  [{ members: { needs: { n2: 'a reason' } } }, ['n2']],
])('an adapter with %j needs %j', (fields, nodes) => {
  expect([...neededBy(fields as Adapter, ['n1', 'n2']).keys()]).toEqual(nodes);
});
