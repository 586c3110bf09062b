/** Checks an adapter's membership changes on a healthy cluster, so that a wrong request cannot fail the store. */
import type { Adapter } from '../../adapters/adapter.ts';
import type { Cluster, ClusterOptions } from '../../cluster/cluster.ts';
import type { ChangeStall, NodeId } from '../../formats/history/history.ts';
import { adapterLimitMs } from '../../formats/history/limits.ts';
import { isolating } from '../../run/final-reads/isolated-reads.ts';
import type { StageContext } from '../stage.ts';
import { AdapterProbe, type ProbeCall } from './probe.ts';
import { SetupError, type SetupProblem } from './setup-error.ts';

/** The fewest that keep a majority without one of them. */
export const changeVotersMin = 3;
/** A store may wait before it promotes a node, but it rejects a wrong request at once. */
const rejectedMs = 20_000;
const clientError = 400;

/**
 * Replaces a follower with a spare or, without spares, removes it and adds it again.
 * @returns the stall, if the store's own list has confirmed the changes and its new voters accept no write
 * @throws SetupError
 */
export async function checkMembership(
  cluster: Cluster,
  { nodes, voters }: Pick<ClusterOptions, 'nodes' | 'voters'>,
  signal: AbortSignal,
  onProgress?: StageContext['onProgress'],
  { startMs = 0, members }: Pick<Adapter, 'startMs' | 'members'> = {},
): Promise<Omit<ChangeStall, 'logs'> | undefined> {
  const probe = new AdapterProbe(cluster, voters, adapterLimitMs + startMs, signal, onProgress);
  probe.show("checking the adapter's members: looking for the leader");
  const [leader] = await leadersAmong(probe, voters);
  const removable = voters.filter((node) => cluster.memberLimits?.needed.has(node) !== true);
  const removed = removable.findLast((node) => node !== leader) ?? removable.at(-1);
  if (removed === undefined) return undefined;
  const kept = voters.filter((node) => node !== removed);
  const added = nodes.find((node) => !voters.includes(node)) ?? removed;
  if (added === removed) {
    await change(probe, 'remove', removed, voters, kept);
    await change(probe, 'rejoin', added, kept, voters);
  } else {
    await cluster.start(added);
    await change(probe, 'add', added, voters, [...voters, added]);
    await change(probe, 'remove', removed, [...voters, added], [...kept, added]);
  }
  // The chosen nodes are a majority only if the new node votes. With an odd size, the removal must have
  // happened too.
  const majority = [...new Set([added, kept.find((node) => node === leader) ?? added, ...kept])].slice(
    0,
    Math.floor(voters.length / 2) + 1,
  );
  const others = kept.filter((node) => !majority.includes(node));
  try {
    await writeWithout(probe, others, majority, 'not-changed');
    return undefined;
  } catch (error) {
    // Without a list, the adapter may have taken an error for a success. With one, a change waits until it is listed.
    const isStall = members?.list !== undefined && cluster.shortages?.check() === undefined;
    if (!isStall || !(error instanceof SetupError)) throw error;
    return {
      voters: [...kept, added].toSorted(),
      majority: majority.toSorted(),
      exchanges: [...error.exchanges],
    };
  }
}

async function writeWithout(
  probe: AdapterProbe,
  cut: readonly NodeId[],
  rest: readonly NodeId[],
  problem: SetupProblem,
): Promise<void> {
  const { links } = probe.cluster;
  probe.show(`waiting for ${rest.join(', ')} to accept a write without ${cut.join(', ')}`);
  await links.impose(
    'adapter-check',
    cut.flatMap((node) => isolating(node, rest)),
  );
  await probe.eventually(async () => {
    const calls = await Promise.all(rest.map((node) => write(probe, node)));
    return calls.some(({ isOk }) => isOk) ? undefined : { problem, calls, outputOf: rest[0] };
  });
  await links.lift('adapter-check');
}

async function change(
  probe: AdapterProbe,
  problem: 'add' | 'remove' | 'rejoin',
  subject: NodeId,
  from: readonly NodeId[],
  to: readonly NodeId[],
): Promise<void> {
  probe.show(
    `checking the adapter's members: waiting for ${subject} to ${problem === 'remove' ? 'leave' : 'join'}`,
  );
  let first: ProbeCall | undefined;
  let attempts = 0;
  await probe.eventually(async () => {
    // Some stores remove only followers, and without a status any node may be the leader.
    if (problem === 'remove' && attempts === from.length) await writeWithout(probe, [subject], to, problem);
    const leaders = await leadersAmong(probe, from);
    const node = leaders[attempts++ % leaders.length] ?? from[0] ?? '';
    const call = await probe.change(node, `${problem === 'remove' ? problem : 'add'} ${subject}`, to);
    if (call.isOk) return undefined;
    // If the first request took effect, later ones only say that there is nothing to do.
    first ??= call;
    const isRejected = (call.exchanges.at(-1)?.status ?? 0) >= clientError;
    const calls = first.result === call.result ? [call] : [first, call];
    const outputOf = problem === 'remove' ? node : subject;
    return {
      problem,
      calls,
      outputOf,
      // A healthy store may refuse at first, as etcd does for five seconds.
      reason: `waiting for the store to accept "${call.operation}": ${call.result.replace(/^error: /, '')}`,
      ...(isRejected && { limitMs: rejectedMs }),
    };
  });
}

/** Returns the nodes that report being the leader, or else those that accept a write. */
async function leadersAmong(probe: AdapterProbe, nodes: readonly NodeId[]): Promise<NodeId[]> {
  const statuses = await Promise.all(nodes.map((node) => probe.status(node)));
  const leaders = statuses.filter(({ node, body }) => body.leader === node);
  const calls = leaders.length > 0 ? leaders : await Promise.all(nodes.map((node) => write(probe, node)));
  return calls.filter(({ isOk }) => isOk).map(({ node }) => node);
}

function write(probe: AdapterProbe, node: NodeId): Promise<ProbeCall> {
  return probe.write(node, 'labcheckchange0', 'change-9');
}
