import type { Flow } from '../../network/links.ts';
import type { NodeId } from '../../formats/history/history.ts';
import type { Fault } from '../../formats/plan/plan.ts';
import { linkFault } from './link-fault.ts';
import { resolveTarget } from './targets.ts';

const clientLinks = (flow: (node: NodeId) => Flow) =>
  linkFault<Extract<Fault, { kind: 'lost-requests' | 'lost-answers' }>>({
    resolve(fault, view, random) {
      const nodes = resolveTarget(fault.target, view, random);
      return 'reason' in nodes ? nodes : { nodes, flows: nodes.map(flow) };
    },
    effect: (fault) => ({ kind: fault.cut }),
  });

/**
 * Blocks client requests to the target nodes. With `cut: 'hold'`, the requests are delivered when the fault
 * is healed, long after the clients have given up.
 */
export const lostRequests = clientLinks((node) => ({ from: 'clients', to: node }));

/** The targets execute client requests, but the responses are lost. This tests exactly-once semantics. */
export const lostResponses = clientLinks((node) => ({ from: node, to: 'clients' }));
