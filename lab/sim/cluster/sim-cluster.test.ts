/**
 * Runs the tests that every kind of cluster must pass, adapted to virtual time. The versions for real
 * clusters detect link faults with a stub process that sends messages to its peers. The simulator cannot run
 * that stub, so these tests detect link faults through elections and client responses.
 */
import { afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import { Registers } from '@raft-lab/node/registers/registers.ts';
import type { NodeExit } from '../../cluster/cluster.ts';
import type { EndpointResponse, EndpointRequest } from '../../adapters/endpoint.ts';
import type { CutKind, Flow, LinkRule } from '../../network/links.ts';
import { generateConditions, type SimulatedConditions } from '../world/conditions.ts';
import type { SimCluster } from './sim-cluster.ts';
import { referenceCluster } from '../reference/reference-program.ts';
import { mutantNamed } from '../../support/mutants.ts';

const cutKinds: readonly CutKind[] = ['close', 'black-hole', 'hold'];
/**
 * The timeout for each awaited condition. It is generous, because waiting in virtual time costs almost
 * nothing.
 */
const withinMs = 10_000;

/** Conditions without random faults, so that every effect comes from a fault that the test injects. */
const faultFree: SimulatedConditions = {
  network: {
    delayMs: [0.1, 0.2],
    lost: 0,
    duplicated: 0,
    reordered: 0,
    extraDelayMsMax: 0,
    clogsPerMinute: 0,
    clogMsMax: 0,
    reachesNextIncarnation: false,
    appendEntriesMax: Infinity,
  },
  disk: {
    keepsPower: 3 / 4,
    flushMs: [0.1, 0.5],
    slow: 0,
    slowMsMax: 0,
    snapshotMsMax: 0,
    logFileBytesMax: 4_000,
  },
  killDuringWrite: 1 / 2,
  drift: 0,
  startMs: [20, 50],
  churnEveryMs: null,
  snapshotEntries: 20,
  chunkBytes: 2 ** 17,
  wipeEveryMs: null,
};

interface Status {
  readonly role: string;
  readonly term: number;
  readonly leader: string | null;
  readonly appliedIndex: number;
  readonly commitIndex: number;
  readonly snapshotsInstalled: number;
}

describe('sim cluster', () => {
  let cluster: SimCluster;
  let exits: NodeExit[];

  beforeEach(async () => {
    exits = [];
    cluster = referenceCluster({
      seed: 1,
      nodes: ['n1', 'n2', 'n3', 'n4'],
      voters: ['n1', 'n2', 'n3'],
      heartbeatMs: 50,
      electionMs: [150, 300],
      snapshotEntries: 20,
      conditions: faultFree,
    });
    cluster.onExit((exit) => exits.push(exit));
    await Promise.all(['n1', 'n2', 'n3'].map((node) => cluster.start(node)));
  });
  afterEach(() => cluster[Symbol.asyncDispose]());

  const send = (
    node: string,
    request: Partial<EndpointRequest> & Pick<EndpointRequest, 'path'>,
  ): Promise<EndpointResponse> =>
    cluster.endpoint(node, 'clients').send({
      method: 'GET',
      timeoutMs: 2_000,
      ...request,
      headers: { 'content-type': 'application/json', ...request.headers },
    });
  const write = (node: string, value: string): Promise<EndpointResponse> =>
    send(node, { method: 'PUT', path: '/registers/x', body: JSON.stringify({ value }) });
  const read = async (node: string): Promise<unknown> =>
    JSON.parse((await send(node, { path: '/registers/x' })).body);
  const status = async (node: string): Promise<Status> => {
    const response = await cluster
      .endpoint(node, 'observer')
      .send({ method: 'GET', path: '/status', timeoutMs: 2_000 });
    return JSON.parse(response.body) as Status;
  };
  const until = async <T>(probe: () => Promise<T | undefined>): Promise<T> => {
    const untilNs = cluster.clock.nowNs() + withinMs * 1e6;
    while (cluster.clock.nowNs() < untilNs) {
      const seen = await probe();
      if (seen !== undefined) return seen;
      await cluster.clock.sleep(10);
    }
    throw new Error(`The condition was not met within ${withinMs} ms of virtual time.`);
  };
  /** Waits until the given nodes agree on one of them as leader, and returns that node. */
  const leaderOf = (...nodes: readonly string[]): Promise<string> =>
    until(async () => {
      const statuses = await Promise.all(nodes.map(status));
      const [first] = statuses;
      const leader = nodes.find((_node, i) => statuses[i]?.role === 'leader');
      return leader !== undefined &&
        statuses.every((other) => other.leader === leader && other.term === first?.term)
        ? leader
        : undefined;
    });
  const others = (...without: readonly string[]): string[] =>
    ['n1', 'n2', 'n3'].filter((node) => !without.includes(node));
  const cutOf = (kind: CutKind, ...flows: readonly Flow[]): LinkRule[] =>
    flows.map((flow) => ({ flow, effect: { kind } }));

  test('elects a leader, serves registers on every node, and counts the bytes sent', async () => {
    const leader = await leaderOf('n1', 'n2', 'n3');
    expect((await write(leader, 'a')).status).toBe(200);
    for (const node of others()) expect(await read(node)).toEqual({ value: 'a' });
    const swapped = await send(leader, {
      method: 'POST',
      path: '/registers/x/cas',
      body: JSON.stringify({ from: 'a', to: 'b' }),
    });
    expect(JSON.parse(swapped.body)).toEqual({ swapped: true });
    const sent = await cluster.peerBytesSent();
    for (const node of others()) expect(sent.get(node)).toBeGreaterThan(0);
    expect(await cluster.diskBytes(leader)).toBeGreaterThan(0);
  });

  test('a killed node restarts from its disk, and a wiped node restarts empty', async () => {
    await leaderOf('n1', 'n2', 'n3');
    await write('n1', 'kept');
    const { term } = await status('n3');
    await cluster.kill('n3');
    await expect(status('n3')).rejects.toMatchObject({ code: 'not-sent' });
    await cluster.start('n3');
    expect((await status('n3')).term).toBeGreaterThanOrEqual(term);
    await cluster.kill('n1');
    await cluster.kill('n2');
    await cluster.kill('n3');
    await cluster.wipe('n3');
    await cluster.start('n3');
    expect(await status('n3')).toMatchObject({ term: 0, appliedIndex: 0 });
    expect(exits).toEqual([]);
  });

  test('refuses to wipe or start a running node', async () => {
    const refusal = { code: 'environment', message: expect.stringContaining('n1') };
    await expect(cluster.wipe('n1')).rejects.toMatchObject(refusal);
    await expect(cluster.start('n1')).rejects.toMatchObject(refusal);
  });

  test('stops a node gracefully and keeps its output', async () => {
    const before = await cluster.output('n3');
    await cluster.stop('n3');
    const after = await cluster.output('n3');
    expect(before).not.toBe('');
    expect(after.split('\n')).toEqual([...before.split('\n'), expect.stringContaining('n3')]);
    await cluster.start('n3');
    await leaderOf('n1', 'n2', 'n3');
    expect(exits).toEqual([]);
  });

  test('pauses and resumes a node', async () => {
    const leader = await leaderOf('n1', 'n2', 'n3');
    await cluster.pause(leader);
    await expect(status(leader)).rejects.toMatchObject({ code: 'timeout' });
    const next = await leaderOf(...others(leader));
    await cluster.resume(leader);
    expect(await leaderOf('n1', 'n2', 'n3')).toBe(next);
    // A paused node can be killed too.
    await cluster.pause(leader);
    await cluster.kill(leader);
    await cluster.start(leader);
    await leaderOf('n1', 'n2', 'n3');
    expect(exits).toEqual([]);
  });

  test('a short pause does not speed up the clock of a node', async () => {
    const leader = await leaderOf('n1', 'n2', 'n3');
    await cluster.pause(leader);
    await cluster.resume(leader);
    const rounds = new Set<number>();
    cluster.onEvent((event) => {
      if (event.kind === 'sent' && event.message.kind === 'heartbeat') rounds.add(event.message.round);
    });
    await cluster.clock.sleep(1_000);
    expect(Math.abs(rounds.size - 20)).toBeLessThanOrEqual(1);
  });

  test.each(cutKinds)('isolates the leader in both directions and heals the partition: %s', async (kind) => {
    const leader = await leaderOf('n1', 'n2', 'n3');
    const { term } = await status(leader);
    const around = others(leader).flatMap((other) => [
      { from: leader, to: other },
      { from: other, to: leader },
    ]);
    await cluster.links.impose('isolated', cutOf(kind, ...around));
    const next = await leaderOf(...others(leader));
    expect((await write(next, 'after')).status).toBe(200);
    // The isolated node learns nothing of the new term.
    await cluster.clock.sleep(1_000);
    expect((await status(leader)).term).toBe(term);
    await cluster.links.lift('isolated');
    await leaderOf('n1', 'n2', 'n3');
    expect(await read(leader)).toEqual({ value: 'after' });
    if (kind === 'hold') expect(cluster.counts.messagesHeldAndReleased).toBeGreaterThan(0);
  });

  test.each(cutKinds)('cuts one direction only: %s', async (kind) => {
    const leader = await leaderOf('n1', 'n2', 'n3');
    const [cutOff = '', other = ''] = others(leader);
    await write(leader, 'before');
    await cluster.links.impose('one-way', cutOf(kind, { from: leader, to: cutOff }));
    await write(other, 'meanwhile');
    const { appliedIndex } = await status(other);
    // The node can send but not receive. It requests pre-votes, which the others reject because they have a
    // live leader.
    const refused = cluster.counts.preVotesRefused;
    await until(() => Promise.resolve(cluster.counts.preVotesRefused > refused || undefined));
    expect((await status(cutOff)).appliedIndex).toBeLessThan(appliedIndex);
    expect((await status(leader)).role).toBe('leader');
    await cluster.links.lift('one-way');
    expect(await leaderOf('n1', 'n2', 'n3')).toBe(leader);
  });

  test('moves a cut from one node to another', async () => {
    const leader = await leaderOf('n1', 'n2', 'n3');
    const [first = '', other = ''] = others(leader);
    const isolate = (node: string) =>
      cutOf(
        'black-hole',
        ...others(node).flatMap((peer) => [
          { from: node, to: peer },
          { from: peer, to: node },
        ]),
      );
    await cluster.links.impose('cut', isolate(first));
    await write(leader, 'without one');
    await cluster.links.move('cut', isolate(other));
    await write(leader, 'without the other');
    const { appliedIndex } = await status(leader);
    expect((await status(other)).appliedIndex).toBeLessThan(appliedIndex);
    await cluster.links.lift('cut');
    expect(await leaderOf('n1', 'n2', 'n3')).toBe(leader);
    await expect(cluster.links.move('cut', [])).rejects.toThrow(/cut/);
  });

  test('combines overlapping faults, and keeps them active across a restart', async () => {
    const leader = await leaderOf('n1', 'n2', 'n3');
    const [node = ''] = others(leader);
    const flow = { from: leader, to: node };
    await cluster.links.impose('first', cutOf('black-hole', flow));
    await cluster.links.impose('second', cutOf('hold', flow));
    await expect(cluster.links.impose('second', [])).rejects.toThrow(/second/);
    await cluster.links.lift('first');
    await cluster.kill(node);
    await cluster.start(node);
    await cluster.clock.sleep(1_000);
    expect((await status(node)).leader).toBeNull();
    await cluster.links.lift('second');
    await leaderOf('n1', 'n2', 'n3');
    await expect(cluster.links.lift('second')).rejects.toThrow(/second/);
  });

  test('drops client requests and responses, but not those of the observer', async () => {
    const leader = await leaderOf('n1', 'n2', 'n3');
    await cluster.links.impose('requests', cutOf('black-hole', { from: 'clients', to: leader }));
    await expect(write(leader, 'lost')).rejects.toMatchObject({ code: 'timeout' });
    await cluster.links.reset();
    expect(await read(leader)).toEqual({ value: null });

    await cluster.links.impose('responses', cutOf('black-hole', { from: leader, to: 'clients' }));
    await expect(write(leader, 'no response')).rejects.toMatchObject({ code: 'timeout' });
    await cluster.links.reset();
    expect(await read(leader)).toEqual({ value: 'no response' });

    await cluster.links.impose('late', cutOf('hold', { from: 'clients', to: leader }));
    await expect(write(leader, 'late')).rejects.toMatchObject({ code: 'timeout' });
    expect(await read(others(leader)[0] ?? '')).toEqual({ value: 'no response' });
    await cluster.links.reset();
    // The held request is delivered although its client has timed out.
    await until(async () => ((await read(leader)) as { value: string }).value === 'late' || undefined);

    await cluster.links.impose('closed', cutOf('close', { from: 'clients', to: leader }));
    await expect(write(leader, 'closed')).rejects.toMatchObject({ code: 'closed' });
  });

  test('adds latency, limits bandwidth, slices data and resets connections', async () => {
    const leader = await leaderOf('n1', 'n2', 'n3');
    const tookMs = async (): Promise<number> => {
      const beganNs = cluster.clock.nowNs();
      await write(leader, 'x'.repeat(1_000));
      return (cluster.clock.nowNs() - beganNs) / 1e6;
    };
    expect(await tookMs()).toBeLessThan(50);
    const flow = { from: 'clients', to: leader };
    await cluster.links.impose('slow', [{ flow, effect: { kind: 'latency', latencyMs: 300, jitterMs: 0 } }]);
    expect(await tookMs()).toBeGreaterThan(300);
    await cluster.links.reset();
    await cluster.links.impose('narrow', [{ flow, effect: { kind: 'bandwidth', kilobytesPerSecond: 10 } }]);
    expect(await tookMs()).toBeGreaterThan(100);
    await cluster.links.reset();
    const slicer = { kind: 'slicer', averageBytes: 10, variationBytes: 5, delayUs: 1_000 } as const;
    await cluster.links.impose('pieces', [{ flow, effect: slicer }]);
    expect(await tookMs()).toBeGreaterThan(100);
    await cluster.links.reset();
    const slow = { kind: 'latency', latencyMs: 500, jitterMs: 0 } as const;
    await cluster.links.impose('reset', [
      { flow, effect: slow },
      { flow, effect: { kind: 'reset', afterMs: 50 } },
    ]);
    await expect(write(leader, 'torn')).rejects.toMatchObject({ code: 'timeout' });
  });

  test('starts a new node, adds it to the cluster, and catches it up with a snapshot', async () => {
    const leader = await leaderOf('n1', 'n2', 'n3');
    for (let n = 0; n < 60; n += 1) await write(leader, `v${n}`);
    await cluster.start('n4');
    expect((await status('n4')).role).toBe('idle');
    const { index } = JSON.parse((await send(leader, { path: '/membership' })).body) as { index: number };
    const change = { method: 'PUT', path: '/membership', timeoutMs: 10_000 } as const;
    const body = JSON.stringify({ voters: ['n1', 'n2', 'n3', 'n4'], learners: [] });
    expect((await send(leader, { ...change, body })).status).toBe(401);
    const authorization = `Bearer ${cluster.token}`;
    expect((await send(leader, { ...change, body, headers: { authorization } })).status).toBe(428);
    const headers = { authorization, 'if-match': `"${index}"` };
    expect((await send(leader, { ...change, body, headers })).status).toBe(200);
    expect(await read('n4')).toEqual({ value: 'v59' });
    expect((await status('n4')).snapshotsInstalled).toBe(1);
    expect((await send(leader, { ...change, body, headers })).status).toBe(412);
    const transfer = { method: 'POST', path: '/leader', body: '{"to":"n4"}', headers } as const;
    expect((await send(leader, transfer)).status).toBe(200);
    expect((await status('n4')).role).toBe('leader');
  });

  test('advances the clock by the time slept, and stops it on disposal', async () => {
    const before = cluster.clock.nowNs();
    await cluster.clock.sleep(5);
    expect(cluster.clock.nowNs()).toBe(before + 5e6);
    await cluster[Symbol.asyncDispose]();
    const stopped = cluster.clock.nowNs();
    await new Promise((resolve) => setTimeout(resolve, 10));
    expect(cluster.clock.nowNs()).toBe(stopped);
  });

  test('the spare machine becomes a voter, loses its disk, and rejoins under a new name', async () => {
    const changing = referenceCluster({
      seed: 1,
      nodes: ['n1', 'n2', 'n3'],
      voters: ['n1', 'n2', 'n3'],
      heartbeatMs: 50,
      electionMs: [150, 300],
      snapshotEntries: 20,
      conditions: { ...faultFree, churnEveryMs: 200, wipeEveryMs: 2_000 },
    });
    await Promise.all(changing.nodes.map((node) => changing.start(node)));
    await changing.clock.sleep(20_000);
    const { counts } = changing;
    expect(counts.wipes).toBeGreaterThan(2);
    expect(counts.votersWiped).toBeGreaterThan(0);
    expect(counts.crashes).toBe(counts.wipes);
    // A wiped machine rejoins under a new name, so its start does not count as a restart.
    expect(counts.restarts).toBe(0);
    // When the faults stop, the voters of the plan are restored.
    await changing.links.reset();
    await changing.clock.sleep(5_000);
    const response = await changing
      .endpoint('n1', 'observer')
      .send({ method: 'GET', path: '/status', timeoutMs: 2_000 });
    expect(JSON.parse(response.body)).toMatchObject({ voters: ['n1', 'n2', 'n3'], learners: [] });
    expect([...(await changing.peerBytesSent()).keys()].toSorted()).toEqual(['n1', 'n2', 'n3']);
    expect(changing.program.violation).toBeUndefined();
    await changing[Symbol.asyncDispose]();
  });

  test('reports a node that violates an invariant as exited, and names the invariant', async () => {
    const faulty = referenceCluster({
      seed: 1,
      nodes: ['n1', 'n2', 'n3'],
      voters: ['n1', 'n2', 'n3'],
      heartbeatMs: 50,
      electionMs: [150, 300],
      snapshotEntries: 20,
      conditions: generateConditions(2),
      mutant: mutantNamed('says-done-early'),
    });
    const seen: NodeExit[] = [];
    faulty.onExit((exit) => seen.push(exit));
    await Promise.all(faulty.nodes.map((node) => faulty.start(node)));
    await faulty.clock.sleep(5_000);
    expect(faulty.program.violation?.invariant).toBe('durable-before-said');
    expect(seen[0]).toMatchObject({ node: faulty.program.violation?.node, code: 1, signal: null });
    expect(seen[0]?.output).toContain(faulty.program.violation?.message);
    await faulty[Symbol.asyncDispose]();
  });

  test('reports a node that throws an exception while handling a request', async () => {
    class ThrowingRegisters extends Registers {
      override get appliedHash(): string {
        throw new Error('unforeseen');
      }
    }
    const parts = () => ({ createRegisters: () => new ThrowingRegisters() });
    await using faulty = referenceCluster({
      seed: 1,
      nodes: ['n1'],
      voters: [],
      heartbeatMs: 50,
      electionMs: [150, 300],
      snapshotEntries: 20,
      conditions: faultFree,
      mutant: { name: 'no-hash', parts },
    });
    await faulty.start('n1');
    const status = faulty
      .endpoint('n1', 'observer')
      .send({ method: 'GET', path: '/status', timeoutMs: 2_000 });
    await expect(status).rejects.toMatchObject({ code: 'closed' });
    expect(faulty.program.violation).toMatchObject({
      invariant: 'core',
      message: expect.stringContaining('GET /status'),
    });
    expect(await faulty.output('n1')).toContain('unforeseen');
  });
});
