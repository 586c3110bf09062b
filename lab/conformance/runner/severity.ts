/** What a failed test case means for a cluster of such nodes. */
import type { RaftRuleName } from '../../check/invariants/catalogue.ts';
import type { FailedResult } from './test-result.ts';

/** Worst first: the bug loses or corrupts data, stops progress, or does neither in the given setting. */
export const severities = ['data', 'progress', 'harmless'] as const;
export type Severity = (typeof severities)[number];

export const severityLabels: Readonly<Record<Severity, string>> = {
  data: 'loses or corrupts data',
  progress: 'stops progress',
  harmless: 'harmless in this setting',
};

export interface Impact {
  readonly severity: Severity;
  /** What can happen to a cluster, in one sentence. */
  readonly consequence: string;
}

/** Where the node will run. `course` is MIT's: an odd, fixed number of nodes, and no duplicated messages. */
export type Setting = 'general' | 'course';

const data = (consequence: string): Impact => ({ severity: 'data', consequence });
const progress = (consequence: string): Impact => ({ severity: 'progress', consequence });

const twoLeaders = data('Two nodes can lead in one term, and commit different entries at the same index.');
const lostInCrash = data('A crash can lose acknowledged writes, or bring back overwritten entries.');
const staleLeader = data('A leader that lacks committed entries can overwrite them.');
const lostWrite = data('An acknowledged write can be lost when the leader changes.');
export const divergence = data('Nodes can apply different commands, and end up with different data.');
const repeatedWrite = data('A write that a client retries can take effect twice.');
const staleRead = data('A read can miss a write that was already acknowledged.');
const splitBrain = data('A membership change can leave two majorities that commit different entries.');
const noLeader = progress('The cluster can be left without a stable leader.');
const stuckFollower = progress('A follower can stay behind, and writes stop once a majority needs it.');
const stuckClients = progress('Clients can wait indefinitely, although a majority is up.');
const stuckChange = progress('A membership change or leadership transfer may never complete.');
export const crashed = progress('The node exits, and the cluster stops if that happens to a majority.');
export const stuck = progress(
  'The node stops making progress, and so does a cluster that needs it for a majority.',
);

export const ruleImpacts: Readonly<Record<RaftRuleName, Impact>> = {
  'term-remembered': twoLeaders,
  'votes-remembered': twoLeaders,
  'log-remembered': lostInCrash,
  'snapshot-remembered': lostInCrash,
  'durable-before-said': lostInCrash,
  'crash-consistency': lostInCrash,
  'terms-grow': twoLeaders,
  'earlier-terms-ignored': staleLeader,
  'one-vote-a-term': twoLeaders,
  'vote-repeated': noLeader,
  'votes-for-newer-logs': staleLeader,
  'votes-answered': noLeader,
  'leader-defended': noLeader,
  'removed-ignored': noLeader,
  'voters-campaign': noLeader,
  'election-timer-reset': noLeader,
  'time-outs-drawn': noLeader,
  'no-campaign-while-installing': splitBrain,
  'candidates-follow': noLeader,
  'tells-its-log': staleLeader,
  'elected-by-quorum': twoLeaders,
  'one-leader-a-term': twoLeaders,
  'steps-down': noLeader,
  'learns-from-votes': noLeader,
  'leader-has-quorum': stuckClients,
  'retries-calls': stuckFollower,
  'entries-keep-term': divergence,
  'takes-entries': stuckFollower,
  'agrees-before-appending': divergence,
  'leader-appends-only': lostWrite,
  'truncates-conflicts-only': lostWrite,
  'log-matching': divergence,
  'acknowledges-the-leaders': lostWrite,
  'goes-back-to-agreement': stuckFollower,
  'followers-catch-up': stuckFollower,
  'commits-own-term': lostWrite,
  'committed-on-quorum': lostWrite,
  'answered-when-committed': lostWrite,
  'commits-what-quorum-holds': stuckClients,
  'commit-as-acknowledged': divergence,
  'tells-commits': stuckFollower,
  'dials-again': stuckFollower,
  'follower-commit': divergence,
  'leader-completeness': staleLeader,
  'committed-never-changes': lostWrite,
  'applied-in-order': divergence,
  'equal-applied-hash': divergence,
  'retries-once': repeatedWrite,
  'no-means-never': repeatedWrite,
  'clients-answered': stuckClients,
  'leader-serves': stuckClients,
  'reads-need-round': staleRead,
  'reads-need-own-term': staleRead,
  'reads-wait-for-applying': staleRead,
  'snapshots-are-whole': divergence,
  'snapshot-sent': stuckFollower,
  'installs-news': divergence,
  'installs-own': splitBrain,
  'waits-to-be-added': splitBrain,
  'latest-configuration': splitBrain,
  'changes-need-own-term': splitBrain,
  'one-change-at-a-time': splitBrain,
  'promotes-caught-up': stuckFollower,
  'quorums-intersect': splitBrain,
  'joint-ends': stuckChange,
  'removed-leader-leaves': stuckChange,
  'farewell-said': noLeader,
  'done-when-said': splitBrain,
  'transfer-starts-election': stuckChange,
  'transfer-to-voter': stuckChange,
  'transfer-to-whole-log': stuckChange,
};

/** Test cases in which a violation of their own rule has other consequences than usual. */
const caseImpacts: Readonly<Partial<Record<string, Impact>>> = {
  'earlier-leader-does-not-depose': noLeader,
  'old-leader-does-not-keep-quiet': noLeader,
  // The real vote still protects the log.
  'pre-vote-for-newer-logs': noLeader,
  'works-alone': lostInCrash,
};

/** Test cases whose own rule can be violated without harm, with the reason. */
const harmlessAnywhere = {
  'own-vote-remembered-under-a-leader':
    'The first vote was the node’s own, in an election that it has lost, so the second elects no other leader.',
};
const harmless: Readonly<Record<Setting, Readonly<Partial<Record<string, string>>>>> = {
  general: harmlessAnywhere,
  course: {
    ...harmlessAnywhere,
    'two-of-four-commit-nothing':
      'The quorum is too small only with an even number of nodes, which the course does not use.',
  },
};

type Failure = Pick<FailedResult, 'rule' | 'isCrash' | 'isTimeout'> & {
  readonly testCase: Pick<FailedResult['testCase'], 'name' | 'rule'>;
};

/** A crash or a timeout is no evidence of damaged data, whichever rule it is reported under. */
export function impactOf({ rule, testCase, isCrash, isTimeout }: Failure, setting: Setting): Impact {
  if (isCrash === true) return crashed;
  const impact = (rule === testCase.rule ? caseImpacts[testCase.name] : undefined) ?? ruleImpacts[rule];
  if (isTimeout === true) return impact.severity === 'progress' ? impact : stuck;
  const consequence = rule === testCase.rule ? harmless[setting][testCase.name] : undefined;
  return consequence === undefined ? impact : { severity: 'harmless', consequence };
}

export function worstFirst(a: Pick<Impact, 'severity'>, b: Pick<Impact, 'severity'>): number {
  return severities.indexOf(a.severity) - severities.indexOf(b.severity);
}
