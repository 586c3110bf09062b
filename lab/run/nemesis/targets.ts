import type { Random } from '@raft-lab/workloads';
import type { Feature } from '../../formats/plan/features.ts';
import type { NodeId } from '../../formats/history/history.ts';
import { stepNamed, type Fault, type Target } from '../../formats/plan/plan.ts';
import { largestMinority } from '../../scenario/node-ids.ts';
import { noLeader, noSpare, skipped, type Resolution, type FaultSkip, type NemesisView } from './nemesis.ts';

/**
 * Returns the nodes that a target such as `leader` or `minority` refers to, or the reason why there are none.
 * Random choices are made among running nodes only.
 */
export function resolveTarget(
  target: Target,
  view: NemesisView,
  random: Random,
): readonly NodeId[] | FaultSkip {
  const { running, leader } = view;
  const voting = running.filter((node) => view.voters.includes(node));
  const size = view.voters.length;
  const atLeastOne = (nodes: readonly NodeId[], wanted: string) =>
    nodes.length > 0 ? nodes : skipped('not-running', `no ${wanted} is running`);

  switch (target) {
    case 'leader':
      return leader === null ? noLeader : [leader];
    case 'all':
      return atLeastOne(running, 'node');
    case 'event:node':
    case 'event:peer': {
      const wanted = target === 'event:node' ? view.event?.node : view.event?.peer;
      return atLeastOne(
        running.filter((node) => node === wanted),
        'node of the event',
      );
    }
    case 'spare': {
      const [spare] = view.spares;
      return spare === undefined ? noSpare : [spare];
    }
    case 'ahead':
      return atLeastOne(byCommitIndex(voting, view, random).slice(0, largestMinority(size)), 'voter');
    case 'behind':
      return atLeastOne(
        byCommitIndex(voting, view, random).reverse().slice(0, largestMinority(size)),
        'voter',
      );
    case 'minority':
      return atLeastOne(random.sample(voting, largestMinority(size)), 'minority');
    case 'majority':
      return atLeastOne(random.sample(voting, size - largestMinority(size)), 'majority');
    default: {
      const like = stepNamed(target);
      if (like !== undefined) {
        const targets = view.targetsOfStep(like);
        if (targets === undefined) return skipped('no-earlier-targets', `step ${like} had no targets`);
        if (target.startsWith('like')) return targets;
        return atLeastOne(
          voting.filter((node) => node !== leader && !targets.includes(node)),
          'other follower',
        );
      }
      const counted = /^(followers|voters):(\d+)$/.exec(target);
      if (counted !== null) {
        const pool = counted[1] === 'followers' ? voting.filter((node) => node !== leader) : voting;
        return atLeastOne(random.sample(pool, Number(counted[2])), 'follower');
      }
      const named = target.split('+');
      const absent = named.filter((node) => !running.includes(node));
      return absent.length > 0 ? skipped('not-running', `${absent.join(', ')} is not running`) : named;
    }
  }
}

/**
 * Sorts the nodes by their last reported commit index, highest first. Among nodes with the same index, the
 * leader comes first and the others are in random order.
 */
function byCommitIndex(nodes: readonly NodeId[], view: NemesisView, random: Random): NodeId[] {
  const end = (node: NodeId): number => view.status(node)?.commitIndex ?? 0;
  const leads = (node: NodeId): number => Number(node === view.leader);
  return random.sample(nodes, nodes.length).sort((a, b) => end(b) - end(a) || leads(b) - leads(a));
}

/**
 * Returns the nodes at both ends of the links that a fault affects: `fault.target` at one end, and
 * `fault.others` (by default, all nodes) at the other.
 */
export function resolveEnds(
  fault: { readonly target: Target; readonly others?: Target | undefined },
  view: NemesisView,
  random: Random,
): Readonly<Record<'nodes' | 'others', readonly NodeId[]>> | FaultSkip {
  const nodes = resolveTarget(fault.target, view, random);
  if ('reason' in nodes) return nodes;
  const others = fault.others === undefined ? view.nodes : resolveTarget(fault.others, view, random);
  return 'reason' in others ? others : { nodes, others };
}

/** Resolves the target of a fault that affects nodes rather than links. */
export function resolveNodes(
  { target }: Pick<Fault, 'target'>,
  view: NemesisView,
  random: Random,
): Resolution {
  const nodes = resolveTarget(target, view, random);
  return 'reason' in nodes ? nodes : { kind: 'resolved', nodes, rules: [] };
}

/**
 * Returns the reason to skip a fault that needs `feature`, or undefined if all `nodes` list that feature in
 * their status.
 */
export function missingFeature(
  view: NemesisView,
  nodes: readonly NodeId[],
  feature: Feature,
): FaultSkip | undefined {
  const withoutStatus = nodes.filter((node) => view.status(node) === undefined);
  const without = nodes.filter((node) => view.status(node)?.features.includes(feature) === false);
  if (without.length > 0)
    return {
      ...skipped('missing-feature', `${without.join(', ')} does not list the feature "${feature}"`),
      isFinal: true,
    };
  return withoutStatus.length > 0
    ? skipped('no-status', `${withoutStatus.join(', ')} has not reported its status`)
    : undefined;
}
