/** Defines when a reproducer shows the same violation as a failed run. docs/reproducers.md explains it for users. */
import type { RaftRuleName } from '../../check/invariants/catalogue.ts';
import type { Judgement } from '../../check/verdict.ts';
import type { CheckName } from '../harness/outcome.ts';

type Rules = readonly RaftRuleName[];

const clients: Rules = [
  'retries-once',
  'reads-need-round',
  'reads-wait-for-applying',
  'reads-need-own-term',
  'no-means-never',
];
const stateMachine: Rules = ['applied-in-order', 'snapshots-are-whole', 'installs-news', 'retries-once'];
const commits: Rules = ['committed-on-quorum', 'commits-own-term', 'follower-commit'];
const durableVotes: Rules = ['votes-remembered', 'term-remembered', 'durable-before-said'];
const durableLog: Rules = ['log-remembered', 'snapshot-remembered', 'durable-before-said'];
const appends: Rules = [
  'agrees-before-appending',
  'truncates-conflicts-only',
  'log-matching',
  'acknowledges-the-leaders',
  'entries-keep-term',
  'leader-appends-only',
  'earlier-terms-ignored',
];
const configurations: Rules = [
  'latest-configuration',
  'quorums-intersect',
  'one-change-at-a-time',
  'changes-need-own-term',
];
const progress: Rules = [
  'leader-serves',
  'voters-campaign',
  'votes-answered',
  'vote-repeated',
  'time-outs-drawn',
  'candidates-follow',
  'takes-entries',
  'goes-back-to-agreement',
  'commits-what-quorum-holds',
  'tells-commits',
  'retries-calls',
  'dials-again',
  'snapshot-sent',
  'joint-ends',
];

// The guarantees of the Raft paper's figure 3, each with the rules that its proof depends on.
const electionSafety: Rules = ['elected-by-quorum', 'one-vote-a-term', ...durableVotes, ...configurations];
const logMatching: Rules = [...appends, ...electionSafety];
const leaderCompleteness: Rules = [
  'votes-for-newer-logs',
  'tells-its-log',
  ...commits,
  ...durableLog,
  ...logMatching,
];
const stateMachineSafety: Rules = [...stateMachine, ...appends, 'leader-completeness', ...leaderCompleteness];

/**
 * Maps a violated rule to the rules that could be the root cause, the likeliest first. Rules about votes and
 * commits tend to come last: a violation of those would usually have been visible in the captured messages.
 */
const causes: Readonly<Partial<Record<CheckName, Rules>>> = {
  // A cluster run shows that state is missing after a restart, but not whether it was persisted too late or
  // never.
  'term-remembered': durableVotes,
  'votes-remembered': durableVotes,
  'log-remembered': durableLog,
  'snapshot-remembered': durableLog,
  'durable-before-said': [...durableVotes, ...durableLog],
  'terms-grow': durableVotes,
  'one-vote-a-term': durableVotes,
  // In a cluster run, a vote is checked against the entries that the voter acknowledged earlier. So a vote
  // also looks wrong if the real bug is that the voter has lost or corrupted those entries.
  'votes-for-newer-logs': [...durableLog, ...appends],
  // A node with an outdated configuration counts the wrong quorum.
  'elected-by-quorum': ['latest-configuration'],
  'committed-on-quorum': ['latest-configuration'],
  'latest-configuration': ['snapshots-are-whole', ...durableLog],
  'answered-when-committed': commits,
  'one-leader-a-term': electionSafety,
  'log-matching': logMatching,
  'leader-completeness': leaderCompleteness,
  'committed-never-changes': stateMachineSafety,
  'equal-applied-hash': stateMachineSafety,
  answers: [...clients, 'answered-when-committed', ...stateMachineSafety],
};

/**
 * Maps each property of a cluster run to the single-node violations that count as reproducing a failure of
 * that property. Failures of other properties cannot be reproduced on a single node.
 */
const violationsOfProperty: Readonly<Record<string, readonly CheckName[]>> = {
  linearizable: ['answers'],
  alive: ['runs-on'],
  quorum: ['answered-when-committed'],
  'status-promises': ['committed-never-changes'],
  recovers: progress,
  available: progress,
  'every-voter-counts': progress,
  membership: [...configurations, 'joint-ends', 'promotes-caught-up', 'waits-to-be-added', 'leader-serves'],
};

/**
 * Returns the violations that count as reproducing a failed run, the best match first:
 * 1. The main violation. This is the run's diagnosed cause, or else its first reported violation.
 * 2. The other violations that the run reported. For a failed property that names no rule, they come from
 *    `violationsOfProperty`.
 * 3. The possible root causes of the main violation.
 *
 * The list is empty if the run failed in a way that no single node can reproduce.
 */
export function sameViolations({
  cause,
  properties,
}: Pick<Judgement, 'cause' | 'properties'>): readonly CheckName[] {
  const failed = properties.filter(({ verdict }) => verdict === 'fail');
  const rules = failed.flatMap(({ evidence }) => evidence.flatMap(({ rule }) => rule ?? []));
  // A failed property is normally represented only by the rules that its evidence names. `linearizable` is
  // always included as well, because a non-linearizable history is a violation whichever rule explains it.
  const unexplained = failed.filter(
    ({ name, evidence }) => name === 'linearizable' || evidence.every(({ rule }) => rule === undefined),
  );
  const reported = [
    ...(cause === undefined ? [] : [cause.rule]),
    ...rules,
    ...unexplained.flatMap(({ name }) => violationsOfProperty[name] ?? []),
  ];
  const [main] = reported;
  return main === undefined ? [] : [...new Set([...reported, ...withCauses(main)])];
}

/** Returns the violation, followed by the rules whose violation can cause it. */
export function withCauses(violation: CheckName): readonly CheckName[] {
  return [...new Set([violation, ...(causes[violation] ?? [])])];
}
