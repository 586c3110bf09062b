/** Tests network isolation: a node's container can reach only the Toxiproxy ports for its own links. */
import { connect, createServer, type AddressInfo, type Server } from 'node:net';
import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { networkInterfaces, tmpdir } from 'node:os';
import { join } from 'node:path';
import { PassThrough } from 'node:stream';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import type Docker from 'dockerode';
import * as z from 'zod';
import type { Cluster } from '../../cluster/cluster.ts';
import { createDockerCluster } from './docker-cluster.ts';
import { requireEngine } from './engine.ts';
import { dataDirectory } from './node-volume.ts';
import { adminPort, clientPort, peerPort } from './ports.ts';
import { describeWithEngine } from './testing/test-engine.ts';
import { optionsOf } from '../testdata/options.ts';

const describeContainers = await describeWithEngine();

const reportSchema = z.object({
  dials: z.record(z.string(), z.string()),
  foreignName: z.string(),
  interfaces: z.array(z.string()),
  capabilities: z.string(),
  noNewPrivileges: z.string(),
  engineSocket: z.boolean(),
  writes: z.object({ root: z.string(), temporary: z.string(), data: z.string() }),
});
type Report = z.infer<typeof reportSchema>;

interface Target {
  readonly name: string;
  readonly host: string;
  readonly port: number;
}

describeContainers('from inside a node', (echoImage) => {
  const runId = `escape-${process.pid}`;
  let engine: Docker;
  let logDirectory: string;
  let cluster: Cluster;
  let listener: Server;

  beforeAll(async () => {
    engine = await requireEngine();
    logDirectory = await mkdtemp(join(tmpdir(), 'raft-lab-escape-'));
    cluster = await createDockerCluster({
      runId,
      source: { kind: 'image', image: echoImage },
      ...optionsOf('n1', 'n2'),
      logDirectory,
    });
    await Promise.all(cluster.nodes.map((node) => cluster.start(node)));
    // Listen on every host address, so that a connection would succeed if a node could reach the host.
    listener = createServer((socket) => socket.destroy());
    await new Promise<void>((resolve) => listener.listen(0, '0.0.0.0', resolve));
  });

  afterAll(async () => {
    await cluster[Symbol.asyncDispose]();
    await new Promise((resolve) => listener.close(resolve));
    await rm(logDirectory, { recursive: true });
  });

  test.each(['', '0:0'])('reaches only its own links (user %p)', async (user) => {
    const [own, other, front, published] = await Promise.all([
      addressesOf('n1'),
      addressesOf('n2'),
      frontOf(),
      publishedPortsOf('toxiproxy'),
    ]);
    const listening = (listener.address() as AddressInfo).port;
    const hosts = { 'its gateway': own.gateway, 'the front gateway': front.gateway, ...hostAddresses() };
    const onHost = Object.entries(hosts).flatMap(([name, host]): Target[] => [
      { name: `a listener of the host at ${name}`, host, port: listening },
      { name: `the engine at ${name}`, host, port: 2375 },
      ...published.map((port) => ({ name: `published port ${port} at ${name}`, host, port })),
    ]);
    const ownAdminPort: Target = {
      name: "Toxiproxy's admin port on the node's network",
      host: own.toxiproxy,
      port: adminPort,
    };
    const forbidden: Target[] = [
      ...onHost,
      ownAdminPort,
      { name: "Toxiproxy's admin port on the front", host: front.toxiproxy, port: adminPort },
      { name: "Toxiproxy's admin port on the other network", host: other.toxiproxy, port: adminPort },
      { name: 'its own client link', host: front.toxiproxy, port: 9001 },
      { name: "the other node's peer port", host: other.node, port: peerPort },
      { name: "the other node's client port", host: other.node, port: clientPort },
      { name: "the other node's links", host: other.toxiproxy, port: 7001 },
      // This address is reserved for documentation. A node does have a default route, but its gateway is an
      // unused address.
      { name: 'the internet', host: '203.0.113.1', port: 80 },
    ];
    const link: Target = { name: 'its link to n2', host: own.toxiproxy, port: 7002 };

    const report = await probe(user, [link, ...forbidden], containerName('n2'));

    expect(report.dials[link.name]).toBe('connected');
    const reached = forbidden.filter(({ name }) => report.dials[name] === 'connected');
    expect(reached).toEqual([]);
    // ECONNREFUSED proves that an address is reachable. The only reachable address must be Toxiproxy's, on
    // the node's own network.
    const refused = forbidden.filter(({ name }) => report.dials[name] === 'ECONNREFUSED');
    expect(refused).toEqual([ownAdminPort]);
    expect(report.interfaces).toEqual([own.node]);
    expect(report.foreignName).toBe('unknown');
    expect(report.engineSocket).toBe(false);
  });

  test('the host listener and the admin port are reachable from the host', async () => {
    const listening = (listener.address() as AddressInfo).port;
    for (const host of Object.values(hostAddresses()))
      expect(await probeFromHere(host, listening)).toBe('connected');
    const front = await frontOf();
    expect(await probeFromHere(front.toxiproxy, adminPort)).toBe('connected');
  });

  test.each(['', '0:0'])(
    'has no privileges and can write only where the contract allows (user %p)',
    async (user) => {
      const report = await probe(user, [], containerName('n2'));
      expect(report).toMatchObject({ capabilities: '0000000000000000', noNewPrivileges: '1' });
      expect(report.writes).toEqual({ root: 'EROFS', temporary: 'written', data: 'written' });
    },
  );

  test('memory, processes and CPU time are limited', async () => {
    const { HostConfig: limits } = await engine.getContainer(containerName('n1')).inspect();
    expect(limits).toMatchObject({ Memory: 512 * 1024 * 1024, PidsLimit: 512, ReadonlyRootfs: true });
    expect(limits.NanoCpus).toBeGreaterThan(0);
  });

  function containerName(of: string): string {
    return `raft-lab-${runId}-${of}`;
  }

  async function probe(user: string, targets: readonly Target[], foreignName: string): Promise<Report> {
    const script = await readFile(join(import.meta.dirname, 'testdata', 'escape-probe.mjs'), 'utf8');
    const command = ['node', '--input-type=module', '--eval', script, JSON.stringify([targets, foreignName])];
    const run = await engine.getContainer(containerName('n1')).exec({
      Cmd: command,
      User: user,
      Env: [`RAFT_DATA=${dataDirectory}`],
      AttachStdout: true,
      AttachStderr: true,
    });
    const stream = await run.start({});
    const [stdout, stderr] = [new PassThrough(), new PassThrough()];
    engine.modem.demuxStream(stream, stdout, stderr);
    stream.once('end', () => {
      stdout.end();
      stderr.end();
    });
    const [printed, errorOutput] = await Promise.all([stdout, stderr].map((output) => output.toArray()));
    const text = Buffer.concat((printed ?? []) as Buffer[]).toString();
    if (text === '') throw new Error(Buffer.concat((errorOutput ?? []) as Buffer[]).toString());
    return reportSchema.parse(JSON.parse(text));
  }

  async function addressesOf(node: string): Promise<{ gateway: string; toxiproxy: string; node: string }> {
    const name = `${containerName(node)}-net`;
    const network: unknown = await engine.getNetwork(name).inspect();
    const { IPAM: ipam } = z
      .object({ IPAM: z.object({ Config: z.array(z.object({ Gateway: z.string() })).length(1) }) })
      .parse(network);
    const addressOn = async (container: string): Promise<string> => {
      const { NetworkSettings: settings } = await engine.getContainer(containerName(container)).inspect();
      return settings.Networks[name]?.IPAddress ?? '';
    };
    return {
      gateway: ipam.Config[0]?.Gateway ?? '',
      toxiproxy: await addressOn('toxiproxy'),
      node: node === 'front' ? '' : await addressOn(node),
    };
  }

  async function frontOf(): Promise<{ gateway: string; toxiproxy: string }> {
    const { NetworkSettings: settings } = await engine.getContainer(containerName('toxiproxy')).inspect();
    const front = settings.Networks[containerName('front')];
    return { gateway: front?.Gateway ?? '', toxiproxy: front?.IPAddress ?? '' };
  }

  async function publishedPortsOf(container: string): Promise<number[]> {
    const { NetworkSettings: settings } = await engine.getContainer(containerName(container)).inspect();
    // A port that the image exposes but the lab does not publish has `null` for its bindings.
    return Object.values(settings.Ports)
      .filter(Boolean)
      .map((bindings) => Number(bindings[0]?.HostPort));
  }
});

/**
 * Returns this machine's IPv4 addresses. Loopback is omitted, because inside a container it refers to the
 * container itself.
 */
function hostAddresses(): Record<string, string> {
  const entries = Object.entries(networkInterfaces()).flatMap(([name, addresses]) =>
    (addresses ?? [])
      .filter(({ family, internal }) => family === 'IPv4' && !internal)
      .map(({ address }): [string, string] => [name, address]),
  );
  return Object.fromEntries(entries);
}

async function probeFromHere(host: string, port: number): Promise<string> {
  return new Promise((resolve) => {
    const socket = connect({ host, port });
    const settle = (outcome: string): void => {
      socket.destroy();
      resolve(outcome);
    };
    socket.once('connect', () => settle('connected'));
    socket.once('error', (error) => settle(error.message));
    socket.setTimeout(60_000, () => settle('timeout'));
  });
}
