/** Explains why a majority with a leader did not converge, from the leader's messages to each follower. */
import type { NodeId } from '../../formats/history/history.ts';
import type { Call } from '../../formats/history/rpc.ts';
import type { Operation } from '../../formats/history/operations.ts';
import { describeResult, nodeOf } from '../describe-operation.ts';
import { counted, listed, seconds } from '../format.ts';
import { rejectedAt, type RpcExchange } from '../invariants/messages/message-index.ts';
import type { CheckView } from './check-view.ts';
import type { Diagnosis, Explanation } from './stall-evidence.ts';

export function explainStall(view: CheckView): Explanation {
  const { facts, check, span } = view;
  const waited = seconds(span.toNs - check.sinceNs);
  if (check.goal === 'stability') return { expected: 'keep its leader', actual: 'a node stopped responding' };
  if (check.goal === 'visibility')
    return {
      expected: 'return a new write at every member',
      actual: `${listed(check.outdated ?? [])} kept returning an older value for ${waited}`,
    };
  const diagnosis = check.goal === 'read' ? {} : diagnose(view);
  if (check.goal === 'catch-up') {
    const whose = check.leader === undefined ? '' : ` of the leader ${check.leader}`;
    const actual = `${listed(check.lagging)} stayed behind index ${check.targetIndex}${whose} for ${waited}`;
    return { expected: 'apply the same entries', actual, ...diagnosis };
  }
  const requests = facts.operations.filter(
    ({ f, startNs }) => f === check.goal && startNs >= span.fromNs && startNs < span.toNs,
  );
  return {
    expected: check.goal === 'read' ? `serve a read of ${requests.at(-1)?.key}` : 'commit a write',
    actual: `none succeeded for ${waited}`,
    details: counted(requests.map(responseTo)),
    ...diagnosis,
  };
}

/** An adapter's error begins with its request, which differs each time, so that no two could be counted together. */
function responseTo(operation: Operation): string {
  return describeResult(operation).replace(
    /^.*? (?=returned \d{3} |exited with code )/,
    `${nodeOf(operation)} `,
  );
}

function diagnose(view: CheckView): Diagnosis {
  const { leader, goal, lagging, voters, targetIndex = 0 } = view.check;
  const sent = sentByLeader(view);
  if (leader === undefined || sent.length === 0) return {};
  const sentEnd = highest(sent, ({ request }) => endOf(request));
  const needed =
    goal === 'write' ? Math.max(sentEnd, view.check.status(leader)?.lastLogIndex ?? 0) : targetIndex;
  const followers = (goal === 'write' ? voters : lagging).filter((node) => node !== leader);
  const toFollowers = sent.filter(({ to }) => followers.includes(to));
  const [stuck] = followers.flatMap((node) => diagnoseFollower(leader, node, toFollowers, needed) ?? []);
  if (stuck !== undefined) return stuck;
  const commit = highest(toFollowers, ({ request }) =>
    request.type === 'AppendEntries' ? request.leaderCommit : 0,
  );
  if (followers.length === 0 || commit >= needed) return {};
  const details = [
    `${listed(followers)} acknowledged index ${needed}, but leaderCommit stayed at ${commit}.`,
  ];
  return { rule: goal === 'write' ? 'commits-what-quorum-holds' : 'tells-commits', node: leader, details };
}

/** Returns undefined if the follower has the entries up to `needed`. */
function diagnoseFollower(
  leader: NodeId,
  follower: NodeId,
  sent: readonly RpcExchange[],
  needed: number,
): Diagnosis | undefined {
  const own = sent.filter(({ to }) => to === follower);
  const match = Math.max(0, highest(own, acknowledged));
  const last = own.findLast(({ responses }) => responses.length > 0);
  const rejected = last && rejectedAt(last);
  const isSnapshot = last?.request.type === 'InstallSnapshot';
  if (match >= needed && !isSnapshot && rejected === undefined) return undefined;
  if (rejected !== undefined) {
    const details = [`${follower} rejected prevLogIndex ${rejected}, and ${leader} went back no further.`];
    // A follower that rejects what it has acknowledged is at fault itself.
    return rejected > match ? { rule: 'goes-back-to-agreement', node: leader, details } : { details };
  }
  if (last === undefined || endOf((own.at(-1) ?? last).request) > match)
    return { details: [`${follower} acknowledged nothing after index ${match}.`] };
  const what = isSnapshot
    ? `kept sending its snapshot of index ${endOf(last.request)}`
    : 'sent it no further entry';
  const details = [`${follower} had acknowledged index ${match}, but ${leader} ${what}.`];
  return { rule: 'followers-catch-up', node: leader, details };
}

function sentByLeader({ check: { leader, term }, exchanges }: CheckView): RpcExchange[] {
  return exchanges().filter(
    ({ from, request }) => from === leader && request.term === term && endOf(request) >= 0,
  );
}

/** Returns the last log index that a request covers, or -1. */
export function endOf(request: Call): number {
  if (request.type === 'AppendEntries') return request.prevLogIndex + request.entries.length;
  return request.type === 'InstallSnapshot' ? request.lastIncludedIndex : -1;
}

export function acknowledged({ request, responses }: RpcExchange): number {
  const response = responses.at(-1)?.response;
  const isAccepted =
    request.type === 'InstallSnapshot' ? request.done && response?.success !== false : response?.success;
  return isAccepted === true && response?.term === request.term ? (response.matchIndex ?? endOf(request)) : 0;
}

export function highest(
  exchanges: readonly RpcExchange[],
  measure: (exchange: RpcExchange) => number,
): number {
  return exchanges.reduce((most, exchange) => Math.max(most, measure(exchange)), -Infinity);
}
