import { limitFactorMax } from '../support/overload.ts';
import { possibleVoters } from '../formats/history/configurations.ts';
import type { LinkRule } from '../network/links.ts';
import type { NodeId } from '../formats/history/history.ts';
import { largestMinority } from './nemesis/targets.ts';
import type { Clients } from './clients.ts';
import type { Operator } from './operator.ts';
import type { RunContext } from './run-context.ts';

const cutName = 'final-cut';
const retryEveryMs = 50;
/**
 * The maximum number of nodes that get an extra round of reads because they installed a snapshot. The number
 * is limited because every round needs an election.
 */
const installersMax = 3;

/**
 * Reads all keys at the end of a run, to detect lost data. There is one round of reads per voter, during
 * which that voter is isolated. The quorums thus vary, so that every node's data is needed. With one or two
 * voters no node can be isolated, and the keys are read only once.
 *
 * Extra rounds then check the nodes that installed a snapshot. Each such node is made leader while the
 * largest possible minority is isolated, so that clients read the data that came from the snapshot.
 */
export async function finalReads(context: RunContext, operator: Operator, clients: Clients): Promise<void> {
  const { keeper, observer, configurations, signal } = context;
  const voters = possibleVoters(configurations.possible).filter((node) => keeper.isThere(node));
  if (voters.length <= 2) {
    await readWithout([], voters, context, clients);
    return;
  }
  for (const voter of voters) {
    const others = voters.filter((node) => node !== voter);
    const isRead = await readWithout([voter], others, context, clients);
    // With an adapter's long limit, further rounds would take minutes to show the same failure.
    if (!isRead && context.cluster.hasAdapter === true) return;
  }
  const cutSize = largestMinority(voters.length);
  const installers = observer.installers.filter((node) => voters.includes(node)).slice(0, installersMax);
  for (const needed of installers) {
    if (signal.aborted) return;
    if (observer.status(needed)?.features.includes('transfer') === true)
      await operator.transferLeadership('final-reads', needed);
    // If another node is still the leader, isolate it first, so that it cannot serve the reads from its own
    // state.
    const others = voters
      .filter((node) => node !== needed)
      .toSorted((a, b) => Number(b === observer.leader) - Number(a === observer.leader));
    await readWithout(others.slice(0, cutSize), [needed, ...others.slice(cutSize)], context, clients);
  }
}

async function readWithout(
  cut: readonly NodeId[],
  through: readonly NodeId[],
  context: RunContext,
  clients: Clients,
): Promise<boolean> {
  const { cluster, keeper, recorder, signal } = context;
  if (signal.aborted) return false;
  const rest = keeper.started.filter((node) => !cut.includes(node));
  await cluster.links.impose(
    cutName,
    cut.flatMap((node) => isolating(node, rest)),
  );
  recorder.observe({ f: 'cut-off', value: { cut: [...cut] } });
  const isRead = await readAll(through, context, clients);
  await cluster.links.lift(cutName);
  recorder.observe({ f: 'cut-off', value: { cut: [] } });
  return isRead;
}

export function isolating(node: NodeId, rest: readonly NodeId[]): LinkRule[] {
  return rest.flatMap((other): LinkRule[] => [
    { flow: { from: node, to: other }, effect: { kind: 'black-hole' } },
    { flow: { from: other, to: node }, effect: { kind: 'black-hole' } },
  ]);
}

/**
 * Reads every key. A failed read is retried at the next of `nodes`, until it succeeds or the time
 * limit for recovery has passed. Returns whether all reads succeeded.
 */
async function readAll(nodes: readonly NodeId[], context: RunContext, clients: Clients): Promise<boolean> {
  const { plan, cluster, clock, recoveryLimitMs, signal } = context;
  const hasTime = context.fairTime(recoveryLimitMs, limitFactorMax * recoveryLimitMs);
  const overdueNs = clock.nowNs() + plan.recoverWithinMs * 1e6;
  const areRead = await Promise.all(
    clients.keys.map(async (key, i) => {
      const perform = clients.visitor();
      for (let turn = i; hasTime() && !signal.aborted; turn += 1) {
        const node = nodes[turn % nodes.length];
        if (node === undefined) break;
        const { outcome } = await perform({ f: 'read', key }, node);
        if (outcome.type === 'ok') return true;
        // A new leader that appends no no-op entry can serve reads only after a write.
        if (cluster.hasAdapter === true && clock.nowNs() > overdueNs) await clients.probe([node]);
        await context.sleep(retryEveryMs);
      }
      return false;
    }),
  );
  return areRead.every(Boolean);
}
