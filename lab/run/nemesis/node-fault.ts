import type { NodeId } from '../../formats/history/history.ts';
import type { Fault } from '../../formats/plan/plan.ts';
import type { Context, Nemesis, AimedFault } from './nemesis.ts';
import { resolveNodes } from './targets.ts';

/** Done to one node. The promise that it may return is waited for. */
export type NodeAction<F extends Fault> = (
  node: NodeId,
  context: Context,
  resolved: AimedFault<F>,
) => unknown;

/** A fault that concerns nodes and no links: each node is struck, and let go, at the same moment as the others. */
export function nodeFault<F extends Fault>(
  strike: NodeAction<F>,
  letGo: NodeAction<F> = () => undefined,
): Nemesis<F> {
  const toEach = (act: NodeAction<F>) => async (resolved: AimedFault<F>, context: Context) => {
    await Promise.all(resolved.nodes.map((node) => act(node, context, resolved)));
    return undefined;
  };
  return { resolve: resolveNodes, begin: toEach(strike), end: toEach(letGo) };
}

/** The targets stand still, with their connections open, and go on later as if no time had passed. */
export const pause = nodeFault<Extract<Fault, { kind: 'pause' }>>(
  (node, { control }) => control.pause(node),
  (node, { control }) => control.resume(node),
);

/** Nobody waits for the answers here: a node that is cut off has none before it is back. */
export const burst = nodeFault<Extract<Fault, { kind: 'burst' }>>((node, { clients }, { step, fault }) =>
  clients.ask(node, fault.of, fault.count, step),
);

export const rest = nodeFault<Extract<Fault, { kind: 'rest' }>>(
  (node, { clients }) => clients.avoid(node),
  (node, { clients }) => clients.welcome(node),
);
