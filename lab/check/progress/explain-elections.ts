/** Checks and explains the elections of a progress check. */
import type { NodeId } from '../../formats/history/history.ts';
import { promptPollGapMs } from '../../support/overload.ts';
import { lostElections } from '../diagnosis/lost-elections.ts';
import type { Evidence } from '../evidence.ts';
import { overloaded, type PropertyFinding } from '../finding.ts';
import { listed, nsPerMs, seconds } from '../format.ts';
import type { CheckView } from './check-view.ts';
import { evidenceOf, type Diagnosis, type Explanation } from './stall-evidence.ts';
import type { Poll } from '../facts/polls.ts';
import { configurationsBetween } from '../facts/facts.ts';

/** Fewer campaigns than this can be the result of delays that the lab did not notice. */
const campaignsMin = 3;

interface Campaign {
  readonly node: NodeId;
  readonly atNs: number;
  /** The term of the leader that it challenges. */
  readonly term: number;
}

export function explainNoLeader(view: CheckView): Explanation {
  const { facts, check, span } = view;
  const isIdle = view.exchanges().length > 0 && voteRequests(view, check.sinceNs).length === 0;
  const isLeaderless = check.statuses.values().every(({ value }) => value.status.role !== 'leader');
  const missing = check.voters.filter((node) => !check.statuses.has(node));
  const disagreement = missing.length > 0 ? `${listed(missing)} reported no status` : 'their terms differed';
  return {
    expected: 'agree on a leader',
    actual: `${check.leader === undefined ? 'none was elected' : disagreement} for ${seconds(span.toNs - check.sinceNs)}`,
    details: lostElections(facts, span),
    ...(isIdle && isLeaderless && { rule: 'voters-campaign' }),
  };
}

/** Returns the statuses of each term that began during the check. */
function newTerms({ facts, check, span }: CheckView): Poll[][] {
  const polls = facts.polls.filter(
    ({ node, askedNs }) => check.voters.includes(node) && askedNs >= span.fromNs && askedNs < span.toNs,
  );
  const [, ...terms] = Map.groupBy(polls, ({ status }) => status.term).values();
  return terms;
}

export function explainUnstableLeader(view: CheckView): Explanation {
  const { facts, check, span } = view;
  const campaigns = [...Map.groupBy(voteRequests(view, span.fromNs), ({ term }) => term).values()].flatMap(
    ([first]) => (first !== undefined && check.leaders.has(first.term) ? [first] : []),
  );
  return {
    expected:
      check.stableMs === 0 ? 'keep one leader' : `keep one leader for ${seconds(check.stableMs * nsPerMs)}`,
    actual: `their term changed ${newTerms(view).length} times, and ${check.leaders.size} terms had a leader`,
    details: lostElections(facts, span),
    ...diagnose(view, campaigns),
  };
}

/**
 * With PreVote, followers that keep timing out do not change the term, so only their messages show it. All nodes run
 * the same code, so every follower must have done so repeatedly, and have followed the leader in between.
 */
export function needlessPreVotes(view: CheckView): PropertyFinding | undefined {
  const { facts, check, span } = view;
  const { leader, writtenNs = span.toNs } = check;
  // A node that may have been removed can make the followers campaign.
  if (new Set(configurationsBetween(facts, span.fromNs, span.toNs)).size > 1) return undefined;
  const requests = voteRequests(view, writtenNs);
  const followers = check.voters.filter((node) => node !== leader);
  if (leader === undefined || followers.length === 0 || requests.length === 0) return undefined;
  const series = followers.map((node) => {
    const following = facts.pollsByNode.get(node)?.filter(({ status }) => status.leader === leader) ?? [];
    const own = requests.filter((request) => request.node === node);
    return own.filter(({ atNs }, at) =>
      following.some(({ askedNs, answeredNs }) => askedNs > (own[at - 1]?.atNs ?? 0) && answeredNs < atNs),
    );
  });
  if (series.some(({ length }) => length < campaignsMin)) return undefined;
  const campaigns = series.flat().map((campaign) => ({ ...campaign, term: check.term }));
  const evidence = evidenceOf(view, {
    expected: 'keep following one leader',
    actual: `${listed(followers)} campaigned ${campaigns.length} times while ${leader} led term ${check.term}`,
    ...diagnose(view, campaigns),
  });
  return series.every((own) => own.filter(({ atNs }) => wasPrompt(view, atNs)).length >= campaignsMin)
    ? { verdict: 'fail', concern: 'liveness', evidence }
    : excused(evidence);
}

function voteRequests({ facts: { messages = [] }, check, span }: CheckView, fromNs: number): Campaign[] {
  return messages
    .filter(({ time }) => time >= fromNs && time <= span.toNs)
    .flatMap((line) =>
      'call' in line && line.call.type === 'RequestVote' && check.voters.includes(line.from)
        ? [{ node: line.from, atNs: line.time, term: line.call.term - 1 }]
        : [],
    );
}

/** Names a rule only if it explains most of the campaigns. */
function diagnose(view: CheckView, campaigns: readonly Campaign[]): Diagnosis {
  const { facts, check } = view;
  if (campaigns.length < campaignsMin || view.exchanges().length === 0) return {};
  const byFollowers = campaigns
    .filter(({ node, term }) => node !== check.leaders.get(term))
    .map((campaign) => ({ ...campaign, silenceMs: silenceBefore(view, campaign) / nsPerMs }));
  const early = byFollowers.filter(({ silenceMs }) => silenceMs < facts.plan.electionMs[0]);
  const last = early.at(-1) ?? byFollowers.at(-1);
  if (last === undefined) return { details: ['Each leader started the next election itself.'] };
  const leader = check.leaders.get(last.term) ?? '';
  const campaigned = `At ${seconds(last.atNs)}, ${last.node} campaigned against ${leader}`;
  if (2 * early.length > campaigns.length) {
    const details = [`${campaigned}, whose heartbeats it was receiving.`];
    return { rule: 'election-timer-reset', node: last.node, details };
  }
  return early.length === 0 && 2 * byFollowers.length > campaigns.length
    ? { rule: 'leader-serves', node: leader, details: [`${campaigned}, whose heartbeats had stopped.`] }
    : {};
}

/** Returns for how long the node had not responded to its leader. The capture only counts repeated heartbeats. */
function silenceBefore(
  { facts: { messages = [] }, exchanges }: CheckView,
  { node, term, atNs }: Campaign,
): number {
  const response = exchanges()
    .filter(({ to, request }) => to === node && request.term === term && request.type === 'AppendEntries')
    .flatMap(({ responses }) => responses)
    .findLast(({ timeNs }) => timeNs <= atNs);
  const repeated = messages.findLast((line) => 'beats' in line && line.time <= atNs);
  return response === undefined ? Infinity : atNs - Math.max(response.timeNs, repeated?.time ?? 0);
}

/** Returns whether the lab and every voter kept up with the status polls in the election timeout before `atNs`. */
export function wasPrompt({ facts, check }: CheckView, atNs: number): boolean {
  const fromNs = atNs - facts.plan.electionMs[1] * nsPerMs;
  return check.voters.every((node) => {
    const times = [0, ...(facts.pollsByNode.get(node) ?? []).map(({ answeredNs }) => answeredNs)];
    return times.every((timeNs, at) => {
      const nextNs = times[at + 1] ?? atNs;
      return nextNs < fromNs || timeNs > atNs || nextNs - timeNs <= promptPollGapMs * nsPerMs;
    });
  });
}

export function excused({ summary, events }: Evidence): PropertyFinding {
  const why =
    'However, the nodes or the lab were stalled at those times, which can cause elections. Run again on a machine with less load.';
  return overloaded('liveness', `${summary} ${why}`, events);
}
