import { mustServe, needsDamaged } from '../../formats/history/configurations.ts';
import type { NodeId } from '../../formats/history/history.ts';
import type { LinkRule } from '../../network/links.ts';
import { limitFactorMax } from '../../support/overload.ts';
import type { Clients } from '../clients.ts';
import type { RunContext } from '../run-context.ts';

const cutName = 'final-cut';
const retryEveryMs = 50;
/** How many election timeouts a quorum with a damaged or uncertain voter gets. It is allowed not to serve. */
const damagedElections = 3;

/**
 * Reads the contended keys while the nodes in `cut` are isolated. Returns false if a required read failed.
 * @param beforeHeal is awaited after successful reads
 */
export async function readWithout(
  cut: readonly NodeId[],
  through: readonly NodeId[],
  context: RunContext,
  clients: Clients,
  beforeHeal?: () => Promise<void>,
): Promise<boolean> {
  const { cluster, configurations, keeper, plan, recorder, signal } = context;
  if (signal.aborted) return false;
  const rest = keeper.started.filter((node) => !cut.includes(node));
  await cluster.links.impose(
    cutName,
    cut.flatMap((node) => isolating(node, rest)),
  );
  recorder.observe({ f: 'cut-off', value: { cut: [...cut] } });
  const isOptional =
    needsDamaged(configurations.possible, keeper.damaged, cut) ||
    (cluster.hasAdapter === true && !mustServe(configurations.possible, through, true));
  const limitMs = isOptional ? damagedElections * plan.electionMs[1] : context.recoveryLimitMs;
  const isRead = await readAll(through, limitMs, context, clients);
  if (isRead && beforeHeal !== undefined) await beforeHeal();
  await cluster.links.lift(cutName);
  recorder.observe({ f: 'cut-off', value: { cut: [] } });
  return isRead || isOptional;
}

export function isolating(node: NodeId, rest: readonly NodeId[]): LinkRule[] {
  return rest.flatMap((other): LinkRule[] => [
    { flow: { from: node, to: other }, effect: { kind: 'black-hole' } },
    { flow: { from: other, to: node }, effect: { kind: 'black-hole' } },
  ]);
}

/**
 * Reads every key. A failed read is retried at the next of `nodes`, until it succeeds or `limitMs`
 * has passed. Returns whether all reads succeeded.
 */
async function readAll(
  nodes: readonly NodeId[],
  limitMs: number,
  context: RunContext,
  clients: Clients,
): Promise<boolean> {
  const { plan, cluster, clock, signal } = context;
  const hasTime = context.fairTime(limitMs, limitFactorMax * limitMs);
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
