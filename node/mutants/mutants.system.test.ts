/**
 * Runs mutants as real processes. Each scenario exposes one mutant's bug, and also runs against the reference
 * node, which must pass. Mutants of the Raft core are tested in `core/rules.test.ts`.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test as inTurn } from '@jest/globals';
import { TestCluster, until } from '../testing/processes.ts';
import { mutants } from './mutants.ts';

/** The tests mostly wait, so they run concurrently. Each cluster has its own ports. */
const test = inTurn.concurrent;

const names = mutants.map(({ name }) => name);

inTurn('mutant names are unique', () => {
  expect(new Set(names).size).toBe(names.length);
});

inTurn('the README lists only existing mutants', () => {
  const readme = readFileSync(join(import.meta.dirname, 'README.md'), 'utf8');
  const listed = [...readme.matchAll(/^\| `([\w-]+)`/gm)].map(([, name = '']) => name);
  expect(listed).toHaveLength(12);
  expect(listed.filter((name) => !names.includes(name))).toEqual([]);
});

describe('one node', () => {
  test.each([
    [undefined, { swapped: true }],
    ['applies-twice', { swapped: false, value: 'to' }],
  ])('%s: the response to a retried request', async (mutant, expected) => {
    await using cluster = await TestCluster.start(1, { mutant });
    const send = () =>
      cluster.call('n1', 'POST', '/registers/x/cas', { from: null, to: 'to' }, { 'idempotency-key': 'c/1' });
    expect((await send()).body).toEqual({ swapped: true });
    expect((await send()).body).toEqual(expected);
  });

  test.each([
    [undefined, ''],
    ['empty-is-null', null],
  ])('%s: reading back an empty string', async (mutant, expected) => {
    await using cluster = await TestCluster.start(1, { mutant });
    await cluster.write('n1', 'x', '');
    expect(await cluster.read('n1', 'x')).toBe(expected);
  });

  test.each([
    [undefined, 'kept'],
    ['empty-snapshots', null],
  ])('%s: restarting from a snapshot', async (mutant, expected) => {
    await using cluster = await TestCluster.start(1, { mutant });
    await cluster.write('n1', 'x', 'kept');
    const token = { authorization: 'Bearer test-token' };
    await cluster.call('n1', 'POST', '/snapshot', undefined, token);
    await until('it has compacted', async () => ((await cluster.status('n1'))?.snapshotIndex ?? 0) > 1);
    await cluster.signal('n1', 'SIGKILL');
    await cluster.start('n1');
    expect(await cluster.read('n1', 'x')).toBe(expected);
  });
});

test.each([
  [undefined, 504],
  ['denies-appended', 503],
])('%s: a write without a quorum', async (mutant, expected) => {
  await using cluster = await TestCluster.start(3, { mutant });
  const leader = await cluster.leader();
  for (const id of cluster.ids) if (id !== leader) await cluster.signal(id, 'SIGSTOP');
  expect((await cluster.call(leader, 'PUT', '/registers/x', { value: 'lonely' })).status).toBe(expected);
});
