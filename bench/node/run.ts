/**
 * Benchmarks the reference node against etcd, alternating in each round: `make bench-node`. Needs etcd and wrk.
 *
 *     node --conditions=raft-lab:source bench/node/run.ts [--quick] [--rounds 7] [--seconds 3] [--clients 1,9,66,255]
 *         [--ops put,get] [--only ours|etcd] [--profile DIR] [--out FILE]
 */
import { spawnSync } from 'node:child_process';
import { loadavg } from 'node:os';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { home, machine, median, temporaryDirectory, writeResults } from '../support/session.ts';
import { Cluster, workload, type Figures, type Operation } from './cluster.ts';
import { etcd, referenceNode, snapshotEntries, timing } from './systems.ts';

const { values } = parseArgs({
  options: {
    quick: { type: 'boolean', default: false },
    rounds: { type: 'string' },
    seconds: { type: 'string' },
    clients: { type: 'string', default: '1,9,66,255' },
    ops: { type: 'string', default: 'put,get' },
    only: { type: 'string' },
    profile: { type: 'string' },
    out: { type: 'string' },
  },
});
const rounds = Number(values.rounds ?? (values.quick ? 1 : 7));
const seconds = Number(values.seconds ?? (values.quick ? 1 : 3));
const warmUpSeconds = values.quick ? 1 : 4;
const warmUpClients = 66;
/** Target ratios of the reference node to etcd: minimum throughput and maximum p99 latency. */
const goal = { throughput: 1.5, p99: 1.1 } as const;

for (const program of ['etcd', 'wrk']) {
  if (spawnSync(program, ['--version']).error === undefined) continue;
  console.error(
    `bench-node needs ${program}: apt-get install --no-install-recommends etcd-server wrk, and stop the service etcd.`,
  );
  process.exit(1);
}
const loadBefore = loadavg();
if ((loadBefore[0] ?? 0) > machine.cores / 2)
  console.warn(`The machine is busy (load ${loadBefore[0]?.toFixed(1)}): the ratios are less certain.`);

const profiler =
  values.profile === undefined ? [] : ['--cpu-prof', `--cpu-prof-dir=${resolve(values.profile)}`];
const directory = temporaryDirectory('bench-node');
using stack = new DisposableStack();
const clusters: Cluster[] = [];
for (const system of [referenceNode(profiler), etcd])
  if (values.only === undefined || values.only === system.name)
    clusters.push(stack.use(await Cluster.start(system, join(directory, system.name))));

const cells = (values.ops.split(',') as Operation[]).flatMap((operation) =>
  values.clients.split(',').map((clients) => ({ operation, clients: Number(clients) })),
);
for (const cluster of clusters)
  for (const operation of new Set(cells.map((cell) => cell.operation)))
    await cluster.measure(operation, warmUpClients, warmUpSeconds);

const rows = [];
for (const { operation, clients } of cells) {
  const measured = { ours: [] as Figures[], etcd: [] as Figures[] };
  for (let round = 0; round < rounds; round += 1)
    // Alternate which system runs first.
    for (const cluster of round % 2 === 0 ? clusters : clusters.toReversed())
      measured[cluster.system.name].push(await cluster.measure(operation, clients, seconds));
  const { ours, etcd: theirs } = measured;
  const ratio = (figure: keyof Figures): number =>
    median(ours.map((figures, round) => figures[figure] / (theirs[round]?.[figure] ?? NaN)));
  const middle = (all: readonly Figures[], figure: keyof Figures): number =>
    Math.round(median(all.map((figures) => figures[figure])));
  const row = {
    operation,
    clients,
    oursPerSecond: middle(ours, 'opsPerSecond'),
    etcdPerSecond: middle(theirs, 'opsPerSecond'),
    oursCpuMicros: middle(ours, 'cpuMicrosPerOp'),
    etcdCpuMicros: middle(theirs, 'cpuMicrosPerOp'),
    throughput: Number(ratio('opsPerSecond').toFixed(2)),
    p99: Number(ratio('p99Ms').toFixed(2)),
  };
  rows.push({ ...row, reachesGoal: row.throughput >= goal.throughput && row.p99 <= goal.p99 });
}
console.table(rows);
if (values.only === undefined) {
  // A quick run must not overwrite the full results.
  const out = values.out ?? join(home, 'bench', 'results', values.quick ? 'node-quick.json' : 'node.json');
  const settings = { rounds, seconds, snapshotEntries, ...timing, ...workload };
  writeResults(out, { rows, goal, settings, machine: { ...machine, loadBefore, loadAfter: loadavg() } });
  console.log(
    `The goal is reached in ${rows.filter((row) => row.reachesGoal).length} of ${rows.length} rows: ${out}`,
  );
}
