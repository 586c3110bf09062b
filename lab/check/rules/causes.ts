/** Lists of rules that several entries of the rule table name as their `causes`. */
const stateMachine = ['applied-in-order', 'snapshots-are-whole', 'installs-news', 'retries-once'] as const;
export const commits = ['committed-on-quorum', 'commits-own-term', 'follower-commit'] as const;
export const durableVotes = ['votes-remembered', 'term-remembered', 'durable-before-said'] as const;
export const durableLog = ['log-remembered', 'snapshot-remembered', 'durable-before-said'] as const;
export const appends = [
  'agrees-before-appending',
  'truncates-conflicts-only',
  'log-matching',
  'acknowledges-the-leaders',
  'entries-keep-term',
  'leader-appends-only',
  'earlier-terms-ignored',
] as const;
export const configurations = [
  'latest-configuration',
  'quorums-intersect',
  'one-change-at-a-time',
  'changes-need-own-term',
] as const;

// The guarantees in figure 3 of the Raft paper. Each list holds the rules that the guarantee's proof relies
// on.
export const electionSafety = [
  'elected-by-quorum',
  'one-vote-a-term',
  ...durableVotes,
  ...configurations,
] as const;
export const logMatching = [...appends, ...electionSafety] as const;
export const leaderCompleteness = [
  'votes-for-newer-logs',
  'tells-its-log',
  ...commits,
  ...durableLog,
  ...logMatching,
] as const;
export const stateMachineSafety = [
  ...stateMachine,
  ...appends,
  'leader-completeness',
  ...leaderCompleteness,
] as const;
