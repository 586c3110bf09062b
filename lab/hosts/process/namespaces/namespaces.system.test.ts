import { afterAll, expect, test } from '@jest/globals';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, readlinkSync, rmSync, writeFileSync } from 'node:fs';
import { getPriority, tmpdir } from 'node:os';
import { join } from 'node:path';
import { runConformanceTests } from '../../../testkit/index.ts';
import type { Adapter } from '../../../adapters/adapter.ts';
import { launchByContract } from '../../../adapters/contract.ts';
import type { AccessPath, Cluster, ClusterOptions } from '../../../cluster/cluster.ts';
import { referenceCommand, referenceNodeDirectory } from '../../reference-node.ts';
import { eventually } from '../../../support/testing/eventually.ts';
import { leftoversOf } from '../../testdata/leftovers.ts';
import { optionsOf } from '../../testdata/options.ts';
import { describeWithNamespaces } from '../../testdata/with-namespaces.ts';
import { livingProcesses, readProc, readStat, signalTo } from '../../../os/proc.ts';
import { ProcessSearch } from '../../../os/process-search.ts';
import { createProcessCluster } from '../process-cluster.ts';
import { requireNetworkTools } from './prerequisites.ts';

const testdata = join(import.meta.dirname, '../../testdata');
const scratch = mkdtempSync(join(tmpdir(), 'raft-lab-namespaces-'));
afterAll(() => rmSync(scratch, { recursive: true, force: true }));
let clusters = 0;

function create(fields: Partial<Adapter>, options: Partial<ClusterOptions> = {}) {
  return createProcessCluster({
    ...optionsOf('n1', 'n2'),
    runId: `namespaces-${process.pid}-${++clusters}`,
    source: { kind: 'command', argv: [process.execPath, join(testdata, 'dialling-node.mjs')] },
    logDirectory: mkdtempSync(join(scratch, 'logs-')),
    adapter: {
      launch: ({ id, data, listenClient, listenPeer }) => ({
        arguments: [id, data, listenClient, listenPeer],
      }),
      read: async (node, key) =>
        (await node.http('GET', `/${key}`, undefined, { port: key === 'peer' ? 'peer' : 'client' })).body,
      write: (node) => node.refuse('unsupported', 'no writes'),
      status: (node) => node.http('GET', '/status').then(() => ({ role: 'follower' })),
      ...fields,
    },
    ...options,
  });
}

const pooledId = (name: string) => `pooled-${process.pid}-${name}`;

async function startPooled(name: string) {
  const cluster = await create(
    {},
    { isPooled: true, runId: pooledId(name), env: { RAFT_LAB_RUN: pooledId(name) } },
  );
  await Promise.all(cluster.nodes.map((node) => cluster.start(node)));
  return cluster;
}

async function ask(cluster: Cluster, node: string, route: string, via: AccessPath = 'observer') {
  const path = `/registers/${encodeURIComponent(route)}`;
  const { body } = await cluster.endpoint(node, via).send({ method: 'GET', path, timeoutMs: 30_000 });
  return (JSON.parse(body) as { value?: unknown }).value;
}

const onLocalhost: Partial<Adapter> = {
  ports: (id) => ({ client: 8000 + Number(id[1]) }),
  launch: ({ id, data }) => ({ arguments: [id, data, `127.0.0.1:800${id[1]}`, `127.0.0.1:900${id[1]}`] }),
};

test('missing tools are named, with their packages', () => {
  expect(() => requireNetworkTools(scratch)).toThrow(
    /"ip" and "nft".*apt install iproute2 nftables util-linux"/,
  );
});

describeWithNamespaces()('transparent links', () => {
  test.each([false, true])(
    'two clusters use the same ports of localhost, and a partition affects only its own (pooled: %s)',
    async (isPooled) => {
      await using cut = await create({ ...onLocalhost, localhost: true }, { isPooled });
      await using whole = await create({ ...onLocalhost, localhost: true }, { isPooled });
      await Promise.all([cut, whole].flatMap((cluster) => cluster.nodes.map((node) => cluster.start(node))));
      await cut.links.impose('cut', [{ flow: { from: 'n2', to: 'n1' }, effect: { kind: 'close' } }]);
      expect(await ask(cut, 'n2', 'dial/localhost:9001')).toBe('closed');
      expect(await ask(cut, 'n2', 'dial/localhost:9002')).toBe('n2 peer');
      expect(await ask(whole, 'n2', 'dial/localhost:9001')).toBe('n1 peer');
      await ask(cut, 'n2', 'send/localhost:9001:during');
      await cut.links.reset();
      await ask(cut, 'n2', 'send/localhost:9001:after');
      await eventually(async () => expect(await ask(cut, 'n1', 'received')).toBe('after'));
      await whole.kill('n1');
      expect(await ask(whole, 'n2', 'dial/localhost:9001')).toBe('refused');
    },
  );

  test('pooled clusters cannot reach each other, and the next one gets their namespaces without their faults', async () => {
    await using first = await startPooled('first');
    await using other = await startPooled('other');
    await ask(other, 'n2', 'dial/n1:7001');
    const address = `${String(await ask(other, 'n1', 'caller'))}:7001`;
    expect(await ask(other, 'n1', `dial/${address}`)).toBe('n2 peer');
    expect(await ask(first, 'n1', `dial/${address}`)).toBe('refused');
    await ask(first, 'n1', `send/${address}:foreign`);
    await ask(other, 'n1', `send/${address}:own`);
    await eventually(async () => expect(await ask(other, 'n2', 'received')).toBe('own'));

    const namespaces = new Set(pidsOf(pooledId('first')).map(networkOf));
    expect(namespaces.size).toBe(2);
    await first.links.impose('cut', [{ flow: { from: 'n2', to: 'n1' }, effect: { kind: 'close' } }]);
    await first[Symbol.asyncDispose]();
    await using next = await startPooled('next');
    expect(new Set(pidsOf(pooledId('next')).map(networkOf))).toEqual(namespaces);
    expect(await ask(next, 'n2', 'dial/n1:7001')).toBe('n1 peer');
    await ask(next, 'n2', 'send/n1:7001:after');
    await eventually(async () => expect(await ask(next, 'n1', 'received')).toBe('after'));
  });

  test("a pool's observer needs no proxy, and uses the proxy once the dialler is gone", async () => {
    await using cluster = await startPooled('direct');
    const helpers = (main: string): number[] =>
      new ProcessSearch(({ parent }, found) => parent === process.pid || found.has(parent))
        .find()
        .flatMap(({ pid }) => (readProc(`${pid}/cmdline`).includes(main) ? [pid] : []));
    const proxies = helpers('network/proxy/main');
    for (const pid of proxies) signalTo(pid, 'SIGSTOP');
    const whilePaused = await ask(cluster, 'n1', 'status').finally(() => {
      for (const pid of proxies) signalTo(pid, 'SIGCONT');
    });
    expect([proxies.length > 0, whilePaused]).toEqual([true, await ask(cluster, 'n1', 'status', 'clients')]);
    expect(helpers('dialler/main').map((pid) => signalTo(pid, 'SIGKILL'))).toContain(true);
    await cluster.kill('n1');
    await cluster.start('n1');
    expect(await ask(cluster, 'n1', 'dial/n2:7001')).toBe('n2 peer');
  });

  test("the death of a pool's spawner is a failure of the lab, and the next cluster gets a new one", async () => {
    await using cluster = await startPooled('orphaned');
    const exits: unknown[] = [];
    cluster.onExit((exit) => exits.push(exit));
    const [node = 0] = pidsOf(pooledId('orphaned'));
    expect(getPriority(node)).toBe(Math.min(getPriority() + 10, 19));
    const spawner = readStat(node)?.parent ?? 0;
    expect(readStat(spawner)?.parent).toBe(process.pid);
    process.kill(spawner, 'SIGKILL');
    expect(await cluster.failure).toMatchObject({ code: 'environment' });
    await cluster[Symbol.asyncDispose]();
    expect([exits, leftoversOf(pooledId('orphaned'))]).toEqual([[], []]);
    await using next = await startPooled('successor');
    expect(await ask(next, 'n2', 'dial/n1:7001')).toBe('n1 peer');
  });

  test.each([
    [onLocalhost, /only at localhost.*"localhost: true"/],
    [{ ...onLocalhost, ports: () => ({ client: 80 }) }, /on port 80, but it listens on [89]001, [89]001/],
  ])('a node that the lab cannot reach is explained by its listeners (%#)', async (fields, message) => {
    await using cluster = await create(fields, { readyTimeoutMs: 1_000 });
    await expect(cluster.start('n1')).rejects.toThrow(message);
  });

  test('without NAT, an adapter gets assigned links, unless it needs transparent ones', async () => {
    mkdirSync(join(scratch, 'bin'));
    writeFileSync(join(scratch, 'bin/nft'), '#!/bin/sh\necho Not supported >&2; exit 1', { mode: 0o755 });
    using restore = new DisposableStack();
    restore.adopt(process.env.PATH, (path) => (process.env.PATH = path));
    process.env.PATH = `${scratch}/bin:${process.env.PATH}`;
    await expect(create(onLocalhost)).rejects.toMatchObject({
      code: 'environment',
      message: expect.stringMatching(/Not supported.*modprobe/),
    });
    await using cluster = await create({});
    await cluster.start('n1');
    expect(cluster.hasTransparentLinks).toBe(false);
    expect(await cluster.log('n1')).toContain('Not supported');
    expect(await ask(cluster, 'n1', 'peer', 'clients')).toBe('n1 peer');
    await cluster.links.impose('lost', [{ flow: { from: 'n1', to: 'clients' }, effect: { kind: 'close' } }]);
    await expect(ask(cluster, 'n1', 'peer', 'clients')).rejects.toMatchObject({ code: 'closed' });
  });

  test.each(['one-vote', 'refusals-elect-nobody'])(
    'a node and its fake peers reach each other: %s',
    async (only) => {
      const adapter: Adapter = {
        links: 'transparent',
        wire: 'rpc',
        launch: launchByContract,
        read: (node) => node.refuse('unsupported', 'no reads'),
        async write(node, key, value) {
          const { status, body } = await node.http('PUT', `/registers/${key}`, { value });
          if (status !== 200) throw new Error(body);
        },
        status: async (node) => (await node.http('GET', '/status')).json as object,
      };
      const command = referenceCommand(process.execPath, await referenceNodeDirectory(), undefined);
      const result = await runConformanceTests({
        command,
        adapter,
        only,
        out: scratch,
      });
      expect(result).toMatchObject({ outcome: 'passed' });
    },
  );

  test.each([
    ['kill -9 of the lab', 'transparent'],
    ['kill -9 of a lab with a pool', 'pooled'],
    ['the exit of a lab with a pool', 'pool-ends'],
  ])('%s leaves no process, and so no namespace', async (_, mode) => {
    const runId = `ended-${mode}-${process.pid}`;
    const lab = spawn(process.execPath, [join(testdata, 'lab-to-kill.ts'), runId, scratch, mode], {
      stdio: ['pipe', 'pipe', 'inherit'],
    });
    await Promise.race([once(lab.stdout, 'data'), once(lab, 'exit')]);
    const family = new ProcessSearch(({ pid, parent }, found) => pid === lab.pid || found.has(parent));
    const pids = family.find().map(({ pid }) => pid);
    const ofLab = networkOf(lab.pid ?? 0);
    const namespaces = new Set(pids.flatMap((pid) => networkOf(pid) ?? []).filter((each) => each !== ofLab));
    if (mode === 'pool-ends') lab.stdin.end();
    else lab.kill('SIGKILL');
    expect(ofLab).toBe(networkOf(process.pid));
    expect(namespaces.size).toBe(3);
    await eventually(() => {
      expect(leftoversOf(runId)).toEqual([]);
      expect(
        livingProcesses().filter(({ pid }) => pids.includes(pid) || namespaces.has(networkOf(pid) ?? '')),
      ).toEqual([]);
    });
  });
});

function pidsOf(runId: string): number[] {
  return leftoversOf(runId)
    .flatMap((leftover) => /^process (\d+)/.exec(leftover)?.[1] ?? [])
    .map(Number);
}

function networkOf(pid: number) {
  try {
    return readlinkSync(`/proc/${pid}/ns/net`);
  } catch {
    return undefined;
  }
}
