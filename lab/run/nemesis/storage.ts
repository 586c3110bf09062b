/** The faults that test a node's storage engine: file damage, and a kill during maintenance. */
import type { NodeId } from '../../formats/history/history.ts';
import type { CorruptFault, Fault } from '../../formats/plan/plan.ts';
import { kill } from './kill.ts';
import type { Context, Nemesis } from './nemesis.ts';

export const corrupt: Nemesis<CorruptFault> = {
  ...kill,
  async begin(resolved, { damage }) {
    const givenUp = await damage(resolved);
    return givenUp === undefined ? undefined : { nodes: resolved.nodes, givenUp };
  },
};

/** The pause between two rounds of maintenance, in which the node receives new writes. */
const betweenMs = [50, 150] as const;

export const maintenanceKill: Nemesis<Extract<Fault, { kind: 'maintenance-kill' }>> = {
  ...kill,
  async begin({ step, nodes }, context) {
    const errors = await Promise.all(nodes.map((node) => killInMaintenance(step, node, context)));
    const killed = nodes.filter((_, at) => errors[at] === undefined);
    return killed.length > 0
      ? { nodes: killed }
      : { nodes, givenUp: `the adapter's maintain failed: ${errors[0]}` };
  },
};

/** A first round shows that maintenance works, and how long it takes. The kill comes at a random time of the second. */
async function killInMaintenance(
  step: string,
  node: NodeId,
  { operator, control, random, sleep }: Context,
): Promise<string | undefined> {
  const first = await operator.maintain(step, node);
  if ('error' in first) return first.error;
  await sleep(random.int(...betweenMs));
  const second = operator.maintain(step, node);
  await Promise.race([second, sleep(random.int(0, first.tookMs))]);
  await Promise.all([control.kill(node), second]);
  return undefined;
}
