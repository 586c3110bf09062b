/** Puts the scenarios of a `Chooser` into a plan. */
import { numberedNodes, type FaultKind, type Plan } from '../../plan.ts';
import type { Chooser } from './chooser.ts';

/** The coverage that a plan requires if it has a fault of the kind. */
const needsOfKind: Readonly<Partial<Record<FaultKind, readonly string[]>>> = {
  partition: ['fault:partition'],
  kill: ['fault:kill'],
  'power-cut': ['fault:power-cut'],
  membership: ['change:add', 'change:remove'],
  'fall-behind': ['snapshot-installs'],
};

export function needsOf({ kinds }: Chooser): string[] {
  return [...kinds].flatMap((kind) => needsOfKind[kind] ?? []);
}

/** @param needs the coverage requirements that must be met once */
export function withChosen(plan: Plan, { chosen, spares }: Chooser, needs: readonly string[]): Plan {
  const size = Math.max(plan.nodes.length, plan.voters.length + spares);
  return {
    ...plan,
    nodes: numberedNodes(size),
    // Two clients are pinned to each node, and are idle while it is no member.
    workload: {
      ...plan.workload,
      concurrency: Math.min(1_000, plan.workload.concurrency + 2 * (size - plan.nodes.length)),
    },
    scenarios: chosen,
    coverage: [...plan.coverage, ...[...new Set(needs)].map((name) => ({ name, atLeast: 1 }))],
  };
}
