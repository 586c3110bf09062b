import { expect, test } from '@jest/globals';
import { eventually } from '../../support/testing/eventually.ts';
import { Refusal } from '../refusal.ts';
import { exited, fakeStore, voting } from './testdata/fake-store.ts';

const three = voting(1, 2, 3);
const four = voting(1, 2, 3, 4);
const two = voting(1, 2);
const timeout = () => Promise.reject(new Error('timeout'));

test.each([
  [['list', 'add', 'promote', 'remove'], {}, ['add n4', 'empty n4', 'start n4', 'promote n4']],
  [['add', 'remove'], { startsFirst: true }, ['empty n4', 'start n4', 'add n4']],
  [['add', 'set'], { startsFirst: true }, ['empty n4', 'start n4', 'add n4', 'set n1,n2,n3,n4']],
  [['list', 'set'], {}, ['empty n4', 'start n4', 'set n1,n2,n3,n4']],
  [['list', 'remove'], {}, ['empty n4', 'start n4']],
] as const)('adds a voter with %j', async (methods, options, expected) => {
  const { joins, change, done } = await fakeStore(methods, options);
  expect(await joins.serves('n4')).toBe(false);
  expect(await change(four)).toMatchObject(four);
  expect(done).toEqual(expected);
  expect(joins.standingOf('n4')).toBe('member');
  expect(joins.launchMembershipOf('n4')).toEqual({ members: four.voters, joins: true, leader: 'n1' });
  expect(joins.launchMembershipOf('n1')).toEqual({ members: three.voters, joins: false });
});

test('does not promote a learner that no leader has contacted, and can remove it again', async () => {
  const { change, store, done } = await fakeStore();
  store.isReached = false;
  await expect(change(four, 1)).rejects.not.toBeInstanceOf(Refusal);
  await expect(change(four, 1)).rejects.toBeInstanceOf(Refusal);
  expect(await change(three)).toMatchObject(three);
  expect(done).not.toContain('promote n4');
});

test('promotes a learner that serves no read, in a store whose learners name no leader', async () => {
  const { adapter, change } = await fakeStore();
  adapter.read = timeout;
  adapter.status = ({ id }) => Promise.resolve(id === 'n4' ? { role: 'follower' } : { leader: 'n1' });
  expect(await change(four)).toMatchObject(four);
});

test('a new node whose start hangs does not block its removal', async () => {
  const { change, cluster } = await fakeStore();
  cluster.start = () => new Promise(() => undefined);
  await expect(change(four, 1)).rejects.not.toBeInstanceOf(Refusal);
  expect(await change(three)).toMatchObject(three);
});

test('does not start a node whose addition is refused', async () => {
  const { joins, change, done } = await fakeStore(undefined, {
    add: () => Promise.reject(new Refusal('not-leader', '')),
  });
  await expect(change(four)).rejects.toBeInstanceOf(Refusal);
  await joins.start('n4');
  expect(await change(three)).toMatchObject(three);
  expect(done).toEqual([]);
});

test('does not repeat a request whose effect is listed', async () => {
  const { change, store, done } = await fakeStore();
  store.losesResponse = true;
  await expect(change(four)).rejects.toThrow('timeout');
  expect(await change(four)).toMatchObject(four);
  expect(done).toEqual(['add n4', 'empty n4', 'start n4', 'promote n4']);
});

test('a listed removal is certain only after a later write has committed', async () => {
  const { joins, change, store, done } = await fakeStore();
  store.commits = false;
  await expect(change(two)).rejects.not.toBeInstanceOf(Refusal);
  await expect(change(three)).rejects.not.toBeInstanceOf(Refusal);
  expect(done).toEqual(['remove n3']);
  expect(joins.standingOf('n3')).toBe('leaving');
  store.commits = true;
  await change(three);
  expect(done.slice(1)).toEqual(['kill n3', 'add n3', 'empty n3', 'start n3', 'promote n3']);
});

test('an acknowledged request that the list does not show is no change', async () => {
  const { change, done } = await fakeStore(undefined, { remove: () => Promise.resolve() });
  await expect(change(two, 1)).rejects.toThrow('n1, n2, n3, not n1, n2');
  expect(done).toEqual([]);
});

test('without a list, a request that timed out stays open until a repetition succeeds', async () => {
  const { change, members, store, done } = await fakeStore(['add', 'remove']);
  const right = { ...members };
  store.losesResponse = true;
  await expect(change(two)).rejects.toThrow('timeout');
  members.remove = () => Promise.reject(new Refusal('not-leader', ''));
  await expect(change(four)).rejects.not.toBeInstanceOf(Refusal);
  expect(done).toEqual(['remove n3']);
  Object.assign(members, right);
  expect(await change(two)).toMatchObject(two);
  expect(done).toEqual(['remove n3', 'remove n3', 'kill n3']);
});

test('a node that may have been removed may exit, and restarts with its data', async () => {
  const { joins, change, done } = await fakeStore(undefined, { remove: timeout });
  await expect(change(two)).rejects.toThrow('timeout');
  expect(['n2', 'n3'].map((node) => joins.onExit(node))).toEqual([undefined, 'no-member']);
  joins.onNodeDown('n3');
  await joins.start('n3');
  await new Promise(setImmediate);
  expect(done).toEqual(['with-data n3', 'start n3']);
});

test('a node that has exited without leaving is restarted, because only it may take the request', async () => {
  const { joins, change, members, store, done } = await fakeStore(undefined, { remove: timeout });
  await expect(change(two)).rejects.toThrow('timeout');
  joins.onExit('n3');
  Object.assign(members, {
    remove: () => (done.includes('start n3') ? Promise.resolve(void (store.listed = two)) : timeout()),
  });
  await eventually(async () => expect(await change(two)).toMatchObject(two));
  expect(done).toEqual(['with-data n3', 'start n3', 'kill n3']);
});

test('one of two voters that has exited without leaving is restarted, although no leader can list it', async () => {
  const { joins, change, members, done } = await fakeStore();
  await change(two);
  Object.assign(members, { remove: timeout, list: timeout });
  await expect(change(voting(1))).rejects.toThrow('timeout');
  done.length = 0;
  joins.onExit('n2');
  await eventually(async () => {
    await expect(change(voting(1))).rejects.toThrow('timeout');
    expect(done).toEqual(['with-data n2', 'start n2']);
  });
});

test.each([
  [['list', 'add', 'promote', 'remove'], 'empty'],
  [['list', 'add', 'remove'], 'with-data'],
] as const)('with %j, a joiner that fails to start begins again %s', async (methods, disk) => {
  const { change, cluster, done } = await fakeStore(methods);
  const { start } = cluster;
  cluster.start = () => {
    cluster.start = start;
    return Promise.reject(new Error('member count is unequal'));
  };
  await change(four);
  expect(done.slice(1, 4)).toEqual(['empty n4', `${disk} n4`, 'start n4']);
});

test('each failed start of a learner is reported, and the lab is to blame after a second wipe', async () => {
  const { joins, change, cluster } = await fakeStore();
  const { start } = cluster;
  const excuses: unknown[] = [];
  Object.assign(cluster, { onLaunchError: (node: string) => excuses.push(joins.excuseOf(node)) });
  cluster.start = (node) => (excuses.length < 2 ? timeout() : start(node));
  await change(four);
  expect([...excuses, joins.excuseOf('n4')]).toEqual(['no-member', 'wiped', undefined]);
});

test('a name is reused only if there is no spare, and then with its data', async () => {
  const options = { rejoin: 'never', startsFirst: true } as const;
  const open = await fakeStore(['add', 'remove'], options);
  await open.change(two);
  await expect(open.change(three)).rejects.toMatchObject({ type: 'bad-request' });
  const fixed = await fakeStore(['add', 'remove'], options, three.voters);
  await fixed.change(two);
  await fixed.change(three);
  expect(fixed.done).toEqual(['remove n3', 'kill n3', 'with-data n3', 'start n3', 'add n3']);
});

test('clients reach a joiner only when it has the data of the cluster', async () => {
  const { joins, change, store } = await fakeStore(['add', 'remove'], { startsFirst: true, add: timeout });
  store.isReached = false;
  await expect(change(four)).rejects.toThrow('timeout');
  expect(await joins.serves('n4')).toBe(false);
  store.isReached = true;
  expect(await joins.serves('n4')).toBe(true);
});

test('refuses a second change while the first is in progress', async () => {
  const { change } = await fakeStore();
  const first = change(four);
  await expect(change(two)).rejects.toMatchObject({ type: 'change-in-progress' });
  expect(await first).toMatchObject(four);
});

test('promotes one learner before it adds the next', async () => {
  const { change, done } = await fakeStore();
  await change(two);
  await change(four);
  expect(done.filter((line) => /add|promote/.test(line))).toEqual([
    'add n3',
    'promote n3',
    'add n4',
    'promote n4',
  ]);
});

test('starts a removed node again only after a reset', async () => {
  const { joins, change, done } = await fakeStore();
  await change(two);
  await joins.start('n3');
  joins.reset();
  await joins.start('n3');
  expect(done).toEqual(['remove n3', 'kill n3', 'start n3']);
});

test.each(['released', 'added again'])('a removed node keeps running until it is %s', async (end) => {
  const { joins, change, done } = await fakeStore();
  await joins.keepRemoved('n3', true);
  await change(two);
  expect(done).toEqual(['remove n3']);
  await (end === 'released' ? joins.keepRemoved('n3', false) : change(three));
  expect(done[1]).toBe('kill n3');
});

test.each([
  ['the node is removed meanwhile', voting(1, 2), exited, 'fulfilled'],
  ['the node stays a member', voting(1, 2, 3), exited, 'rejected'],
  ['the lab is at fault', voting(1, 2), new Error('no space left'), 'rejected'],
])('a failed restart is judged by whether %s', async (_, to, error, status) => {
  const { joins, change, cluster } = await fakeStore();
  const start = Promise.withResolvers<undefined>();
  cluster.start = () => start.promise;
  joins.onNodeDown('n3');
  const restart = Promise.allSettled([joins.start('n3')]);
  await change(to);
  start.reject(error);
  expect(await restart).toMatchObject([{ status }]);
});

test('a node that is removed before its process exists is killed afterwards', async () => {
  const { joins, change, cluster, done } = await fakeStore();
  const start = Promise.withResolvers<undefined>();
  cluster.start = () => start.promise;
  joins.onNodeDown('n3');
  const restart = joins.start('n3');
  await change(voting(1, 2));
  done.length = 0;
  start.resolve(undefined);
  await restart;
  expect(done).toEqual(['kill n3']);
});
