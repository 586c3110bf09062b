/**
 * Tests that Testcontainers starts the containers and Toxiproxy injects the faults, as docs/adr/0007
 * requires.
 */
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, jest, test } from '@jest/globals';
import { GenericContainer, LABEL_TESTCONTAINERS_SESSION_ID, type StartedTestContainer } from 'testcontainers';
import { createDockerCluster } from './docker-cluster.ts';
import { connectToxiproxy } from '../../network/toxiproxy-client.ts';
import type { Cluster } from '../../cluster/cluster.ts';
import { optionsOf } from '../testdata/options.ts';
import { requireEngine } from './engine.ts';
import { adminPort } from './ports.ts';
import { findLabelled } from './remove-labelled.ts';
import { describeWithEngine } from './testing/test-engine.ts';
import { tokenVariable } from '../../network/api-token.ts';

const describeContainers = await describeWithEngine();

describeContainers('a cluster whose messages are captured', (image) => {
  const runId = `orchestration-${process.pid}`;
  const proxyName = `/raft-lab-${runId}-toxiproxy`;
  const started = new Map<string, StartedTestContainer>();
  let logDirectory: string;
  let cluster: Cluster;

  beforeAll(async () => {
    const start = jest.spyOn(GenericContainer.prototype, 'start');
    logDirectory = await mkdtemp(join(tmpdir(), 'raft-lab-logs-'));
    const source = { kind: 'image', image } as const;
    cluster = await createDockerCluster({
      runId,
      source,
      logDirectory,
      strikesMessages: true,
      ...optionsOf('n1', 'n2'),
    });
    await Promise.all(cluster.nodes.map((node) => cluster.start(node)));
    for (const { value } of start.mock.results) {
      const container = (await value) as StartedTestContainer;
      started.set(container.getName(), container);
    }
  });
  afterAll(async () => {
    jest.restoreAllMocks();
    await cluster[Symbol.asyncDispose]();
    await rm(logDirectory, { recursive: true });
  });

  const inspect = async (name: string) => (await requireEngine()).getContainer(name.slice(1)).inspect();
  const toxiproxy = async () => {
    const url = `http://${started.get(proxyName)?.getIpAddress(`raft-lab-${runId}-front`)}:${adminPort}`;
    const variable = (await inspect(proxyName)).Config.Env.find((each) => each.startsWith(tokenVariable));
    return connectToxiproxy({ url, token: variable?.split('=')[1] ?? '' });
  };

  test('Toxiproxy refuses a request without its token, which no node has', async () => {
    const { url, token } = await toxiproxy();
    expect((await fetch(`${url}/proxies`)).status).toBe(401);
    for (const name of started.keys())
      expect(JSON.stringify(await inspect(name)).includes(token)).toBe(name === proxyName);
  });

  test('Testcontainers started every container', async () => {
    const running = (await findLabelled(runId)).filter((name) => name.startsWith('container '));
    expect(running).toHaveLength(3);
    expect([...started.keys()].map((name) => `container ${name}`)).toEqual(expect.arrayContaining(running));
  });

  test('no reaper runs, and it stays enabled for the user’s own containers', () => {
    expect(started.size).toBe(3);
    expect(process.env.TESTCONTAINERS_RYUK_DISABLED).toBeUndefined();
    for (const container of started.values())
      expect(container.getLabels()).not.toHaveProperty([LABEL_TESTCONTAINERS_SESSION_ID]);
  });

  test('no port of Toxiproxy is published, also if the lab and the engine run in one container', async () => {
    const { HostConfig: config } = await inspect(proxyName);
    expect(config.PortBindings).toEqual({});
  });

  test('cluster.proxy reports the version of the running Toxiproxy', async () => {
    const { api, host } = await toxiproxy();
    const { data } = await api.get<{ version: string }>(`${host}/version`);
    expect(cluster.proxy).toMatchObject({ name: 'toxiproxy', version: data.version });
    expect(cluster.captureSkipped).toBeUndefined();
  });

  test('a partition is made of toxics in Toxiproxy, not in the capture proxy', async () => {
    const { api, host } = await toxiproxy();
    const toxics = async () => {
      type Proxies = Record<string, { toxics: { type: string; stream: string }[] }>;
      const { data } = await api.get<Proxies>(`${host}/proxies`);
      return Object.entries(data).flatMap(([name, proxy]) =>
        proxy.toxics.map(({ type, stream }) => `${name} ${stream} ${type}`),
      );
    };
    await cluster.links.impose('cut', [{ flow: { from: 'n1', to: 'n2' }, effect: { kind: 'black-hole' } }]);
    expect((await toxics()).toSorted()).toEqual([
      'n1~n2~return upstream timeout',
      'n2~n1 downstream timeout',
    ]);
    await cluster.links.lift('cut');
    expect(await toxics()).toEqual([]);
  });

  test('a proxy that exits is a failure of the lab', async () => {
    await (await requireEngine()).getContainer(proxyName.slice(1)).kill();
    expect(await cluster.failure).toMatchObject({ name: 'LabError', code: 'links' });
  });
});
