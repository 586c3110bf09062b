import type { Fault } from '../../formats/plan/plan.ts';
import type { RunContext } from '../run-context.ts';
import type { Names } from './names.ts';

/** Returns the next change towards as many voters as the plan began with, and no learners. */
export function restoringChange(
  { plan, configurations, cluster, observer }: RunContext,
  names: Names,
): Fault | undefined {
  if (configurations.certain === undefined) return undefined;
  const { voters, learners } = configurations.certain;
  const removable = voters.filter(
    (node) => node !== observer.leader && cluster.memberLimits?.needed.has(node) !== true,
  );
  const isShort = voters.length < plan.voters.length;
  const surplus = voters.length > plan.voters.length ? removable : [];
  // A node that has run before rejoins first, which saves the empty ones for later scenarios.
  const spares = cluster.memberLimits?.rejoins === false ? names.spares : names.spares.toReversed();
  const [target] = [...learners, ...(isShort ? spares : surplus)];
  return target === undefined
    ? undefined
    : { kind: 'membership', change: isShort ? 'add' : 'remove', target };
}
