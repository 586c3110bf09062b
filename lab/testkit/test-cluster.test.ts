/** Scripted tests, with the simulator behind the cluster API. */
import { AssertionError } from 'node:assert';
import { describe, expect, test } from '@jest/globals';
import { lowThroughput } from '../check/notes/low-throughput.ts';
import { historyEventSchema } from '../formats/history/history.ts';
import { isScripted } from '../formats/history/operations.ts';
import { expectGolden } from '../support/testing/golden.ts';
import { checkRecoversWithin } from './history-checks.ts';
import {
  assertLinearizable,
  assertOneLeaderPerTerm,
  assertRecoversWithin,
  PreconditionError,
  runWorkload,
  type TestCluster,
} from './index.ts';
import { simulatedCluster } from './testdata/simulated-cluster.ts';

function followerOf({ nodes }: TestCluster, leader: string): string {
  return leader === nodes[0] ? 'n2' : 'n1';
}

describe('a scripted operation', () => {
  test('returns its result, is recorded, and its key is read again at the end', async () => {
    await using cluster = await simulatedCluster();
    const client = cluster.client(await cluster.leader());
    expect(await client.read('x')).toEqual({ outcome: 'ok', value: null });
    expect(await client.cas('x', null, '1')).toEqual({ outcome: 'ok', swapped: true });
    expect(await client.cas('x', '0', '2')).toEqual({ outcome: 'ok', swapped: false, value: '1' });
    expect(await Promise.all([client.write('x', '3'), client.write('y', '')])).toEqual([
      { outcome: 'ok' },
      { outcome: 'ok' },
    ]);
    const history = await cluster.history();
    expect(await cluster.history()).toBe(history);
    expect(history.verdict).toBe('pass');
    assertLinearizable(history);
    assertOneLeaderPerTerm(history);
    const scripted = history.history.filter(isScripted);
    expect(scripted.map((event) => historyEventSchema.parse(event).f)).toEqual([
      'read',
      'cas',
      'cas',
      'write',
      'write',
    ]);
    expect(scripted[0]?.index).toBeGreaterThan(
      history.judgement.facts.phases.get('faults')?.index ?? Infinity,
    );
    expect(history.history.findLast((event) => 'key' in event && event.key === 'x')).toMatchObject({
      f: 'read',
      value: '3',
    });
  });

  test('goes only to its node, and is refused or unknown if that node cannot serve it', async () => {
    await using cluster = await simulatedCluster({ variant: 'only-leader-serves' });
    const { node: leader } = await cluster.writeAtLeader('x');
    const follower = followerOf(cluster, leader);
    expect(await cluster.client(follower).write('x', '1')).toMatchObject({
      outcome: 'refused',
      error: expect.stringMatching(/^503 /),
    });
    await cluster.kill(follower);
    expect(await cluster.client(follower).read('x')).toEqual({ outcome: 'refused', error: 'not-sent' });
    await cluster.pause(leader);
    const client = cluster.client(leader, { timeoutMs: 50 });
    expect(await client.write('x', '2')).toEqual({ outcome: 'unknown', error: 'timeout' });
    expect(await client.read('x')).toEqual({ outcome: 'unknown', error: 'timeout' });
    assertLinearizable(await cluster.history());
  });

  test('can run before and during a workload', async () => {
    await using cluster = await simulatedCluster();
    const { node, value } = await cluster.writeAtLeader('x');
    await cluster.sleep(12_000);
    const history = await runWorkload(cluster, {
      rate: 20,
      durationMs: 300,
      async during() {
        expect(await cluster.client(node).read('x')).toEqual({ outcome: 'ok', value });
        await expect(cluster.history()).rejects.toMatchObject({ code: 'usage' });
      },
    });
    expect(history.verdict).toBe('pass');
    expect(await cluster.history()).toBe(history);
  });

  test('is rejected if its node, key, value or timeout is invalid, or the run has ended', async () => {
    await using cluster = await simulatedCluster();
    const usage = { code: 'usage' };
    const client = cluster.client('n1');
    expect(() => cluster.client('n7')).toThrow(/n7.*n1, n2, n3/);
    expect(() => cluster.client('n1', { timeoutMs: NaN })).toThrow('timeoutMs');
    await expect(client.read('a/b')).rejects.toMatchObject(usage);
    await expect(client.write('x', 1 as never)).rejects.toMatchObject(usage);
    await expect(client.cas('x', undefined as never, '1')).rejects.toMatchObject(usage);
    await cluster.history();
    await expect(client.read('x')).rejects.toMatchObject({ code: 'interrupted' });
  });
});

describe('a test without a workload', () => {
  test('passes although it sends no requests for a long time, or during its faults', async () => {
    await using cluster = await simulatedCluster();
    await cluster.writeAtLeader('x');
    await cluster.sleep(12_000);
    await cluster.kill('all');
    const history = await cluster.history();
    expect(history.verdict).toBe('pass');
    expect(lowThroughput(history.judgement.facts)).toBeUndefined();
    assertRecoversWithin(history, 2_000);
    expect(checkRecoversWithin(history, 1).outcome).toBe('failed');
  });

  test('is not blamed for an outage on the evidence of one request to each node', async () => {
    await using cluster = await simulatedCluster();
    await cluster.writeAtLeader('x');
    await cluster.sleep(3_000);
    await Promise.all(
      cluster.nodes.map((node) => cluster.client(node, { timeoutMs: 0.001 }).write('y', node)),
    );
    await cluster.sleep(3_000);
    expect((await cluster.history()).verdict).toBe('pass');
  });

  test('is not blamed for a late recovery if it sent no write after the heal', async () => {
    await using cluster = await simulatedCluster();
    await cluster.partition((await cluster.writeAtLeader('x')).node);
    await cluster.sleep(1_000);
    await cluster.heal();
    await cluster.sleep(3_000);
    expect(checkRecoversWithin(await cluster.history(), 2_000).outcome).toBe('inconclusive');
  });

  test('is inconclusive if none of its own writes succeeded', async () => {
    await using cluster = await simulatedCluster({ variant: 'only-leader-serves' });
    await cluster.client(followerOf(cluster, await cluster.leader())).write('x', '1');
    const history = await cluster.history();
    expect(history.verdict).toBe('undecided');
    expect(() => assertLinearizable(history)).toThrow(/^inconclusive: .*scripted-writes/s);
  });

  test('gets the evidence of a violation from its next step, and from its assertion', async () => {
    await using cluster = await simulatedCluster({ mutant: 'reads-at-followers' });
    const follower = followerOf(cluster, await cluster.leader());
    await cluster.partition(follower);
    const { value } = await cluster.writeAtLeader('x');
    await cluster.client(follower).read('x');
    await expect(cluster.heal()).rejects.toThrow(new RegExp(`${value}.*report\\.html`, 's'));
    const history = await cluster.history();
    expect(() => assertLinearizable(history)).toThrow(AssertionError);
    expect(() => assertLinearizable(history)).toThrow(value);
  });
});

test('status returns a fresh status, or undefined for a node that is down', async () => {
  await using cluster = await simulatedCluster();
  const leader = await cluster.leader();
  const { commitIndex = Infinity } = (await cluster.status(leader)) ?? {};
  await cluster.writeAtLeader('x');
  expect((await cluster.status(leader))?.commitIndex).toBeGreaterThan(commitIndex);
  await cluster.kill(leader);
  expect(await cluster.status(leader)).toBeUndefined();
});

test('waitFor returns the value of its condition, or times out with the latest statuses', async () => {
  await using cluster = await simulatedCluster();
  const values = [undefined, null, false, 0];
  expect(await cluster.waitFor('a value', () => values.shift())).toBe(0);
  const hanging = cluster.waitFor('a response', () => new Promise(() => undefined), { timeoutMs: 100 });
  await expect(hanging).rejects.toBeInstanceOf(PreconditionError);
  await cluster.writeAtLeader('x');
  await cluster.kill('n1');
  await cluster.pause('n2');
  const error = await cluster
    .waitFor('n1 to restart', () => cluster.status('n1'), { timeoutMs: 2_000 })
    .catch((thrown: unknown) => thrown);
  expect(error).toBeInstanceOf(PreconditionError);
  expectGolden(`${(error as Error).message}\n`, new URL('testdata/timeout.golden.txt', import.meta.url));
});
