import type { Fault } from '../../formats/plan/plan.ts';
import { noLeader, type Nemesis } from './nemesis.ts';
import { nodeFault } from './node-fault.ts';
import { missingFeature, resolveNodes } from './targets.ts';

type Snapshot = Extract<Fault, { kind: 'snapshot' }>;
type Transfer = Extract<Fault, { kind: 'transfer' }>;

/** Makes the targets take a snapshot now, however short their logs are. */
export const snapshot: Nemesis<Snapshot> = {
  ...nodeFault((node, { operator }, { step }) => operator.takeSnapshot(step, node)),
  resolve(fault, view, random) {
    const found = resolveNodes(fault, view, random);
    if (found.kind === 'skipped' || view.takesSnapshots === true) return found;
    return missingFeature(view, found.nodes, 'snapshot') ?? found;
  },
};

/** Transfers leadership to the target. */
export const transfer: Nemesis<Transfer> = {
  resolve(fault, view, random) {
    const found = resolveNodes(fault, view, random);
    if (found.kind === 'skipped') return found;
    if (view.leader === null) return noLeader;
    return missingFeature(view, [view.leader], 'transfer') ?? { ...found, nodes: found.nodes.slice(0, 1) };
  },
  async begin({ step, fault, nodes }, { operator }) {
    const [to] = nodes;
    if (to === undefined) return undefined;
    const outcome = await operator.transferLeadership(step, to, fault.once);
    return outcome.kind === 'done' ? undefined : { nodes, givenUp: outcome.reason };
  },
  end: () => Promise.resolve(),
};
