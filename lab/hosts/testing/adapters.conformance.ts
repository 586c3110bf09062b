/** Tests what a cluster offers to an adapter: transparent links, and prepared files. */
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { mkdtempDisposable } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Adapter, CommandResult, LaunchSettings } from '../../adapters/adapter.ts';
import type { AccessPath, Cluster, CreateCluster, NodeSource } from '../../cluster/cluster.ts';
import { eventually } from '../../support/testing/eventually.ts';
import { optionsOf } from '../testdata/options.ts';

/** @param source runs `testdata/dialling-node.mjs` */
export function testAdapterSupport(create: CreateCluster, source: NodeSource, powerCuts: boolean): void {
  const resources = new AsyncDisposableStack();
  let cluster: Cluster;
  let settings: LaunchSettings;
  const commands = new Map<string, CommandResult | undefined>();
  const adapter: Adapter = {
    extraPorts: ['gossip'],
    prepareNode: ({ id }) => ({ 'raft/seed/name': id, empty: new Uint8Array() }),
    launch(given) {
      settings = given;
      const { id, data, listenClient, names, extraPorts } = given;
      return { arguments: [id, data, listenClient, names.get(id) ?? '', extraPorts?.gossip?.listen ?? ''] };
    },
    async afterStart(node) {
      commands.set(
        node.id,
        await node.exec?.(['sh', '-c', 'cat /proc/net/fib_trie; echo warning >&2; exit 3']),
      );
    },
    // The key is a route of the node.
    read: async (node, key) =>
      (await node.http('GET', `/${key}`, undefined, { port: key === 'peer' ? 'peer' : 'client' })).body,
    write: (node) => node.refuse('unsupported', 'no writes'),
    compareAndSet: (node) => node.refuse('unsupported', 'no writes'),
    status: (node) => node.http('GET', '/status').then(() => ({ role: 'follower', leader: null })),
  };
  const ask = async (node: string, route: string, via: AccessPath = 'observer'): Promise<unknown> => {
    const path = `/registers/${encodeURIComponent(route)}`;
    const { body } = await cluster.endpoint(node, via).send({ method: 'GET', path, timeoutMs: 30_000 });
    return (JSON.parse(body) as { readonly value?: unknown }).value;
  };
  const dialBothPorts = (from: string, to: string): Promise<unknown[]> =>
    Promise.all(
      [settings, settings.extraPorts?.gossip].map((port) => ask(from, `dial/${port?.names.get(to)}`)),
    );

  beforeAll(async () => {
    const { path: logDirectory } = resources.use(await mkdtempDisposable(join(tmpdir(), 'raft-lab-logs-')));
    const runId = `adapter-${process.pid}`;
    cluster = resources.use(
      await create({ ...optionsOf('n1', 'n2'), runId, source, adapter, logDirectory, powerCuts }),
    );
    await Promise.all(cluster.nodes.map((node) => cluster.start(node)));
  });
  afterAll(() => resources.disposeAsync());

  test("a command runs in the node's network, after each start", async () => {
    const expected = {
      code: 3,
      stdout: expect.stringContaining(`${settings.ips?.get('n2')}\n`),
      stderr: 'warning\n',
    };
    expect(commands.get('n2')).toEqual(expected);
    commands.clear();
    await cluster.kill('n2');
    await cluster.start('n2');
    await eventually(() => expect(commands.get('n2')).toEqual(expected));
  });

  test('a partition cuts both ports of a peer, but not those of the node itself', async () => {
    await eventually(async () => expect(await dialBothPorts('n2', 'n1')).toEqual(['n1 peer', 'n1 extra']));
    await cluster.links.impose('cut', [{ flow: { from: 'n2', to: 'n1' }, effect: { kind: 'close' } }]);
    expect(await dialBothPorts('n2', 'n1')).toEqual(['closed', 'closed']);
    expect(await dialBothPorts('n2', 'n2')).toEqual(['n2 peer', 'n2 extra']);
    await cluster.links.lift('cut');
    await eventually(async () => expect(await dialBothPorts('n2', 'n1')).toEqual(['n1 peer', 'n1 extra']));
  });

  test("a port that opens during a partition is cut too, and its owner sees the caller's address", async () => {
    const address = `${settings.ips?.get('n1')}:4321`;
    expect(await ask('n2', `dial/${address}`)).toBe('refused');
    await cluster.links.impose('cut', [{ flow: { from: 'n2', to: 'n1' }, effect: { kind: 'close' } }]);
    await ask('n1', 'listen/0.0.0.0:4321');
    await eventually(async () => expect(await ask('n2', `dial/${address}`)).toBe('closed'));
    await cluster.links.lift('cut');
    expect(await ask('n2', `dial/${address}`)).toBe('n1 late');
    expect(await ask('n1', 'caller')).toBe(settings.ips?.get('n2'));
  });

  test('a partition drops datagrams, only in its direction', async () => {
    const sendBothWays = async (text: string) => {
      await ask('n1', `send/${settings.names.get('n2')}:${text}`);
      await ask('n2', `send/${settings.names.get('n1')}:${text}`);
    };
    await sendBothWays('before');
    await cluster.links.impose('cut', [{ flow: { from: 'n2', to: 'n1' }, effect: { kind: 'black-hole' } }]);
    await sendBothWays('during');
    await cluster.links.reset();
    await sendBothWays('after');
    await eventually(async () => expect(await ask('n1', 'received')).toBe('before,after'));
    await eventually(async () => expect(await ask('n2', 'received')).toBe('before,during,after'));
  });

  test("the clients' faults affect their requests to the peer port, but not the observer's", async () => {
    expect(await ask('n1', 'peer', 'clients')).toBe('n1 peer');
    await cluster.links.impose('lost', [{ flow: { from: 'n1', to: 'clients' }, effect: { kind: 'close' } }]);
    await expect(ask('n1', 'peer', 'clients')).rejects.toMatchObject({ code: 'closed' });
    expect(await ask('n1', 'peer')).toBe('n1 peer');
    await cluster.links.lift('lost');
  });

  test('prepared files are on disk, and are written again only after the disk was wiped', async () => {
    const touch = () => ask('n1', 'touch/raft/seed/name');
    await (powerCuts ? cluster.cutPower('n1') : cluster.kill('n1'));
    await cluster.start('n1');
    expect(await touch()).toBe('n1');
    await cluster.kill('n1');
    await cluster.start('n1');
    expect(await touch()).toBe('n1+');
    await cluster.kill('n1');
    await cluster.wipe('n1');
    await cluster.start('n1');
    expect(await touch()).toBe('n1');
  });
}
