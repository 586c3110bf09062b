import type { Random } from '@raft-lab/workloads';
import type { Flow, LinkEffect } from '../../network/links.ts';
import type { NodeId } from '../../formats/history/history.ts';
import { isQuorum } from '../../formats/history/configurations.ts';
import type { Fault } from '../../formats/plan/plan.ts';
import { largestMinority } from '../../scenario/node-ids.ts';
import { linkFault } from './link-fault.ts';
import { resolveEnds } from './targets.ts';
import { noOtherSide, skipped, type Nemesis, type NemesisView } from './nemesis.ts';

/**
 * `shortOfQuorum` searches for the largest set of nodes that is not a quorum. It tries this many random
 * orderings of the nodes.
 */
const ordersTried = 40;

type Partition = Extract<Fault, { kind: 'partition' }>;

/**
 * Partitions the network. `fault.shape` selects the links to cut. `fault.cut` selects how: by closing the
 * connections, by dropping the traffic, or by holding the traffic back.
 */
export const partition: Nemesis<Partition> = linkFault({
  resolve(fault, view, random) {
    const { shape } = fault;
    if (shape === 'isolate' || shape === 'one-way') {
      const ends = resolveEnds(fault, view, random);
      if ('reason' in ends) return ends;
      const { nodes: side, others } = ends;
      const rest = others.filter((node) => !side.includes(node));
      if (rest.length === 0) return noOtherSide;
      const outbound = between(side, rest);
      const inbound = between(rest, side);
      const flows =
        shape === 'isolate' ? [...outbound, ...inbound] : fault.direction === 'outbound' ? outbound : inbound;
      return { nodes: side, flows };
    }
    if (shape === 'no-quorum') {
      const side = shortOfQuorum(view, random);
      const rest = view.nodes.filter((node) => !side.includes(node));
      return side.length === 0
        ? skipped('no-leader', 'there is no leader, or the leader alone is a quorum')
        : { nodes: side, flows: bothWays(side, rest) };
    }
    return { nodes: [], flows: randomShape(shape, view, random) };
  },
  effect: (fault): LinkEffect => ({ kind: fault.cut }),
});

function randomShape(
  shape: 'halves' | 'bridge' | 'majorities-ring',
  view: NemesisView,
  random: Random,
): Flow[] {
  const order = random.sample(view.nodes, view.nodes.length);
  const size = order.length;
  switch (shape) {
    case 'halves': {
      const middle = Math.floor(size / 2);
      return bothWays(order.slice(0, middle), order.slice(middle));
    }
    case 'bridge': {
      const side = largestMinority(size);
      // The middle node reaches both sides. With an even number of nodes there are two middle nodes.
      return bothWays(order.slice(0, side), order.slice(size - side));
    }
    case 'majorities-ring': {
      // The nodes form a ring, and each can reach only its `reach` nearest neighbours on either side. Every
      // node then sees a majority, but no two nodes see the same one.
      const reach = Math.ceil(largestMinority(size + 1) / 2);
      return order.flatMap((from, i) =>
        order
          .filter((_, j) => Math.min((j - i + size) % size, (i - j + size) % size) > reach)
          .map((to) => ({ from, to })),
      );
    }
  }
}

/**
 * Returns the largest set of nodes that includes the leader but is not a quorum. Here, a quorum needs a
 * majority in every configuration that could be in effect. The set exposes a leader that miscounts, for
 * example by counting learners or by merging the two halves of a joint configuration.
 */
function shortOfQuorum({ nodes, leader, possible }: NemesisView, random: Random): readonly NodeId[] {
  if (leader === null || isQuorum(possible, (node) => node === leader)) return [];
  let side: readonly NodeId[] = [leader];
  // Add nodes greedily in random order. One order may miss the largest set, so keep the best of several
  // tries.
  for (let tries = 0; tries < ordersTried; tries += 1) {
    const found = new Set([leader]);
    for (const node of random.sample(nodes, nodes.length))
      if (!isQuorum(possible, (voter) => voter === node || found.has(voter))) found.add(node);
    if (found.size > side.length) side = [...found];
  }
  return side;
}

export function between(from: readonly NodeId[], to: readonly NodeId[]): Flow[] {
  return from.flatMap((a) => to.map((b) => ({ from: a, to: b })));
}

export function bothWays(one: readonly NodeId[], other: readonly NodeId[]): Flow[] {
  return [...between(one, other), ...between(other, one)];
}
