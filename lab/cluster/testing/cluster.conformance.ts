/** The cases that every implementation of `Cluster` passes, on nodes of `testdata/echo-node.mjs`. */
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Cluster, CreateCluster, NodeExit, NodeSource } from '../cluster.ts';
import { testDisks } from './disks.conformance.ts';
import { testLinks } from './links.conformance.ts';
import { EchoClient, lostRequestTimeoutMs, type Trial } from '../testdata/echo-client.ts';
import { eventually } from '../testdata/eventually.ts';

export interface ClusterSubject {
  readonly create: CreateCluster;
  /** Runs `testdata/echo-node.mjs`. */
  readonly source: NodeSource;
  /** Everything that is left of a run on the host, named so that a failure explains itself. */
  readonly leftovers: (runId: string) => Promise<readonly string[]>;
  /** Whether this machine has disks that can lose their power. */
  readonly hasPowerCuts: boolean;
}

/** Far above a counter, and soon written. */
const diskBytesMax = 8 * 2 ** 20;

export function describeCluster(name: string, subject: ClusterSubject): void {
  describe(`${name} cluster`, () => {
    let cluster: Cluster;
    let echo: EchoClient;
    let logDirectory: string;
    const exits: NodeExit[] = [];
    const runId = `conformance-${name}-${process.pid}`;

    const create = (id: string): Promise<Cluster> =>
      subject.create({
        runId: id,
        source: subject.source,
        nodes: ['n1', 'n2', 'n3', 'n4'],
        voters: ['n1', 'n2', 'n3'],
        logDirectory,
        env: { ECHO_GREETING: 'from the caller' },
        heartbeatMs: 50,
        electionMs: [150, 300],
        snapshotEntries: 100,
        readyTimeoutMs: 60_000,
        diskBytesMax,
        powerCuts: true,
      });

    beforeAll(async () => {
      logDirectory = await mkdtemp(join(tmpdir(), 'raft-lab-logs-'));
      cluster = await create(runId);
      cluster.onExit((exit) => exits.push(exit));
      echo = new EchoClient(cluster);
      // n4 may join and is never started by default: the names of RAFT_PEERS are more than those that run.
      await Promise.all(['n1', 'n2', 'n3'].map((node) => cluster.start(node)));
    });

    afterAll(async () => {
      await cluster[Symbol.asyncDispose]();
      await rm(logDirectory, { recursive: true });
    });

    test('gives each node the contract’s environment', async () => {
      const environment = await echo.environment('n2');
      expect(environment).toMatchObject({
        RAFT_ID: 'n2',
        RAFT_VOTERS: 'n1,n2,n3',
        RAFT_HEARTBEAT_MS: '50',
        RAFT_ELECTION_MS: '150-300',
        RAFT_SNAPSHOT_ENTRIES: '100',
        RAFT_CLUSTER_TOKEN: cluster.token,
      });
      expect(cluster.token).toMatch(/^[0-9a-f]{32}$/);
      const peers = environment.RAFT_PEERS?.split(',').map((entry) => entry.split('=')) ?? [];
      expect(peers.map(([peer]) => peer).sort()).toEqual(['n1', 'n2', 'n3', 'n4']);
      // Each address is a link of its own.
      const others = await echo.environment('n1');
      const addresses = [...peers, ...(others.RAFT_PEERS?.split(',').map((entry) => entry.split('=')) ?? [])];
      expect(new Set(addresses.map(([, address]) => address)).size).toBe(8);
    });

    test('joins the nodes and counts what they send', async () => {
      await Promise.all([echo.hears('n1', 'n2'), echo.hears('n2', 'n1'), echo.hears('n3', 'n1')]);
      await eventually(async () => {
        const sent = await cluster.peerBytesSent();
        for (const node of ['n1', 'n2', 'n3']) expect(sent.get(node)).toBeGreaterThan(100);
      });
    });

    const trial = (): Trial => ({ cluster, echo, exits });
    testDisks(trial, subject.hasPowerCuts);
    testLinks(trial);

    test('refuses to wipe or to start a node that runs', async () => {
      await expect(cluster.wipe('n1')).rejects.toThrow(/^n1 .*\brun/);
      await expect(cluster.start('n1')).rejects.toThrow(/^n1 .*\brun/);
    });

    test('stops a node gently and keeps what it printed, with its time, and where a new life begins', async () => {
      await cluster.stop('n3');
      expect(await cluster.output('n3')).toContain('n3 stops');
      await cluster.start('n3');
      await echo.hears('n1', 'n3');
      await eventually(async () => {
        expect(await readFile(join(logDirectory, 'n3.log'), 'utf8')).toMatch(
          /^ *\d+\.\d{3} s {2}n3 stops\n *\d+\.\d{3} s {2}--- life \d+ of n3 begins ---$/m,
        );
      });
      expect(await cluster.log('n3')).toContain('n3 stops');
      expect(exits).toEqual([]);
    });

    test('pauses a node and resumes it where it was', async () => {
      await cluster.pause('n2');
      await expect(echo.increment('n2', 'observer', lostRequestTimeoutMs)).rejects.toMatchObject({
        code: 'timeout',
      });
      await echo.deafTo('n1', 'n2');
      await cluster.resume('n2');
      await echo.hears('n1', 'n2');
      expect(exits).toEqual([]);
      // Killed while it is paused, it is gone as well.
      await cluster.pause('n2');
      await cluster.kill('n2');
      await cluster.start('n2');
      await echo.hears('n1', 'n2');
    });

    test('reports a node that ends by itself, once, with its last words', async () => {
      await echo.exit('n2');
      await eventually(() => expect(exits).toHaveLength(1));
      expect(exits[0]).toMatchObject({ node: 'n2', code: 3, signal: null });
      expect(exits[0]?.output).toContain('n2 exits');
      // Nothing more comes of it, and the node can be started again.
      await cluster.kill('n2');
      await cluster.start('n2');
      await echo.hears('n1', 'n2');
      expect(exits).toHaveLength(1);
    });

    test('ends a node that keeps more on its disk than it may, and says why', async () => {
      const before = exits.length;
      await echo.fill('n2', diskBytesMax / 2);
      await eventually(async () =>
        expect(await cluster.diskBytes('n2')).toBeGreaterThanOrEqual(diskBytesMax / 2),
      );
      await echo.fill('n2', diskBytesMax / 2);
      await eventually(() => expect(exits).toHaveLength(before + 1));
      const limit = expect.stringMatching(/\b8 MiB.*RAFT_DATA/);
      expect(exits.at(-1)).toMatchObject({ node: 'n2', signal: 'SIGKILL', limit });
      expect(exits.at(-1)?.output).toMatch(/\[raft-lab\] .*\b8 MiB.*RAFT_DATA/);
      await cluster.wipe('n2');
      await cluster.start('n2');
      await echo.hears('n1', 'n2');
      expect(exits).toHaveLength(before + 1);
    });

    test('starts a node that was not there from the beginning', async () => {
      await cluster.start('n4');
      expect((await echo.environment('n4')).RAFT_VOTERS).toBe('');
      await Promise.all([echo.hears('n4', 'n1'), echo.hears('n1', 'n4')]);
    });

    test('has a clock that only goes forward, and a sleep that can be broken off', async () => {
      const before = cluster.clock.nowNs();
      await cluster.clock.sleep(5);
      expect(cluster.clock.nowNs()).toBeGreaterThan(before);
      const reason = new Error('enough');
      await expect(cluster.clock.sleep(60_000, AbortSignal.abort(reason))).rejects.toBe(reason);
    });

    test('leaves nothing behind when it is disposed of', async () => {
      const other = `${runId}-gone`;
      const gone = await create(other);
      await Promise.all([gone.start('n1'), gone.start('n2')]);
      // The check that nothing is left could find something.
      expect(await subject.leftovers(other)).not.toEqual([]);
      await gone.pause('n2');
      await gone[Symbol.asyncDispose]();
      await sleep(0);
      expect(await subject.leftovers(other)).toEqual([]);
    });
  });
}
