import { expect, test } from '@jest/globals';
import type { Membership } from '../formats/history/history.ts';
import type { NodeHandle, FullMembers } from './adapter.ts';
import { JoinCoordinator } from './join-coordinator.ts';
import { Refusal } from './refusal.ts';

const node = (id: string): NodeHandle => ({ id, leftMs: 60_000 }) as NodeHandle;

/** Returns a fake system of three voters. `done` records the starts, wipes and kills of its nodes. */
function system(changes: Partial<FullMembers> = {}) {
  let now: Membership = { voters: ['n1', 'n2', 'n3'], learners: [] };
  const done: string[] = [];
  const running = new Set<string>();
  const act = (what: string) => (id: string) => Promise.resolve(void done.push(`${what} ${id}`));
  const without = (id: string): Membership => ({
    voters: now.voters.filter((other) => other !== id),
    learners: now.learners.filter((other) => other !== id),
  });
  const become = (next: Membership) => Promise.resolve(void (now = next));
  const members: FullMembers = {
    list: () => Promise.resolve(now),
    add: (_node, id) => become({ ...now, learners: [...now.learners, id] }),
    promote: (_node, id) => become({ ...without(id), voters: [...now.voters, id] }),
    remove: (_node, id) => become(without(id)),
    ...changes,
  };
  const control = {
    names: new Map([['n4', 'n4:7004']]),
    start: (id: string) => {
      running.add(id);
      return act('start')(id);
    },
    wipe: act('wipe'),
    kill: (id: string) => (running.delete(id) ? act('kill')(id) : Promise.resolve()),
    expectExit: (id: string) => void done.push(`expectExit ${id}`),
    isReached: () => Promise.resolve(true),
  };
  return { joins: new JoinCoordinator(members, now.voters, control), members, control, done };
}

const applied = (appliedIndex: number) =>
  Promise.resolve({ role: 'follower', leader: null, appliedIndex } as const);

const four = { voters: ['n1', 'n2', 'n3', 'n4'], learners: [] };
const three = { voters: ['n1', 'n2', 'n3'], learners: [] };

test('starts a new node only after it is added, and gives it the member list', async () => {
  const { joins, done } = system();
  await joins.start('n4');
  expect(done).toEqual([]);
  expect(await joins.membership(node('n4'), applied(0))).toMatchObject({ voters: [], configIndex: 0 });
  expect(await joins.change(node('n1'), four)).toMatchObject({ ...four, index: 2 });
  expect(done).toEqual(['wipe n4', 'start n4']);
  expect(joins.launchMembershipOf('n4')).toEqual({ members: four.voters, joins: true });
  expect(joins.launchMembershipOf('n1')).toMatchObject({ joins: false });
});

test('does not promote a learner before a leader has contacted it, even if the system would', async () => {
  const { joins, members, control } = system();
  const hurried = { ...node('n1'), leftMs: 1 };
  control.isReached = () => Promise.resolve(false);
  await joins.start('n4');
  await expect(joins.change(hurried, four)).rejects.toMatchObject({
    type: 'change-in-progress',
    message: expect.stringContaining('n4'),
  });
  expect(await members.list(hurried)).toEqual({ ...three, learners: ['n4'] });
  control.isReached = () => Promise.resolve(true);
  expect(await joins.change(hurried, four)).toMatchObject(four);
});

test('kills a removed node, and restarts it with an empty disk when it is added again', async () => {
  const { joins, done } = system();
  for (const id of three.voters) await joins.start(id);
  done.length = 0;
  const two = { voters: ['n1', 'n2'], learners: [] };
  const { index } = await joins.change(node('n1'), two);
  await joins.start('n3');
  expect(done).toEqual(['expectExit n3', 'kill n3']);
  const back = await joins.change(node('n1'), three);
  expect(done.slice(2)).toEqual(['wipe n3', 'start n3']);
  expect(back.index).toBeGreaterThan(index);
});

test('does not start the new node if adding it is refused', async () => {
  const { joins, done } = system({
    add: () => Promise.reject(new Refusal('change-in-progress', 'not now')),
  });
  await joins.start('n4');
  await expect(joins.change(node('n1'), four)).rejects.toThrow('not now');
  await joins.start('n4');
  expect(done).toEqual([]);
});

test('starts a new node that was added, although the response was lost', async () => {
  const { joins, members, done } = system();
  const add = members.add.bind(members);
  Object.assign(members, {
    async add(...given: Parameters<typeof add>) {
      await add(...given);
      throw new Error('timeout');
    },
  });
  await joins.start('n4');
  await expect(joins.change(node('n1'), four)).rejects.toThrow('timeout');
  expect(await joins.change(node('n2'), four)).toMatchObject(four);
  expect(done).toEqual(['wipe n4', 'start n4']);
});

test('starts a new node as soon as a member lists it, and not before', async () => {
  const { joins, members, done } = system({ add: () => Promise.reject(new Error('timeout')) });
  await expect(joins.change(node('n1'), four)).rejects.toThrow('timeout');
  await joins.start('n4');
  await joins.membership(node('n1'), applied(1));
  expect(done).toEqual([]);
  Object.assign(members, { list: () => Promise.resolve({ voters: three.voters, learners: ['n4'] }) });
  await joins.membership(node('n1'), applied(2));
  await new Promise(setImmediate);
  expect(done).toEqual(['wipe n4', 'start n4']);
});

test('restarts a new node that exits because a member does not know it yet', async () => {
  const { joins, control, done } = system();
  const start = control.start;
  let fails = 2;
  control.start = (id) => (fails-- > 0 ? Promise.reject(new Error('member count is unequal')) : start(id));
  await joins.start('n4');
  expect(await joins.change(node('n1'), four)).toMatchObject(four);
  expect(done).toEqual(['wipe n4', 'wipe n4', 'wipe n4', 'start n4']);
});

test('does not start a new node that was removed again, although a lagging member still lists it', async () => {
  const { joins, members, done } = system({ add: () => Promise.reject(new Error('timeout')) });
  await joins.start('n4');
  await expect(joins.change(node('n1'), four)).rejects.toThrow('timeout');
  const late = { voters: three.voters, learners: ['n4'] };
  Object.assign(members, { list: () => Promise.resolve(late) });
  await joins.change(node('n1'), three);
  await joins.membership(node('n2'), applied(1));
  await new Promise(setImmediate);
  expect(done).not.toContain('start n4');
});

test('does not restart a new node that is removed while it is starting', async () => {
  const { joins, members, control, done } = system({ add: () => Promise.reject(new Error('timeout')) });
  const starting = Promise.withResolvers<undefined>();
  control.start = (id) => {
    done.push(`start ${id}`);
    return starting.promise;
  };
  await expect(joins.change(node('n1'), four)).rejects.toThrow('timeout');
  void joins.start('n4');
  const late = { voters: three.voters, learners: ['n4'] };
  Object.assign(members, { list: () => Promise.resolve(late) });
  await joins.membership(node('n1'), applied(1));
  await joins.change(node('n1'), three);
  starting.reject(new Error('killed'));
  await new Promise((done) => setTimeout(done, 100));
  expect(done.filter((id) => id === 'start n4')).toHaveLength(1);
});

test('refuses a second change while the first is in progress', async () => {
  const { joins } = system();
  await joins.start('n4');
  const first = joins.change(node('n1'), four);
  await expect(joins.change(node('n2'), four)).rejects.toMatchObject({ type: 'change-in-progress' });
  expect(await first).toMatchObject(four);
  expect(await joins.change(node('n2'), three)).toMatchObject(three);
});

test('adds two nodes one after the other if the system allows only one learner', async () => {
  const { joins, members, done } = system();
  const add = members.add.bind(members);
  Object.assign(members, {
    async add(...given: Parameters<typeof add>) {
      const { learners } = await members.list(given[0]);
      if (learners.length > 0) throw new Refusal('change-in-progress', 'too many learners');
      await add(...given);
    },
  });
  for (const id of three.voters) await joins.start(id);
  await joins.change(node('n1'), { voters: ['n1'], learners: [] });
  for (const id of ['n2', 'n3']) await joins.start(id);
  done.length = 0;
  expect(await joins.change(node('n1'), three)).toMatchObject(three);
  expect(done).toEqual(['wipe n2', 'start n2', 'wipe n3', 'start n3']);
});

test('uses the applied index to decide whether a node has seen a change and its reversal', async () => {
  const { joins } = system();
  const indexOf = async (id: string, appliedIndex: number) =>
    (await joins.membership(node(id), applied(appliedIndex))).configIndex;
  expect(await indexOf('n3', 1)).toBe(0);
  await joins.start('n4');
  await joins.change(node('n1'), four);
  expect(await indexOf('n1', 10)).toBe(2);
  const { index } = await joins.change(node('n1'), three);
  expect(await indexOf('n1', 20)).toBe(index);
  expect(await indexOf('n1', 21)).toBe(index);
  expect(await indexOf('n3', 9)).toBe(0);
  expect(await indexOf('n3', 21)).toBe(index);
});

test('starts a removed node again after a reset', async () => {
  const { joins, done } = system();
  await joins.change(node('n1'), { voters: ['n1', 'n2'], learners: [] });
  joins.reset();
  done.length = 0;
  await joins.start('n3');
  expect(done).toEqual(['start n3']);
  expect(joins.launchMembershipOf('n3')).toEqual({ members: three.voters, joins: false });
});

test('a new node whose start hangs does not block its removal', async () => {
  const { joins, control } = system();
  control.start = () => new Promise(() => undefined);
  await joins.start('n4');
  await expect(joins.change({ ...node('n1'), leftMs: 1 }, four)).rejects.not.toBeInstanceOf(Refusal);
  expect(await joins.change(node('n1'), three)).toMatchObject(three);
});

test('a new node that was killed in its first start begins again with an empty disk', async () => {
  const { joins, control, done } = system();
  const { start } = control;
  control.start = (id) => {
    joins.onNodeDown(id);
    return Promise.reject(new Error('killed'));
  };
  await joins.start('n4');
  await expect(joins.change(node('n1'), four)).rejects.toThrow('killed');
  control.start = start;
  await joins.start('n4');
  await joins.change(node('n1'), four);
  expect(done).toEqual(['wipe n4', 'wipe n4', 'start n4']);
});

test('kills a node whose removal got no response, before it joins again', async () => {
  const { joins, members, done } = system();
  const remove = members.remove.bind(members);
  members.remove = (...given) => remove(...given).then(() => Promise.reject(new Error('timeout')));
  await joins.start('n3');
  await expect(joins.change(node('n1'), { voters: ['n1', 'n2'], learners: [] })).rejects.toThrow('timeout');
  await joins.change(node('n1'), three);
  expect(done.slice(-3)).toEqual(['kill n3', 'wipe n3', 'start n3']);
});

test('restarts a killed member with its data, once its removal turns out to be lost', async () => {
  const { joins, done } = system({ remove: () => Promise.reject(new Error('timeout')) });
  await expect(joins.change(node('n1'), { voters: ['n1', 'n2'], learners: [] })).rejects.toThrow('timeout');
  joins.onNodeDown('n3');
  await joins.start('n3');
  expect(done).toEqual(['expectExit n3']);
  await joins.change(node('n1'), three);
  await joins.change(node('n1'), three);
  expect(done).toEqual(['expectExit n3', 'start n3']);
});
