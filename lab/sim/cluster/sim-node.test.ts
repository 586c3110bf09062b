import { expect, test } from '@jest/globals';
import { SimDisk } from '../reference/sim-disk.ts';
import { realConditions } from '../world/conditions.ts';
import type { NodeHost, NodeInput } from './node-process.ts';
import { linePayload } from './peer-message.ts';
import { SimCluster } from './sim-cluster.ts';
import type { Transport } from './sim-program.ts';

const line = (fields: object) => linePayload(Buffer.from(JSON.stringify(fields)));
const request = { ...line({ type: 'TimeoutNow', id: 1, from: 'n1', term: 1 }), mayDuplicate: true };
const nodes = ['n1', 'n2'];

/** Starts two nodes that only collect their inputs. The test acts for them through their hosts. */
async function startCluster(transport: Transport, duplicated = 0) {
  const hosts = new Map<string, NodeHost>();
  const inputs: (NodeInput & { readonly node: string })[] = [];
  const cluster = new SimCluster(
    () => ({
      transport,
      usesRpc: true,
      install: ({ id, context }) => ({
        disk: new SimDisk(context, id),
        output: { log: '', tail: '' },
        spawn: (host) => ({
          end: () => undefined,
          receive(input) {
            hosts.set(id, host);
            if (input.kind === 'start') host.ready();
            else if (input.kind === 'request' || input.kind === 'response')
              host.run(() => inputs.push({ ...input, node: id }));
          },
        }),
      }),
    }),
    {
      ...{ nodes, voters: nodes, seed: 1, heartbeatMs: 50, electionMs: [150, 300], snapshotEntries: 100 },
      conditions: { ...realConditions, network: { ...realConditions.network, duplicated } },
    },
  );
  cluster.freezeFaults(false);
  for (const id of nodes) await cluster.start(id);
  const call = async (): Promise<void> => {
    hosts.get('n1')?.send('n2', [request]);
    await cluster.clock.sleep(10);
  };
  /** Responds to the request that has arrived at this position. */
  const respond = async (position: number, term: number): Promise<void> => {
    const re = inputs.filter((input) => input.kind === 'request')[position]?.id;
    hosts.get('n2')?.send('n1', [{ ...line({ re: 1, term }), re }]);
    await cluster.clock.sleep(10);
  };
  const responses = () =>
    inputs.flatMap((input) =>
      input.kind === 'response' ? [input.payload?.line?.fields.term ?? 'failed'] : [],
    );
  return { cluster, inputs, call, respond, responses };
}

test.each<Transport>(['connections', 'calls'])(
  'with %s, a late response does not complete a call of the next incarnation',
  async (transport) => {
    const { cluster, call, respond, responses } = await startCluster(transport);
    await using _ = cluster;
    await call();
    await cluster.kill('n1');
    await cluster.start('n1');
    await call();
    await respond(0, 1);
    await respond(1, 2);
    expect(responses()).toEqual([2]);
  },
);

test.each<[Transport, unknown[]]>([
  ['connections', [1]],
  ['calls', ['failed']],
])('with %s, a call whose response takes 5 s ends with %j', async (transport, expected) => {
  const { cluster, call, respond, responses } = await startCluster(transport);
  await using _ = cluster;
  await call();
  await cluster.clock.sleep(5_000);
  await respond(0, 1);
  expect(responses()).toEqual(expected);
});

test('a paused node gets its inputs when it resumes', async () => {
  const { cluster, inputs, call } = await startCluster('calls');
  await using _ = cluster;
  await cluster.pause('n2');
  await call();
  expect(inputs).toEqual([]);
  await cluster.resume('n2');
  await cluster.clock.sleep(1);
  expect(inputs).toMatchObject([{ kind: 'request', node: 'n2', peer: 'n1' }]);
});

test.each<[Transport, number]>([
  ['connections', 2],
  ['calls', 1],
])('with %s, a network that duplicates delivers a request %d times', async (transport, count) => {
  const { cluster, inputs, call } = await startCluster(transport, 1);
  await using _ = cluster;
  await call();
  expect(inputs).toHaveLength(count);
});
