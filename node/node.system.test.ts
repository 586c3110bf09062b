/** Tests of real node processes on loopback: crashes, pauses and restarts must not lose state. */
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, expect, test as inTurn } from '@jest/globals';
import { waitForExit, TestCluster, until } from './testing/processes.ts';

/** The tests mostly wait, so they run concurrently. Each cluster has its own ports. */
const test = inTurn.concurrent;

/** The peer protocols: the node's own binary frames, and the JSON RPCs of `docs/reference/rpc.md`. */
const protocols = [
  ['binary frames', 'off'],
  ['JSON RPCs', 'on'],
] as const;

describe('three nodes', () => {
  test.each(protocols)(
    'using %s serve requests on every node, survive a leader crash, and converge after its restart',
    async (_, RAFT_RPC) => {
      await using cluster = await TestCluster.start(3, { environment: { RAFT_RPC } });
      await cluster.write('n1', 'x', 'first');
      for (const id of cluster.ids) expect(await cluster.read(id, 'x')).toBe('first');
      const swap = await cluster.call('n2', 'POST', '/registers/x/cas', { from: 'first', to: 'second' });
      expect(swap).toEqual({ status: 200, body: { swapped: true } });

      const key = { 'idempotency-key': 'client/1' };
      const request = { from: 'second', to: 'third' };
      const first = await cluster.call('n3', 'POST', '/registers/x/cas', request, key);
      expect(first.body).toEqual({ swapped: true });

      const killed = await cluster.leader();
      const { term = 0 } = (await cluster.status(killed)) ?? {};
      await cluster.signal(killed, 'SIGKILL');
      const next = await cluster.leader();
      const other = cluster.ids.find((id) => id !== killed && id !== next) ?? '';
      expect(await cluster.read(other, 'x')).toBe('third');
      await cluster.write(other, 'x', 'fourth');
      // A retry on another node, under a new leader, gets the same response and has no effect.
      const again = await cluster.call(next, 'POST', '/registers/x/cas', request, key);
      expect(again).toEqual({ status: 200, body: { swapped: true } });
      expect(await cluster.read(next, 'x')).toBe('fourth');

      await cluster.start(killed);
      expect((await cluster.status(killed))?.term).toBeGreaterThanOrEqual(term);
      expect(await cluster.read(killed, 'x')).toBe('fourth');
      await until('all nodes have applied the same entries', async () => {
        const statuses = await Promise.all(cluster.ids.map((id) => cluster.status(id)));
        return new Set(statuses.map((status) => `${status?.appliedIndex} ${status?.appliedHash}`)).size === 1;
      });
    },
  );

  test('keep acknowledged writes when all are killed, unlike the mutant forgets-log', async () => {
    const killAll = async (mutant?: string): Promise<unknown> => {
      await using cluster = await TestCluster.start(3, { mutant });
      await cluster.write('n1', 'x', 'kept');
      const { term = 0 } = (await cluster.status('n1')) ?? {};
      await Promise.all(cluster.ids.map((id) => cluster.signal(id, 'SIGKILL')));
      await Promise.all(cluster.ids.map((id) => cluster.start(id)));
      expect((await cluster.status('n1'))?.term).toBeGreaterThanOrEqual(term);
      return await cluster.read('n2', 'x');
    };
    expect(await killAll()).toBe('kept');
    expect(await killAll('forgets-log')).toBeNull();
  });

  test.each(protocols)(
    'using %s compact their logs, and a lagging node catches up from a snapshot that includes client sessions',
    async (_, RAFT_RPC) => {
      const environment = { RAFT_SNAPSHOT_ENTRIES: '20', RAFT_RPC };
      await using cluster = await TestCluster.start(3, { environment });
      const key = { 'idempotency-key': 'client/7' };
      const swap = { from: null, to: 'once' };
      await cluster.call('n1', 'POST', '/registers/x/cas', swap, key);
      const away = cluster.ids.find((id) => id !== 'n1') ?? '';
      await cluster.signal(away, 'SIGKILL');
      for (let count = 1; count <= 100; count += 1) await cluster.write('n1', 'y', `value ${count}`);
      await cluster.start(away);
      await until('the lagging node has installed a snapshot', async () => {
        return ((await cluster.status(away))?.snapshotsInstalled ?? 0) > 0;
      });
      expect(await cluster.read(away, 'y')).toBe('value 100');

      // After all nodes restart, the installed state must be recovered from disk.
      await Promise.all(cluster.ids.map((id) => cluster.signal(id, 'SIGKILL')));
      await Promise.all(cluster.ids.map((id) => cluster.start(id)));
      expect(await cluster.read(away, 'y')).toBe('value 100');
      await cluster.write('n1', 'x', 'twice');
      const again = await cluster.call(away, 'POST', '/registers/x/cas', swap, key);
      expect(again.body).toEqual({ swapped: true });
      expect(await cluster.read(away, 'x')).toBe('twice');

      const before = (await cluster.status('n1'))?.snapshotIndex ?? 0;
      const token = { authorization: 'Bearer test-token' };
      expect((await cluster.call('n1', 'POST', '/snapshot', undefined, token)).status).toBe(202);
      await until(
        'n1 has compacted',
        async () => ((await cluster.status('n1'))?.snapshotIndex ?? 0) > before,
      );
    },
  );

  test.each(protocols)(
    'using %s lose no data in single and joint membership changes',
    async (_, RAFT_RPC) => {
      const environment = { RAFT_SNAPSHOT_ENTRIES: '20', RAFT_RPC };
      await using cluster = await TestCluster.start(5, { voters: ['n1', 'n2', 'n3'], environment });
      for (let count = 1; count <= 50; count += 1) await cluster.write('n1', 'x', `value ${count}`);
      const token = { authorization: 'Bearer test-token' };
      const change = async (voters: readonly string[]): Promise<void> => {
        await until(`the voters are ${voters.join(', ')}`, async () => {
          const { body } = await cluster.call(await cluster.leader(), 'GET', '/membership');
          if (body.joint === null && String(body.voters) === String(voters)) return true;
          const headers = { ...token, 'if-match': `"${String(body.index)}"` };
          const target = { voters, learners: [] };
          const leader = await cluster.leader();
          const response = await cluster.call(leader, 'PUT', '/membership', target, headers, 30_000);
          return response.status === 200 && String(response.body.voters) === String(voters);
        });
      };

      await cluster.start('n4');
      await change(['n1', 'n2', 'n3', 'n4']);
      expect((await cluster.status('n4'))?.snapshotsInstalled).toBe(1);
      await cluster.start('n5');
      const old = ['n1', 'n2', 'n3'];
      await change(['n4', 'n5']);
      await until('n4 or n5 leads', async () => ['n4', 'n5'].includes(await cluster.leader(old)));
      await Promise.all(old.map((id) => cluster.signal(id, 'SIGKILL')));
      expect(await cluster.read('n5', 'x')).toBe('value 50');
      await cluster.write('n4', 'x', 'after');

      const leader = await cluster.leader(old);
      const to = leader === 'n4' ? 'n5' : 'n4';
      expect((await cluster.call(leader, 'POST', '/leader', { to }, token)).status).toBe(200);
      expect(await cluster.leader(old)).toBe(to);
      expect(await cluster.read(leader, 'x')).toBe('after');
    },
  );

  test('transfer leadership on SIGTERM, without waiting for an election timeout', async () => {
    // The election timeout is longer than the time a request waits for a leader, so the write below
    // succeeds only if leadership was transferred.
    await using cluster = await TestCluster.start(3, { environment: { RAFT_ELECTION_MS: '3000-4000' } });
    const leader = await cluster.leader();
    const other = cluster.ids.find((id) => id !== leader) ?? '';
    await cluster.write(other, 'x', 'before');
    expect(await cluster.signal(leader, 'SIGTERM')).toBe(0);
    const write = await cluster.call(other, 'PUT', '/registers/x', { value: 'after' });
    expect(write.status).toBe(200);

    // A killed leader cannot transfer leadership, so the same write now fails.
    await cluster.start(leader);
    const next = await cluster.leader();
    await cluster.signal(next, 'SIGKILL');
    const witness = cluster.ids.find((id) => id !== next) ?? '';
    const late = await cluster.call(witness, 'PUT', '/registers/x', { value: 'late' });
    expect(late.status).not.toBe(200);
  });

  test.each(['off', 'on'])(
    'serve no stale read from a leader that was paused, with leases %s',
    async (leases) => {
      await using cluster = await TestCluster.start(3, { environment: { RAFT_LEASE_READS: leases } });
      await cluster.write('n1', 'x', 'old');
      const sleeper = await cluster.leader();
      await cluster.signal(sleeper, 'SIGSTOP');
      const next = await cluster.leader([sleeper]);
      await cluster.write(next, 'x', 'new');
      // The reads are queued before the paused leader can learn that it was deposed.
      const pending = Array.from({ length: 20 }, () => cluster.call(sleeper, 'GET', '/registers/x'));
      await new Promise((resolve) => setTimeout(resolve, 200));
      await cluster.signal(sleeper, 'SIGCONT');
      for (const { status, body } of await Promise.all(pending)) {
        expect([status, body.value]).toEqual(status === 200 ? [200, 'new'] : [503, undefined]);
      }
    },
  );

  test('complete no read or write without a quorum, unlike the mutants stale-reads and early-ack', async () => {
    const alone = async (mutant?: string): Promise<{ read: number; write: number }> => {
      await using cluster = await TestCluster.start(3, { mutant });
      await cluster.write('n1', 'x', 'before');
      const leader = await cluster.leader();
      for (const id of cluster.ids) if (id !== leader) await cluster.signal(id, 'SIGSTOP');
      const [read, write] = await Promise.all([
        cluster.call(leader, 'GET', '/registers/x'),
        cluster.call(leader, 'PUT', '/registers/x', { value: 'lonely' }),
      ]);
      return { read: read.status, write: write.status };
    };
    expect(await alone()).toEqual({ read: 503, write: 504 });
    expect(await alone('stale-reads')).toEqual({ read: 200, write: 504 });
    expect(await alone('early-ack')).toEqual({ read: 503, write: 200 });
  });
});

describe('one node', () => {
  test('exits cleanly on SIGTERM and recovers its state on restart', async () => {
    await using cluster = await TestCluster.start(1);
    await cluster.write('n1', 'x', 'kept');
    expect(await cluster.signal('n1', 'SIGTERM')).toBe(0);
    await cluster.start('n1');
    expect(await cluster.read('n1', 'x')).toBe('kept');
  });

  test('refuses to start in a data directory that another node uses', async () => {
    await using cluster = await TestCluster.start(2, { voters: ['n1'] });
    expect(await waitForExit(await cluster.spawn('n2', { RAFT_DATA: cluster.dataDirectory('n1') }))).toBe(1);
    expect(cluster.output('n2')).toContain('"code":"in-use"');
    expect(cluster.output('n2')).toContain(cluster.dataDirectory('n1'));
    await cluster.write('n1', 'x', 'unaffected');
  });

  test('refuses to start with a corrupt log or invalid settings', async () => {
    await using cluster = await TestCluster.start(1);
    await cluster.write('n1', 'x', 'acknowledged');
    await cluster.signal('n1', 'SIGKILL');
    const file = join(cluster.dataDirectory('n1'), 'log', '0000000001.log');
    const bytes = await readFile(file);
    const damaged = Buffer.from(bytes);
    damaged.writeUInt8(damaged.readUInt8(bytes.length - 40) ^ 1, bytes.length - 40);
    await writeFile(file, damaged);
    expect(await waitForExit(await cluster.spawn('n1'))).toBe(1);
    expect(cluster.output('n1')).toMatch(/0000000001\.log, offset \d+:.*checksum/);

    expect(await waitForExit(await cluster.spawn('n1', { RAFT_HEARTBEAT_MS: 'soon' }))).toBe(64);
    expect(cluster.output('n1')).toMatch(/RAFT_HEARTBEAT_MS:.*"soon"/);
  });
});
