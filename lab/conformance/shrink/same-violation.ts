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
 * Maps a violation to the rules whose violation could be its root cause, the likeliest first. Rules about
 * votes and commits tend to come last, because the captured messages would usually have exposed their
 * violation directly.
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
  // In a cluster run, a vote is checked against the log that the voter has acknowledged. The vote also looks
  // wrong if the voter has since lost or corrupted that log.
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
 * For each property of a cluster run, the violations by which a single node can reproduce its failure.
 * Properties that are not listed here cannot be reproduced on a single node.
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
 * 1. the run's main violation: its diagnosed cause if there is one, or else the first violation under item 2;
 * 2. any other violation that the run reported. If a failed property names no rule, `violationsOfProperty`
 * applies;
 * 3. the rules whose violation can cause the main violation.
 *
 * The list is empty if the run failed in a way that no single node can reproduce.
 */
export function sameViolations({
  cause,
  properties,
}: Pick<Judgement, 'cause' | 'properties'>): readonly CheckName[] {
  const failed = properties.filter(({ verdict }) => verdict === 'fail');
  const rules = failed.flatMap(({ evidence }) => evidence.flatMap(({ rule }) => rule ?? []));
  // A failed property is represented by the rules that it names. `linearizable` also counts by itself,
  // because responses that are not linearizable are a violation whichever rule explains them.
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
