/** What only containers need. `adapters.system.test.ts` tests the links themselves. */
import { once } from 'node:events';
import { mkdtempDisposable } from 'node:fs/promises';
import { createServer, type AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, expect, jest, test } from '@jest/globals';
import type { Adapter } from '../../adapters/adapter.ts';
import type { Cluster } from '../../cluster/cluster.ts';
import { eventually } from '../../support/testing/eventually.ts';
import { optionsOf } from '../testdata/options.ts';
import { ContainerInit } from './container-init.ts';
import { createDockerCluster } from './docker-cluster.ts';
import { requireEngine } from './engine.ts';
import { LabContainer } from './lab-container.ts';
import { adminPort } from './ports.ts';
import { findLabelled } from './remove-labelled.ts';
import { callRoute, diallingAdapter } from './testdata/dialling-adapter.ts';
import { describeWithEngine } from './testing/test-engine.ts';

const runId = `transparent-${process.pid}`;
afterEach(() => void jest.restoreAllMocks());

(await describeWithEngine())('transparent links in containers', (image) => {
  async function start(
    stack: AsyncDisposableStack,
    fields: Partial<Adapter>,
    ...nodes: string[]
  ): Promise<Cluster> {
    const { path: logDirectory } = stack.use(await mkdtempDisposable(join(tmpdir(), 'raft-lab-logs-')));
    const directory = join(import.meta.dirname, '../testdata');
    const source = { kind: 'image', image, directory, command: ['node', '/node/dialling-node.mjs'] } as const;
    const adapter = { ...diallingAdapter, ...fields };
    const cluster = stack.use(
      await createDockerCluster({ ...optionsOf(...nodes), runId, source, adapter, logDirectory }),
    );
    await Promise.all(nodes.map((node) => cluster.start(node)));
    return cluster;
  }

  /** The node finds its file by a relative path, and its name shows whether it is at its first start. */
  const inData: Partial<Adapter> = {
    prepareNode: () => ({ file: 'here' }),
    launch: ({ isFirstStart, listenClient, listenPeer }) => ({
      arguments: [isFirstStart === true ? 'new' : 'old', '.', listenClient, listenPeer],
      startsInData: true,
    }),
  };

  test("nodes without the init restart with new arguments, and reach neither the host nor Toxiproxy's API", async () => {
    await using stack = new AsyncDisposableStack();
    jest.spyOn(ContainerInit, 'attach').mockRejectedValue(new Error('no init'));
    const cluster = await start(stack, { ...inData, ports: () => ({ client: 80, peer: 81 }) }, 'n1', 'n2');
    const dial = (address: string) => callRoute(cluster, 'n2', `dial/${address}`);
    await eventually(async () => expect(await dial('n1:81')).toBe('new peer'));
    expect(await callRoute(cluster, 'n1', 'touch/file')).toBe('here');
    await cluster.kill('n1');
    expect(await dial('n1:81')).toBe('refused');
    await cluster.start('n1');
    await eventually(async () => expect(await dial('n1:81')).toBe('old peer'));
    expect(await callRoute(cluster, 'n1', 'touch/file')).toBe('here+');

    const router = (await requireEngine()).getContainer(`raft-lab-${runId}-router`);
    const [front] = Object.values((await router.inspect()).NetworkSettings.Networks);
    const onHost = stack.use(createServer((socket) => socket.resume().end('host')).listen(0, front?.Gateway));
    await once(onHost, 'listening');
    const { address, port } = onHost.address() as AddressInfo;
    for (const target of [`${address}:${port}`, `${front?.IPAddress}:${adminPort}`, `n1:${adminPort}`])
      expect(await dial(target)).toBe('refused');

    await router.kill();
    expect(await cluster.failure).toMatchObject({ code: 'links' });
  });

  test('without NET_ADMIN, an adapter gets assigned links unless it needs transparent ones', async () => {
    await using stack = new AsyncDisposableStack();
    jest.spyOn(LabContainer.prototype, 'withAddedCapabilities').mockReturnThis();
    await expect(start(stack, { links: 'transparent' }, 'n1')).rejects.toMatchObject({ code: 'environment' });
    expect(await findLabelled(runId)).toEqual([]);
    const cluster = await start(stack, inData, 'n1');
    expect(cluster.hasTransparentLinks).toBe(false);
    expect(await callRoute(cluster, 'n1', 'dial/n1:7001')).toBe('new peer');
    expect(await callRoute(cluster, 'n1', 'touch/file')).toBe('here');
  });

  // `toxiproxy-hangs.system.test.ts` tests the restart on assigned links.
  test('a restart of Toxiproxy keeps the discovered ports and the faults', async () => {
    await using stack = new AsyncDisposableStack();
    const cluster = await start(stack, {}, 'n1', 'n2');
    const dial = () => callRoute(cluster, 'n2', 'dial/n1:4321');
    await callRoute(cluster, 'n1', 'listen/0.0.0.0:4321');
    await eventually(async () => expect(await dial()).toBe('n1 late'));
    await (await requireEngine()).getContainer(`raft-lab-${runId}-toxiproxy`).pause();
    await cluster.links.impose('cut', [{ flow: { from: 'n2', to: 'n1' }, effect: { kind: 'close' } }]);
    expect(await dial()).toBe('closed');
    await cluster.links.lift('cut');
    expect(await dial()).toBe('n1 late');
  });
});
