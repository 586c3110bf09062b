import type { NodeId } from '../../formats/history/history.ts';
import type { Fault } from '../../formats/plan/plan.ts';
import type { Context, Nemesis, ResolvedFault } from './nemesis.ts';
import { resolveNodes } from './targets.ts';

/** An action on one node. If it returns a promise, the promise is awaited. */
export type NodeAction<F extends Fault> = (
  node: NodeId,
  context: Context,
  resolved: ResolvedFault<F>,
) => unknown;

/**
 * Returns a nemesis that affects nodes rather than links. It injects and heals the fault on all targets at
 * once.
 */
export function nodeFault<F extends Fault>(
  inject: NodeAction<F>,
  heal: NodeAction<F> = () => undefined,
): Nemesis<F> {
  const toEach = (act: NodeAction<F>) => async (resolved: ResolvedFault<F>, context: Context) => {
    await Promise.all(resolved.nodes.map((node) => act(node, context, resolved)));
    return undefined;
  };
  return { resolve: resolveNodes, begin: toEach(inject), end: toEach(heal) };
}

/** Suspends the target nodes without closing their connections, and resumes them when the plan step ends. */
export const pause = nodeFault<Extract<Fault, { kind: 'pause' }>>(
  (node, { control }) => control.pause(node),
  (node, { control }) => control.resume(node),
);

/**
 * Sends a burst of client requests to the target nodes. The plan step does not wait for the responses, since
 * an isolated node cannot respond until it is reconnected.
 */
export const burst = nodeFault<Extract<Fault, { kind: 'burst' }>>((node, { clients }, { step, fault }) =>
  clients.sendBurst(node, fault.of, fault.count, step),
);

export const rest = nodeFault<Extract<Fault, { kind: 'rest' }>>(
  (node, { clients }) => clients.avoid(node),
  (node, { clients }) => clients.stopAvoiding(node),
);
