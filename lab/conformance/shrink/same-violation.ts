/**
 * Decides whether a reproducer shows the same bug as a failed run. docs/reproducers.md explains the criteria
 * for users.
 */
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

// The guarantees in figure 3 of the Raft paper. Each list holds the rules that the guarantee's proof relies
// on.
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
 * commits tend to come last, because the lab would usually have detected such a bug directly in the captured
 * messages.
 */
const causes: Readonly<Partial<Record<CheckName, Rules>>> = {
  // A cluster run can show that a node lost state in a restart. The run cannot show whether the node
  // persisted that state too late or not at all, so both are possible causes.
  'term-remembered': durableVotes,
  'votes-remembered': durableVotes,
  'log-remembered': durableLog,
  'snapshot-remembered': durableLog,
  'durable-before-said': [...durableVotes, ...durableLog],
  'terms-grow': durableVotes,
  'one-vote-a-term': durableVotes,
  // In a cluster run, the lab checks a vote against the entries that the voter acknowledged earlier. If the
  // voter has since lost or corrupted those entries, the vote looks wrong although the voting logic is
  // correct.
  'votes-for-newer-logs': [...durableLog, ...appends],
  // A node with an outdated cluster configuration computes its quorum from the wrong set of voters.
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
 * Maps each property of a cluster run to single-node checks. If the property failed, a reproducer must fail
 * one of those checks. Properties that are not listed have no single-node equivalent.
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
 * Returns a list of rules for a failed run. A scenario reproduces the run if the node violates any one of
 * them. The best match comes first:
 * 1. The main rule, which the lab diagnosed as the cause. Without a diagnosis, the first reported rule.
 * 2. The other violated rules. For a failed property that names no rule, see `violationsOfProperty`.
 * 3. The rules that could be the root cause of violating the main rule.
 *
 * The list is empty if a single node cannot reproduce the run's failure.
 */
export function sameViolations({
  cause,
  properties,
}: Pick<Judgement, 'cause' | 'properties'>): readonly CheckName[] {
  const failed = properties.filter(({ verdict }) => verdict === 'fail');
  const rules = failed.flatMap(({ evidence }) => evidence.flatMap(({ rule }) => rule ?? []));
  // If the evidence of a failed property names rules, those rules replace the property. `linearizable` is the
  // exception and is always kept: non-linearizable responses reproduce the failure, whatever their cause.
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

/** Returns the given check, followed by the rules that could be the root cause of failing that check. */
export function withCauses(violation: CheckName): readonly CheckName[] {
  return [...new Set([violation, ...(causes[violation] ?? [])])];
}
