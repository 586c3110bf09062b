/** Compares the throughput of two clusters. They take turns under the same load, so they share the machine's noise. */
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Endpoint } from '../../lab/adapters/endpoint.ts';
import type { Cluster, ClusterOptions } from '../../lab/cluster/cluster.ts';
import { nodeSpec } from '../../lab/cluster/node-spec.ts';
import { buildNode } from '../../lab/prepare/build-node.ts';
import { makeFolder } from '../../lab/support/make-folder.ts';
import { median, temporaryDirectory } from '../support/session.ts';

const nodes = ['n1', 'n2', 'n3'];
const clients = 15;
const turnMs = 2_000;
/** The first turns of each cluster are not counted, because the nodes' JIT compilers are still at work. */
const warmUpTurns = 3;
const timeoutMs = 10_000;
const logs = temporaryDirectory('raft-lab-bench');

/** Starts three reference nodes. */
export async function startCluster(
  kind: 'process' | 'docker',
  name: string,
  options: Partial<ClusterOptions>,
): Promise<Cluster> {
  const { create, source } = await buildNode(nodeSpec({ cluster: kind }));
  const runId = `bench-${process.pid}-${kind}-${name}`;
  await makeFolder(join(logs, runId));
  const cluster = await create({
    runId,
    source,
    nodes,
    voters: nodes,
    logDirectory: join(logs, runId),
    env: {},
    heartbeatMs: 250,
    electionMs: [2_000, 3_000],
    snapshotEntries: 1_000,
    readyTimeoutMs: 60_000,
    ...options,
  });
  try {
    if (options.powerCuts === true && cluster.diskFaultsSkipped !== undefined)
      throw new Error(cluster.diskFaultsSkipped.reason);
    await Promise.all(nodes.map((node) => cluster.start(node)));
    return cluster;
  } catch (error) {
    await cluster[Symbol.asyncDispose]();
    throw error;
  }
}

async function leaderOf(cluster: Cluster): Promise<Endpoint> {
  for (const deadline = performance.now() + timeoutMs; performance.now() < deadline;) {
    for (const node of nodes) {
      const { body } = await cluster
        .endpoint(node, 'observer')
        .send({ method: 'GET', path: '/status', timeoutMs });
      if ((JSON.parse(body) as { role?: string }).role === 'leader') return cluster.endpoint(node, 'clients');
    }
    await sleep(50);
  }
  throw new Error(`no leader was elected within ${timeoutMs} ms`);
}

/** Returns the operations per second of clients that alternate between a write and a read. */
async function throughputOf(cluster: Cluster): Promise<number> {
  const leader = await leaderOf(cluster);
  const began = performance.now();
  let succeeded = 0;
  const client = async (_: unknown, key: number): Promise<void> => {
    const request = {
      path: `/registers/k${key}`,
      headers: { 'content-type': 'application/json' },
      timeoutMs,
    };
    for (let count = 0; performance.now() - began < turnMs; count += 1) {
      const write = { method: 'PUT', body: JSON.stringify({ value: `${count}` }) } as const;
      const { status } = await leader.send({ ...request, ...(count % 2 === 0 ? write : { method: 'GET' }) });
      if (status === 200) succeeded += 1;
    }
  };
  await Promise.all(Array.from({ length: clients }, client));
  return (1_000 * succeeded) / (performance.now() - began);
}

const row = (name: string, ...figures: string[]): void =>
  void process.stdout.write(`${name.padEnd(14)}${figures.map((figure) => figure.padStart(14)).join('')}\n`);
const percent = (ratio: number): string => `${Math.round(100 * ratio)} %`;

export function printHeading(base: string, other: string): void {
  row('operations/s', base, other, 'median ratio', 'lowest', 'highest');
}

/** Prints one row of figures, and returns the median ratio of `other` to `base`. */
export async function compare(base: Cluster, other: Cluster, turns: number): Promise<number> {
  const pairs: (readonly [number, number])[] = [];
  for (let turn = -warmUpTurns; turn < turns; turn += 1) {
    const pair = [await throughputOf(base), await throughputOf(other)] as const;
    if (turn >= 0) pairs.push(pair);
  }
  const ratios = pairs.map((pair) => pair[1] / pair[0]);
  const rates = ([0, 1] as const).map((side) => median(pairs.map((pair) => pair[side])).toFixed(0));
  row(base.kind, ...rates, ...[median(ratios), Math.min(...ratios), Math.max(...ratios)].map(percent));
  return median(ratios);
}
