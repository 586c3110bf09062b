/**
 * The tests that every implementation of `Cluster` must pass. They run `testdata/echo-node.mjs` as the node.
 */
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { EndpointError } from '../../adapters/endpoint.ts';
import type { Cluster, CreateCluster, NodeExit, NodeSource } from '../../cluster/cluster.ts';
import { testDisks } from './disks.conformance.ts';
import { testLinks } from './links.conformance.ts';
import { EchoClient, lostRequestTimeoutMs, type Fixture } from '../testdata/echo-client.ts';
import { hasLinuxFacilities } from '../../support/linux-facilities.ts';
import { eventually } from '../../support/testing/eventually.ts';

export interface ClusterSubject {
  readonly create: CreateCluster;
  /** The command or image that runs `testdata/echo-node.mjs`. */
  readonly source: NodeSource;
  /** Lists the processes, containers and other resources of a run that still exist on this machine. */
  readonly leftovers: (runId: string) => Promise<readonly string[]>;
  /** Whether this machine supports power cuts. */
  readonly hasPowerCuts: boolean;
}

/** A disk limit that is far above the size of the counter file, but quick to exceed. */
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
      // n4 is a spare node and is not started here, although RAFT_PEERS lists it.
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
      // Every link has its own address.
      const others = await echo.environment('n1');
      const addresses = [...peers, ...(others.RAFT_PEERS?.split(',').map((entry) => entry.split('=')) ?? [])];
      expect(new Set(addresses.map(([, address]) => address)).size).toBe(8);
    });

    test('connects the nodes and counts the bytes that they send', async () => {
      await Promise.all([
        echo.receivesFrom('n1', 'n2'),
        echo.receivesFrom('n2', 'n1'),
        echo.receivesFrom('n3', 'n1'),
      ]);
      await eventually(async () => {
        const sent = await cluster.peerBytesSent();
        for (const node of ['n1', 'n2', 'n3']) expect(sent.get(node)).toBeGreaterThan(100);
      });
    });

    const fixture = (): Fixture => ({ cluster, echo, exits });
    testDisks(fixture, subject.hasPowerCuts);
    testLinks(fixture);

    test('measures the CPU time of its nodes, where Linux shows it', async () => {
      const usedMs = cluster.measureNodesCpu?.();
      expect(usedMs !== undefined).toBe(hasLinuxFacilities());
      if (usedMs !== undefined) await eventually(() => expect(usedMs()).toBeGreaterThan(0));
    });

    test('refuses to wipe or start a running node', async () => {
      await expect(cluster.wipe('n1')).rejects.toThrow(/^n1 .*\brun/);
      await expect(cluster.start('n1')).rejects.toThrow(/^n1 .*\brun/);
    });

    test('stops a node gracefully, and logs its output with timestamps and incarnation markers', async () => {
      await cluster.stop('n3');
      expect(await cluster.output('n3')).toContain('n3 stops');
      await cluster.start('n3');
      await echo.receivesFrom('n1', 'n3');
      await eventually(async () => {
        expect(await readFile(join(logDirectory, 'n3.log'), 'utf8')).toMatch(
          /^ *\d+\.\d{3} s {2}n3 stops\n *\d+\.\d{3} s {2}--- life \d+ of n3 begins ---$/m,
        );
      });
      expect(await cluster.log('n3')).toContain('n3 stops');
      expect(exits).toEqual([]);
    });

    test('pauses and resumes a node', async () => {
      await echo.receivesFrom('n1', 'n2');
      await cluster.pause('n2');
      await expect(echo.increment('n2', 'observer', lostRequestTimeoutMs)).rejects.toMatchObject({
        code: 'timeout',
      });
      await echo.isCutOffFrom('n1', 'n2');
      await cluster.resume('n2');
      await echo.receivesFrom('n1', 'n2');
      expect(exits).toEqual([]);
      // A paused node can also be killed.
      await cluster.pause('n2');
      await cluster.kill('n2');
      await cluster.start('n2');
      await echo.receivesFrom('n1', 'n2');
    });

    test('reports an unexpected exit once, with the node’s last output', async () => {
      await echo.exit('n2');
      await eventually(() => expect(exits).toHaveLength(1));
      expect(exits[0]).toMatchObject({ node: 'n2', code: 3, signal: null });
      expect(exits[0]?.output).toContain('n2 exits');
      // No second exit is reported, and the node can be restarted.
      await cluster.kill('n2');
      await cluster.start('n2');
      await echo.receivesFrom('n1', 'n2');
      expect(exits).toHaveLength(1);
    });

    test('kills a node that exceeds the disk limit, and reports the limit', async () => {
      const before = exits.length;
      await echo.fill('n2', diskBytesMax / 2);
      await eventually(async () =>
        expect(await cluster.diskBytes('n2')).toBeGreaterThanOrEqual(diskBytesMax / 2),
      );
      // The node may be killed between its write and its response.
      await echo.fill('n2', diskBytesMax / 2).catch((error: unknown) => {
        if (!(error instanceof EndpointError && error.code === 'closed')) throw error;
      });
      await eventually(() => expect(exits).toHaveLength(before + 1));
      const limit = expect.stringMatching(/\b8 MiB.*RAFT_DATA/);
      expect(exits.at(-1)).toMatchObject({ node: 'n2', signal: 'SIGKILL', limit });
      expect(exits.at(-1)?.output).toMatch(/\[raft-lab\] .*\b8 MiB.*RAFT_DATA/);
      await cluster.wipe('n2');
      await cluster.start('n2');
      await echo.receivesFrom('n1', 'n2');
      expect(exits).toHaveLength(before + 1);
    });

    test('starts a node outside the initial configuration', async () => {
      await cluster.start('n4');
      expect((await echo.environment('n4')).RAFT_VOTERS).toBe('');
      await Promise.all([echo.receivesFrom('n4', 'n1'), echo.receivesFrom('n1', 'n4')]);
    });

    test('has a monotonic clock whose sleep can be aborted', async () => {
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
      // First show that the check for leftovers can find something.
      expect(await subject.leftovers(other)).not.toEqual([]);
      await gone.pause('n2');
      await gone[Symbol.asyncDispose]();
      await sleep(0);
      expect(await subject.leftovers(other)).toEqual([]);
    });
  });
}
