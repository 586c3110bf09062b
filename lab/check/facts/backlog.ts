/** Finds the nodes that were still working through old entries, which takes more traffic than new ones. */
import type { NodeId } from '../../formats/history/history.ts';
import { nsPerMs } from '../format.ts';
import { MessageIndex, rejectedAt, type RpcExchange } from '../invariants/messages/message-index.ts';
import type { Facts } from './facts.ts';
import type { Span } from './periods.ts';
import type { Poll } from './polls.ts';

/** Returns one of the nodes that worked through old entries during the span, if any did. */
export function catchingUpIn(facts: Facts, nodes: readonly NodeId[], span: Span): NodeId | undefined {
  return nodes.find((node) => takesOldEntries(facts, node, span)) ?? probedFollower(facts, nodes, span);
}

/** Whether the node committed or stored further entries, but not yet all that its leader had an election timeout earlier. */
function takesOldEntries({ polls, pollsByNode, plan }: Facts, node: NodeId, { fromNs, toNs }: Span): boolean {
  const own =
    pollsByNode.get(node)?.filter(({ askedNs, answeredNs }) => askedNs >= fromNs && answeredNs <= toNs) ?? [];
  const leading = polls.filter(({ status, answeredNs }) => status.role === 'leader' && answeredNs <= toNs);
  const oldEnd = ({ askedNs, status: { term } }: Poll): number =>
    leading.findLast(
      ({ answeredNs, status }) =>
        status.term === term && answeredNs <= askedNs - plan.electionMs[1] * nsPerMs,
    )?.status.lastLogIndex ?? 0;
  return own.some((poll, at) => {
    const { role, term } = poll.status;
    const before = own[at - 1]?.status;
    if (before?.role !== role || before.term !== term) return false;
    const field = role === 'leader' ? 'commitIndex' : 'lastLogIndex';
    const index = poll.status[field] ?? 0;
    return index > (before[field] ?? index) && index < oldEnd(poll);
  });
}

/** Returns a follower whose leader was still looking for the last matching entry. No status shows that. */
function probedFollower(facts: Facts, nodes: readonly NodeId[], { fromNs, toNs }: Span): NodeId | undefined {
  const rejected = rejectedAppends(facts)
    .map((exchange) => ({
      ...exchange,
      responses: exchange.responses.filter(({ timeNs }) => timeNs <= toNs),
    }))
    .filter((exchange) => nodes.includes(exchange.to) && rejectedAt(exchange) !== undefined);
  const probes = [...Map.groupBy(rejected, ({ to, request }) => `${to} ${request.term}`).values()];
  return probes.find((own) => own.some(({ timeNs }) => timeNs < fromNs) && hasBackedUp(own, fromNs))?.[0]?.to;
}

/** Whether one leader's requests to one follower were rejected at a lower index from `sinceNs` on than before. */
function hasBackedUp(exchanges: readonly RpcExchange[], sinceNs: number): boolean {
  const lowest = (some: readonly RpcExchange[]): number =>
    some.reduce((index, exchange) => Math.min(index, rejectedAt(exchange) ?? Infinity), Infinity);
  return lowest(exchanges) < lowest(exchanges.filter(({ timeNs }) => timeNs < sinceNs));
}

const rejectedByRun = new WeakMap<Facts, readonly RpcExchange[]>();

function rejectedAppends(facts: Facts): readonly RpcExchange[] {
  const rejected =
    rejectedByRun.get(facts) ??
    MessageIndex.of(facts.messages ?? []).exchanges.filter(({ responses }) =>
      responses.some(({ response }) => response.success === false),
    );
  rejectedByRun.set(facts, rejected);
  return rejected;
}
