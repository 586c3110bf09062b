/**
 * Maps a Raft rule to the playground scenario (`docs/playground.md`) that shows correct nodes following it.
 */
import type { RaftRuleName } from '../../check/rules/rules.ts';

export const scenarioFor: Readonly<Partial<Record<RaftRuleName, string>>> = {
  'one-vote-a-term': 'split-vote',
  'votes-remembered': 'split-vote',
  'elected-by-quorum': 'first-election',
  'one-leader-a-term': 'first-election',
  'removed-ignored': 'removed-comes-back',
  'steps-down': 'paused-leader',
  'leader-has-quorum': 'one-way-cut',
  'earlier-terms-ignored': 'paused-leader',
  'truncates-conflicts-only': 'figure-7',
  'log-matching': 'figure-7',
  'acknowledges-the-leaders': 'entries-taken-back',
  'goes-back-to-agreement': 'figure-7',
  'commits-own-term': 'figure-8-held',
  'committed-on-quorum': 'a-write',
  'answered-when-committed': 'a-write',
  'leader-completeness': 'leader-dies',
  'committed-never-changes': 'leader-dies',
  'retries-once': 'lost-acknowledgement',
  'reads-need-round': 'paused-leader',
  'snapshot-sent': 'joiner-by-snapshot',
  'promotes-caught-up': 'joiner-by-snapshot',
  'quorums-intersect': 'joint-consensus',
  'transfer-starts-election': 'hand-over',
};
