/** Provokes the two ways in which the real Toxiproxy hangs, and checks that the links keep working. */
import { once } from 'node:events';
import { connect, createServer, type Socket } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, test } from '@jest/globals';
import type { LinkRule } from '../../network/links.ts';
import { ToxiproxyLinks } from '../../network/toxiproxy-links.ts';
import { eventually } from '../../support/testing/eventually.ts';
import { optionsOf } from '../testdata/options.ts';
import { labelsOf, requireEngine } from './engine.ts';
import { prepareProxyImage } from './images/proxy-image.ts';
import { LabContainer } from './lab-container.ts';
import { createNetworks } from './networks.ts';
import { removeLabelled } from './remove-labelled.ts';
import { describeWithEngine } from './testing/test-engine.ts';
import { startToxiproxy } from './toxiproxy-container.ts';

const ports = { n1: 9001, n2: 9002 };
let runs = 0;

(await describeWithEngine())('Toxiproxy', (echoImage) => {
  /** @param isRouted false to reach Toxiproxy through its published ports, as on a Mac */
  async function setUp(stack: AsyncDisposableStack, isRouted: boolean) {
    const engine = await requireEngine();
    const runId = `hangs-${process.pid}-${(runs += 1)}`;
    stack.defer(() => removeLabelled(runId));
    const labels = labelsOf(runId);
    const options = {
      runId,
      source: { kind: 'image', image: echoImage },
      logDirectory: '',
      ...optionsOf('n1', 'n2'),
    } as const;
    const networks = await createNetworks(engine, options, { isVirtualMachine: false, bridged: ['n1'] });
    const server = await startToxiproxy({
      engine,
      options,
      proxyImage: (await prepareProxyImage(engine)).image,
      networks: { ...networks, isRouted },
      proxyLog: { write: () => undefined },
    });
    const linksTo = (upstream: string) =>
      ToxiproxyLinks.create({
        toxiproxy: server.toxiproxy,
        restart: server.restart,
        proxies: Object.entries(ports).map(([to, port]) => ({
          from: 'clients',
          to,
          listen: `${networks.front.subnet.proxy}:${port}`,
          upstream,
        })),
      });
    const addresses = Object.values(ports).map((port) => new URL(server.urlOf(port)));
    const dial = (node: 0 | 1): Socket => {
      const socket = connect(Number(addresses[node]?.port), addresses[node]?.hostname).on(
        'error',
        () => undefined,
      );
      stack.defer(() => void socket.destroy());
      return socket;
    };
    return { engine, labels, networks, server, linksTo, dial };
  }

  test('can disable a proxy while it dials a container that has exited', async () => {
    await using stack = new AsyncDisposableStack();
    const { engine, labels, networks, server, linksTo, dial } = await setUp(stack, true);
    const network = networks.ofNode.get('n1') ?? networks.front;
    const node = await new LabContainer(engine, echoImage, { write: () => undefined })
      .withLabels(labels)
      .withStaticAddresses([network], 'node')
      .withCommand(['node', '-e', 'net.createServer((socket) => socket.end("up")).listen(7001)'])
      .start();
    const links = await linksTo(`${network.subnet.node}:7001`);
    await links.resume('n1');
    // Toxiproxy's kernel now remembers the node's MAC address, so a dial does not fail early with EHOSTUNREACH.
    await eventually(async () => expect((await dial(0).toArray()).join('')).toBe('up'));
    await engine.getContainer(node.getId()).remove({ force: true });
    await once(dial(0), 'connect');
    await sleep(200);

    await links.suspend('n1');
    expect(server.lastRestart()).toBeUndefined();
  });

  test('is restarted with its faults if a receiver that does not read blocks a toxic', async () => {
    await using stack = new AsyncDisposableStack();
    const { networks, server, linksTo, dial } = await setUp(stack, false);
    const accepted: Socket[] = [];
    const upstream = createServer({ pauseOnConnect: true }, (socket) =>
      accepted.push(socket.on('error', () => undefined)),
    );
    await once(upstream.listen(0, networks.front.subnet.gateway), 'listening');
    stack.defer(() => {
      for (const socket of accepted) socket.destroy();
      upstream.close();
    });
    const { address, port } = upstream.address() as { address: string; port: number };
    const links = await linksTo(`${address}:${port}`);
    const rule = (to: string, effect: LinkRule['effect']): LinkRule[] => [
      { flow: { from: 'clients', to }, effect },
    ];
    await Promise.all([links.resume('n1'), links.resume('n2')]);
    await links.impose('slow', rule('n1', { kind: 'latency', latencyMs: 1, jitterMs: 0 }));
    await links.impose('cut', rule('n2', { kind: 'black-hole' }));
    dial(0).write(Buffer.alloc(12 * 2 ** 20));
    await sleep(1_000);

    const lifting = links.lift('slow');
    await sleep(500);
    // With a new connection waiting for the toxic's lock, even deleting the proxy would hang.
    dial(0);
    await lifting;

    expect(server.lastRestart()).toBeDefined();
    const proxies = await server.toxiproxy.api.get<Record<string, unknown>>(
      `${server.toxiproxy.host}/proxies`,
    );
    expect(proxies.data).toMatchObject({
      'clients~n1': { enabled: true, toxics: [] },
      'clients~n2': { enabled: true, toxics: [{ type: 'timeout' }] },
    });
    for (const socket of accepted.splice(0)) socket.destroy();
    dial(0).write('hello');
    await eventually(() => expect(accepted).toHaveLength(1));
    await eventually(() => expect(String(accepted[0]?.read())).toBe('hello'));
    expect(await Promise.race([server.exited, sleep(0, 'running')])).toBe('running');
  });
});
