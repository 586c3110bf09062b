import { expect, test } from '@jest/globals';
import type { Membership } from '../../formats/history/history.ts';
import type { NodeHandle, Members } from './adapter.ts';
import { Joins } from './joins.ts';
import { Refusal } from './refusal.ts';

const node = (id: string): NodeHandle => ({ id, leftMs: 100 }) as NodeHandle;

/** A system of three voters, and a record of the acts on its nodes. */
function system(changes: Partial<Members> = {}) {
  let now: Membership = { voters: ['n1', 'n2', 'n3'], learners: [] };
  const done: string[] = [];
  const act = (what: string) => (one: string) => Promise.resolve(void done.push(`${what} ${one}`));
  const without = (one: string): Membership => ({
    voters: now.voters.filter((other) => other !== one),
    learners: now.learners.filter((other) => other !== one),
  });
  const become = (next: Membership) => Promise.resolve(void (now = next));
  const members: Members = {
    list: () => Promise.resolve(now),
    add: (_node, one) => become({ ...now, learners: [...now.learners, one] }),
    promote: (_node, one) => become({ ...without(one), voters: [...now.voters, one] }),
    remove: (_node, one) => become(without(one)),
    ...changes,
  };
  const hands = {
    ...{ names: new Map([['n4', 'n4:7004']]), start: act('start'), wipe: act('wipe'), end: act('end') },
    expectEnd: (one: string) => void done.push(`expectExit ${one}`),
    isReached: () => Promise.resolve(true),
  };
  return { joins: new Joins(members, now.voters, hands), members, hands, done };
}

const applied = (appliedIndex: number) =>
  Promise.resolve({ role: 'follower', leader: null, appliedIndex } as const);

const four = { voters: ['n1', 'n2', 'n3', 'n4'], learners: [] };
const three = { voters: ['n1', 'n2', 'n3'], learners: [] };

test('a newcomer waits until it is added, and is told who is there', async () => {
  const { joins, done } = system();
  await joins.start('n4');
  expect(done).toEqual([]);
  expect(await joins.standing(node('n4'), applied(0))).toMatchObject({ voters: [], configIndex: 0 });
  expect(await joins.change(node('n1'), four)).toMatchObject({ ...four, index: 2 });
  expect(done).toEqual(['wipe n4', 'start n4']);
  expect(joins.seatOf('n4')).toEqual({ members: four.voters, joins: true });
  expect(joins.seatOf('n1')).toMatchObject({ joins: false });
});

test('a newcomer that no leader has reached stays a learner, also if the system would promote it', async () => {
  const { joins, members, hands } = system();
  const hurried = { ...node('n1'), leftMs: 1 };
  hands.isReached = () => Promise.resolve(false);
  await joins.start('n4');
  await expect(joins.change(hurried, four)).rejects.toMatchObject({
    type: 'change-in-progress',
    message: expect.stringContaining('n4'),
  });
  expect(await members.list(hurried)).toEqual({ ...three, learners: ['n4'] });
  hands.isReached = () => Promise.resolve(true);
  expect(await joins.change(hurried, four)).toMatchObject(four);
});

test('a removed node ends, waits, and comes back with an empty disk', async () => {
  const { joins, done } = system();
  for (const one of three.voters) await joins.start(one);
  done.length = 0;
  const two = { voters: ['n1', 'n2'], learners: [] };
  const { index } = await joins.change(node('n1'), two);
  await joins.start('n3');
  expect(done).toEqual(['expectExit n3', 'end n3']);
  const back = await joins.change(node('n1'), three);
  expect(done.slice(2)).toEqual(['wipe n3', 'start n3']);
  expect(back.index).toBeGreaterThan(index);
});

test('a refused change leaves a newcomer where it is', async () => {
  const { joins, done } = system({
    add: () => Promise.reject(new Refusal('change-in-progress', 'not now')),
  });
  await joins.start('n4');
  await expect(joins.change(node('n1'), four)).rejects.toThrow('not now');
  await joins.start('n4');
  expect(done).toEqual([]);
});

test('a newcomer starts although nobody heard that it was added', async () => {
  const { joins, members, done } = system();
  const add = members.add.bind(members);
  Object.assign(members, {
    async add(...given: Parameters<typeof add>) {
      await add(...given);
      throw new Error('no answer');
    },
  });
  await joins.start('n4');
  await expect(joins.change(node('n1'), four)).rejects.toThrow('no answer');
  expect(await joins.change(node('n2'), four)).toMatchObject(four);
  expect(done).toEqual(['wipe n4', 'start n4']);
});

test('a newcomer waits as long as no member lists it, and starts when one does', async () => {
  const { joins, members, done } = system({ add: () => Promise.reject(new Error('no answer')) });
  await expect(joins.change(node('n1'), four)).rejects.toThrow('no answer');
  await joins.start('n4');
  await joins.standing(node('n1'), applied(1));
  expect(done).toEqual([]);
  Object.assign(members, { list: () => Promise.resolve({ voters: three.voters, learners: ['n4'] }) });
  await joins.standing(node('n1'), applied(2));
  await new Promise(setImmediate);
  expect(done).toEqual(['wipe n4', 'start n4']);
});

test('a newcomer that ends, since a member has not heard of it yet, is started again', async () => {
  const { joins, hands, done } = system();
  const start = hands.start;
  let fails = 2;
  hands.start = (one) => (fails-- > 0 ? Promise.reject(new Error('member count is unequal')) : start(one));
  await joins.start('n4');
  expect(await joins.change(node('n1'), four)).toMatchObject(four);
  expect(done).toEqual(['wipe n4', 'wipe n4', 'wipe n4', 'start n4']);
});

test('a newcomer that was removed again is not started, although a member still lists it', async () => {
  const { joins, members, done } = system({ add: () => Promise.reject(new Error('no answer')) });
  await joins.start('n4');
  await expect(joins.change(node('n1'), four)).rejects.toThrow('no answer');
  const late = { voters: three.voters, learners: ['n4'] };
  Object.assign(members, { list: () => Promise.resolve(late) });
  await joins.change(node('n1'), three);
  await joins.standing(node('n2'), applied(1));
  await new Promise(setImmediate);
  expect(done).not.toContain('start n4');
});

test('a newcomer that is removed while it starts is not started again', async () => {
  const { joins, members, hands, done } = system({ add: () => Promise.reject(new Error('no answer')) });
  const starting = Promise.withResolvers<undefined>();
  hands.start = (one) => {
    done.push(`start ${one}`);
    return starting.promise;
  };
  await expect(joins.change(node('n1'), four)).rejects.toThrow('no answer');
  void joins.start('n4');
  const late = { voters: three.voters, learners: ['n4'] };
  Object.assign(members, { list: () => Promise.resolve(late) });
  await joins.standing(node('n1'), applied(1));
  await joins.change(node('n1'), three);
  starting.reject(new Error('it was ended'));
  await new Promise((done) => setTimeout(done, 100));
  expect(done.filter((one) => one === 'start n4')).toHaveLength(1);
});

test('a second request is refused until the first has ended', async () => {
  const { joins } = system();
  await joins.start('n4');
  const first = joins.change(node('n1'), four);
  await expect(joins.change(node('n2'), four)).rejects.toMatchObject({ type: 'change-in-progress' });
  expect(await first).toMatchObject(four);
  expect(await joins.change(node('n2'), three)).toMatchObject(three);
});

test('two nodes come back one after the other if the system allows one learner', async () => {
  const { joins, members, done } = system();
  const add = members.add.bind(members);
  Object.assign(members, {
    async add(...given: Parameters<typeof add>) {
      const { learners } = await members.list(given[0]);
      if (learners.length > 0) throw new Refusal('change-in-progress', 'too many learners');
      await add(...given);
    },
  });
  for (const one of three.voters) await joins.start(one);
  await joins.change(node('n1'), { voters: ['n1'], learners: [] });
  for (const one of ['n2', 'n3']) await joins.start(one);
  done.length = 0;
  expect(await joins.change(node('n1'), three)).toMatchObject(three);
  expect(done).toEqual(['wipe n2', 'start n2', 'wipe n3', 'start n3']);
});

test('a node that missed a change and its undoing is as far as the others once it has applied as much', async () => {
  const { joins } = system();
  const indexOf = async (id: string, appliedIndex: number) =>
    (await joins.standing(node(id), applied(appliedIndex))).configIndex;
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

test('a removed node is started again if all begin anew', async () => {
  const { joins, done } = system();
  await joins.change(node('n1'), { voters: ['n1', 'n2'], learners: [] });
  joins.beginAnew();
  done.length = 0;
  await joins.start('n3');
  expect(done).toEqual(['start n3']);
  expect(joins.seatOf('n3')).toEqual({ members: three.voters, joins: false });
});
