/** Finds the action that a failure is about. The message that proves a violation often comes much later. */
import type { RaftRuleName } from '../../../check/rules/rules.ts';
import type { Code } from './code.ts';
import {
  append,
  application,
  changeRequest,
  changed,
  commit,
  compaction,
  cut,
  earlyElection,
  election,
  handled,
  keptLeading,
  laggingFollower,
  latestOf,
  newConfiguration,
  noCompaction,
  recovery,
  rejection,
  reply,
  request,
  sentSnapshot,
  snapshot,
  stepDown,
  tick,
  vote,
  waitingClient,
  type Finder,
} from './last-actions.ts';
import { lostInRestart } from './lost-in-restart.ts';
import { becomes, calls, type Suspect, type RecordedTransition } from './transitions.ts';

const client: Finder = (transitions, code) =>
  waitingClient(transitions, code) ?? reply(/./)(transitions, code);
const snapshotUpdate = latestOf(snapshot, compaction, recovery, sentSnapshot);
const logUpdate = [lostInRestart, latestOf(cut, snapshotUpdate), append];

/** For each group of rules, what can violate it, the likeliest first. */
const finders: readonly (readonly [readonly RaftRuleName[], readonly Finder[]])[] = [
  [
    ['term-remembered', 'terms-grow'],
    [lostInRestart, changed('term')],
  ],
  [
    [
      'votes-remembered',
      'one-vote-a-term',
      'vote-repeated',
      'votes-for-newer-logs',
      'votes-answered',
      'removed-ignored',
    ],
    [lostInRestart, vote],
  ],
  [
    ['earlier-terms-ignored'],
    [handled(({ request: message, before }) => (message?.term ?? 0) < (before.term ?? 0))],
  ],
  [
    ['leader-defended', 'election-timer-reset', 'time-outs-drawn', 'steps-down', 'candidates-follow'],
    [earlyElection],
  ],
  [['voters-campaign'], [tick(becomes('candidate'))]],
  [['elected-by-quorum', 'one-leader-a-term'], [changed('role', ({ after }) => after.role === 'leader')]],
  [['leader-has-quorum'], [stepDown, keptLeading]],
  [['removed-leader-leaves'], [latestOf(election, keptLeading)]],
  [
    ['commits-own-term', 'committed-on-quorum', 'follower-commit', 'answered-when-committed'],
    [commit, reply(/write/)],
  ],
  [['snapshots-are-whole'], [lostInRestart, snapshotUpdate, noCompaction]],
  [
    ['applied-in-order', 'equal-applied-hash'],
    [lostInRestart, snapshotUpdate, application],
  ],
  [['takes-entries'], [rejection]],
  [
    ['agrees-before-appending', 'acknowledges-the-leaders'],
    [handled(({ response: message }) => message?.success === true)],
  ],
  [
    [
      'log-remembered',
      'snapshot-remembered',
      'truncates-conflicts-only',
      'log-matching',
      'tells-its-log',
      'entries-keep-term',
      'installs-news',
      'latest-configuration',
      'leader-appends-only',
      'leader-completeness',
      'committed-never-changes',
    ],
    logUpdate,
  ],
  [['goes-back-to-agreement', 'followers-catch-up', 'snapshot-sent', 'retries-calls'], [laggingFollower]],
  [['reads-need-round', 'reads-need-own-term', 'reads-wait-for-applying'], [reply(/read/, /200/)]],
  [['no-means-never'], [reply(/write/, /503/)]],
  [['retries-once'], [application, reply(/write/)]],
  [
    ['clients-answered', 'leader-serves', 'commits-what-quorum-holds', 'done-when-said'],
    [stepDown, client],
  ],
  [
    ['changes-need-own-term', 'one-change-at-a-time', 'promotes-caught-up', 'quorums-intersect'],
    [latestOf(newConfiguration, changeRequest)],
  ],
];
const forStall = [lostInRestart, stepDown, client, rejection];
const forAny = [
  latestOf(
    request,
    handled(() => true),
    reply(/./),
  ),
  tick(calls.send),
];

/** `rank` is lower for a likelier suspect, and compares those of several nodes. */
export function suspectOf(
  transitions: readonly RecordedTransition[],
  code: Code,
  rule: RaftRuleName | undefined,
): (Suspect & { readonly rank: number }) | undefined {
  const [, specific = []] =
    rule === undefined ? [[], forStall] : (finders.find(([rules]) => rules.includes(rule)) ?? []);
  for (const [rank, find] of [...specific, ...forAny].entries()) {
    const suspect = find(transitions, code);
    if (suspect !== undefined) return { ...suspect, rank };
  }
  return undefined;
}
