import { expect, test } from '@jest/globals';
import { AdapterEndpoint } from '../../adapters/adapter-endpoint.ts';
import type { Adapter, NodeHandle } from '../../adapters/adapter.ts';
import { clientListeners } from '../../adapters/client-program/client-events.ts';
import { ExchangeLog } from '../../adapters/transcript.ts';
import { NodeStartError, type Cluster, type ClusterOptions, type NodeExit } from '../../cluster/cluster.ts';
import type { BuiltNode } from '../../hosts/choose-cluster.ts';
import { LabError } from '../../support/lab-error.ts';
import { describeSetupProblem, type SetupProblem } from './setup-error.ts';
import { withAdapterCheck } from './with-adapter-check.ts';

const voters = ['n1', 'n2', 'n3'];
const token = 'token';
const leads = ({ id }: NodeHandle): boolean => id === 'n2';

/** A correct adapter for a store in memory, with the leader n2. */
function memoryAdapter() {
  const data = new Map<string, string>();
  return {
    launch: () => ({}),
    read: (_, key) => Promise.resolve(data.get(key) ?? null),
    write: (_, key, value) => Promise.resolve(void data.set(key, value)),
    compareAndSet: (_, key, from, to) =>
      Promise.resolve((data.get(key) ?? null) === from && data.set(key, to).has(key)),
    status: (node) => Promise.resolve({ role: leads(node) ? 'leader' : 'follower' }),
  } satisfies Adapter;
}

type Change = (right: ReturnType<typeof memoryAdapter>, nowMs: () => number) => Partial<Adapter>;

/** Returns a checked cluster whose clock advances only by sleeping. */
function create(
  change: Change,
  overrides: Partial<Cluster> = {},
  onProgress?: (text: string) => void,
  kind = 'command',
): Promise<Cluster> {
  let nowMs = 0;
  const right = memoryAdapter();
  const adapter = { ...right, ...change(right, () => nowMs) };
  const port = { origin: 'http://unused', send: () => Promise.reject(new Error('unused')) };
  const cluster: Partial<Cluster> = {
    token,
    clock: { nowNs: () => nowMs * 1e6, sleep: (ms) => Promise.resolve(void (nowMs += 5 * ms)) },
    start: () => Promise.resolve(),
    onExit: () => undefined,
    output: (node) => Promise.resolve(`output of ${node}`),
    peerBytesSent: () => Promise.resolve(new Map(voters.map((node) => [node, 1]))),
    endpoint: (id) => new AdapterEndpoint(adapter, { id, token, client: port, peer: port, joins: undefined }),
    [Symbol.asyncDispose]: () => Promise.resolve(),
    ...overrides,
  };
  const node = {
    spec: { adapter, program: { kind } },
    create: () => Promise.resolve(cluster),
  } as unknown as BuiltNode;
  const options: Partial<ClusterOptions> = { voters, electionMs: [150, 300] };
  return withAdapterCheck(node, new AbortController().signal, 'operations', onProgress).create(
    options as ClusterOptions,
  );
}

const startAll = (cluster: Cluster) => Promise.all(voters.map((node) => cluster.start(node)));

/** Records an HTTP response, and returns `result` or throws it. */
function respond<T>(status: number, body: string, result: T | Error): Promise<T> {
  ExchangeLog.current?.add('GET /path', Promise.resolve({ status, body }));
  return result instanceof Error ? Promise.reject(result) : Promise.resolve(result);
}

const fail = (status = 500) => respond<never>(status, 'the body', new Error('failed'));
const following: Adapter['status'] = (node) =>
  Promise.resolve({ role: leads(node) ? 'leader' : 'follower', leader: 'n2' });
const onlyLeader: Change = (right) => ({
  read: (node, key) => (leads(node) ? right.read(node, key) : fail()),
  write: (node, ...rest) => (leads(node) ? right.write(node, ...rest) : fail()),
  compareAndSet: (node, ...rest) => (leads(node) ? right.compareAndSet(node, ...rest) : fail()),
});
const appending =
  (separator: string): Change =>
  (right) => ({
    append: async (node, key, value) =>
      right.write(node, key, [(await right.read(node, key)) ?? [], value].flat().join(separator)),
  });
const followersMiss =
  (body: string): Change =>
  (right) => ({
    status: following,
    read: async (node, key) =>
      leads(node)
        ? ((await right.read(node, key)) ?? respond(404, 'no key', null))
        : respond(404, body, null),
  });

test.each<[string, Change]>([
  ['every node serves', () => ({})],
  ['only the leader serves', onlyLeader],
  ['it appends', appending('')],
  [
    'the first election is slow',
    (right, nowMs) => ({ write: (...all) => (nowMs() < 40_000 ? fail() : right.write(...all)) }),
  ],
  [
    'the nodes serve only after the startMs of the adapter',
    (right, nowMs) => ({
      startMs: 100_000,
      write: (...all) => (nowMs() < 90_000 ? fail() : right.write(...all)),
    }),
  ],
  [
    'the store loses its first writes',
    (right, nowMs) => ({ write: (...all) => (nowMs() < 3_000 ? Promise.resolve() : right.write(...all)) }),
  ],
  [
    'followers lag',
    (right, nowMs) => ({
      read: (node, key) => (leads(node) || nowMs() > 5_000 ? right.read(node, key) : Promise.resolve(null)),
    }),
  ],
  ['members never apply a write', followersMiss('no key')],
  ['compare-and-set is unsupported', () => ({ compareAndSet: (node) => node.refuse('unsupported', '') })],
  ['the status names only the leader', () => ({ status: () => Promise.resolve({ leader: 'n2' }) })],
])('the adapter is accepted if %s', async (_, change) => {
  await using cluster = await create(change);
  await expect(startAll(cluster)).resolves.toHaveLength(3);
});

test.each<[string, SetupProblem, Change]>([
  ['no leader', 'no-write', () => ({ write: () => fail() })],
  [
    'an unrecognized success',
    'unseen-success',
    (right) => ({ write: (...all) => right.write(...all).then(() => fail(200)) }),
  ],
  ['an append with a separator', 'append', appending(',')],
  ['a failing read', 'no-read', () => ({ read: () => fail(404) })],
  ['a wrong URL that reads as missing', 'lost-write', () => ({ read: () => Promise.resolve(null) })],
  [
    'an undecoded value',
    'wrong-value',
    (right) => ({ read: async (...all) => JSON.stringify(await right.read(...all)) }),
  ],
  [
    'an empty value for a missing key',
    'missing-key',
    (right) => ({ read: async (...all) => (await right.read(...all)) ?? '' }),
  ],
  [
    'an error for a missing key',
    'missing-key',
    (right) => ({ read: async (...all) => (await right.read(...all)) ?? fail(404) }),
  ],
  [
    'a fixed key',
    'shared-key',
    (right) => ({
      read: (node) => right.read(node, 'k'),
      write: (node, _, value) => right.write(node, 'k', value),
    }),
  ],
  [
    'a write that only creates',
    'overwrite',
    (right) => ({
      write: async (node, key, value) => {
        await right.compareAndSet(node, key, null, value);
      },
    }),
  ],
  [
    "a follower's error as a success",
    'lost-write',
    (right) => ({
      write: (node, ...rest) => (node.id === 'n3' ? Promise.resolve() : right.write(node, ...rest)),
    }),
  ],
  [
    "a follower's error as a value",
    'wrong-value',
    (right) => ({
      read: (node, key) => (leads(node) ? right.read(node, key) : Promise.resolve('not leader')),
    }),
  ],
  ["a follower's error as a missing key", 'not-replicated', followersMiss('not leader')],
  [
    "a follower's error as a mismatch",
    'cas',
    (right) => ({
      compareAndSet: async (node, ...rest) => leads(node) && right.compareAndSet(node, ...rest),
    }),
  ],
  [
    'separate clusters',
    'not-replicated',
    (right) => ({
      read: (node, key) => right.read(node, node.id + key),
      write: (node, key, value) => right.write(node, node.id + key, value),
    }),
  ],
  ['no condition', 'cas', () => ({ compareAndSet: () => Promise.resolve(true) })],
  ['a failing compare-and-set', 'cas', () => ({ compareAndSet: () => fail() })],
  ['only leaders', 'status', () => ({ status: () => Promise.resolve({ role: 'leader' }) })],
  ['only followers', 'status', () => ({ status: () => Promise.resolve({ role: 'follower' }) })],
  ['an address as the leader', 'status', () => ({ status: () => Promise.resolve({ leader: 'n2:7000' }) })],
  ['an unparsed term', 'status', () => ({ status: () => Promise.resolve({ leader: 'n2', term: NaN }) })],
])('%s is the set-up error %s', async (_, problem, change) => {
  await using cluster = await create(change);
  await expect(startAll(cluster)).rejects.toMatchObject({ code: 'usage', problem });
});

test('a wrong URL is reported early, with the request and the response', async () => {
  await using cluster = await create(() => ({ write: () => fail(404) }));
  await expect(startAll(cluster)).rejects.toThrow(/GET \/path\n.*404 the body/);
  expect(cluster.clock.nowNs()).toBe(5e9);
});

test('a node that rejects everything and talks to no peer has not joined', async () => {
  await using cluster = await create(onlyLeader, {
    peerBytesSent: () => Promise.resolve(new Map([['n3', 0]])),
  });
  await expect(startAll(cluster)).rejects.toMatchObject({
    problem: 'not-joined',
    message: expect.stringContaining('output of n3'),
  });
});

test.each([false, true])(
  "failed starts and exits are the store's only after the check: %s",
  async (isChecked) => {
    const error = new NodeStartError('n1', 'exited', 'n1 exited', 'unknown flag');
    const listeners: ((exit: NodeExit) => void)[] = [];
    let starts = isChecked ? voters.length : 0;
    await using cluster = await create(() => ({}), {
      start: () => (starts-- > 0 ? Promise.resolve() : Promise.reject(error)),
      onExit: (listener) => void listeners.push(listener),
    });
    const exits: NodeExit[] = [];
    cluster.onExit((exit) => exits.push(exit));
    if (isChecked) await startAll(cluster);
    await expect(cluster.start('n1')).rejects.toMatchObject(
      isChecked
        ? { name: error.name }
        : { problem: 'exited', message: expect.stringContaining(error.output) },
    );
    for (const listener of listeners) listener({ node: 'n2', code: 1, signal: null, output: '' });
    expect(exits).toHaveLength(isChecked ? 1 : 0);
  },
);

test("a crash during the check is the store's, and ends the check", async () => {
  const crash = { node: 'n2', code: null, signal: 'SIGABRT', output: '' };
  const listeners: ((exit: NodeExit) => void)[] = [];
  const read = (): Promise<never> => {
    for (const listener of listeners.splice(0)) listener(crash);
    return fail();
  };
  await using cluster = await create(() => ({ read }), {
    onExit: (listener) => void listeners.push(listener),
  });
  const exits: NodeExit[] = [];
  cluster.onExit((exit) => exits.push(exit));
  await startAll(cluster);
  expect(exits).toEqual([crash]);
});

test('the set-up says what it waits for, and goes on soon after the joiners are promoted', async () => {
  let isCut = false;
  const links = { impose: () => (isCut = true), lift: () => (isCut = false) } as unknown as Cluster['links'];
  const shown: string[] = [];
  await using cluster = await create(
    (right, nowMs) => ({
      startsInOrder: true,
      write: (node, ...rest) =>
        nowMs() === 0 || (isCut && (node.id === 'n1') === nowMs() > 20_000)
          ? fail()
          : right.write(node, ...rest),
    }),
    { links },
    (text) => shown.push(text),
  );
  await startAll(cluster);
  expect(cluster.clock.nowNs()).toBeLessThan(30e9);
  expect(shown[0]).toContain('n1, n2, n3');
  expect(shown.join()).toContain(describeSetupProblem('no-write'));
  expect(shown).toContainEqual(expect.stringMatching(/voters.*without n1/));
});

test('a failure of the client program is a set-up error at first, and later a failure of the cluster', async () => {
  const error = new LabError('environment', 'a stack trace');
  await using early = await create(() => ({}));
  clientListeners.get(token)?.onFailure(error);
  await expect(startAll(early)).rejects.toMatchObject({ code: 'usage', message: error.message });
  await using late = await create(() => ({}));
  await startAll(late);
  clientListeners.get(token)?.onFailure(error);
  expect(await late.failure).toBe(error);
});

test.each([
  [20_000, 'accepted'],
  [Infinity, 'not-voters'],
])('joiners that become voters after %d ms are %s', async (promotedMs, expected) => {
  const faults = new Set<string>();
  const links = {
    impose: (name: string) => Promise.resolve(void faults.add(name)),
    lift: (name: string) => Promise.resolve(void faults.delete(name)),
  } as unknown as Cluster['links'];
  await using cluster = await create(
    (right, nowMs) => ({
      startsInOrder: true,
      write: (...all) => (faults.size > 0 && nowMs() < promotedMs ? fail() : right.write(...all)),
    }),
    { links },
  );
  const outcome = await startAll(cluster).then(
    () => 'accepted',
    (error: unknown) => (error as { problem: string }).problem,
  );
  expect([outcome, faults.size]).toEqual([expected, 0]);
  expect(cluster.clock.nowNs()).toBeGreaterThanOrEqual(20e9);
});

test.each([
  ['compose', true],
  ['command', false],
])('the error for a node of a %s that has not joined suggests "services": %s', async (kind, isSuggested) => {
  await using cluster = await create(followersMiss('not a member'), {}, undefined, kind);
  const error = (await startAll(cluster).catch((error: unknown) => error)) as LabError;
  expect(error).toMatchObject({ problem: 'not-replicated' });
  expect(error.message.includes('"services"')).toBe(isSuggested);
});
