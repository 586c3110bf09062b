/** The files of `lab/scenario/catalogue/` that the stage `scenarios` runs. Journals store their names, so never remove one. */
import { raftRules, type RaftRuleName } from '../../check/rules/rules.ts';
import { builtInText } from '../../scenario/catalogue.ts';
import { raftTopics, topics, type Topic } from '../../scenario/topics.ts';

export interface HandwrittenScenario {
  /** The topic and the scenario's own name: `election/late-vote`. */
  readonly name: string;
  readonly topic: Topic;
  /** The rules whose violation the scenario turns into harm. Harm does not prove which rule was violated. */
  readonly rules: readonly RaftRuleName[];
}

/** In the order in which they run. */
const rulesByName: Readonly<Record<Topic, Record<string, readonly RaftRuleName[]>>> = {
  election: {
    'first-leader': ['voters-campaign', 'election-timer-reset', 'leader-serves'],
    failover: ['voters-campaign'],
    'split-vote': ['time-outs-drawn', 'candidates-follow'],
    'second-vote': ['one-vote-a-term', 'one-leader-a-term'],
    'own-vote': ['one-vote-a-term'],
    'two-minorities': ['elected-by-quorum'],
    'late-vote': ['earlier-terms-ignored', 'elected-by-quorum'],
    'vote-after-defeat': ['earlier-terms-ignored'],
    'late-vote-request': ['terms-grow', 'earlier-terms-ignored'],
    'deposed-leaders': ['steps-down', 'one-leader-a-term'],
  },
  replication: {
    agreement: ['applied-in-order', 'equal-applied-hash', 'takes-entries', 'tells-commits', 'no-means-never'],
    'lagging-follower': ['goes-back-to-agreement', 'followers-catch-up', 'commits-what-quorum-holds'],
    'shorter-log': ['votes-for-newer-logs', 'tells-its-log', 'leader-completeness'],
    'older-log': ['votes-for-newer-logs', 'committed-never-changes', 'goes-back-to-agreement'],
    'minority-commit': ['committed-on-quorum', 'answered-when-committed', 'commit-as-acknowledged'],
    'figure-8': ['commits-own-term', 'entries-keep-term'],
    'old-match-index': ['committed-on-quorum'],
    'old-acknowledgement': ['earlier-terms-ignored', 'committed-on-quorum'],
    'slow-acknowledgement': ['committed-on-quorum'],
    'stale-acknowledgement': ['acknowledges-the-leaders'],
    'late-append': ['truncates-conflicts-only', 'log-matching'],
    'late-heartbeat': ['truncates-conflicts-only'],
    'late-rejection': ['goes-back-to-agreement'],
    'stale-leader': ['earlier-terms-ignored', 'leader-appends-only', 'no-means-never', 'log-matching'],
    'conflicting-entry': ['agrees-before-appending', 'log-matching', 'follower-commit'],
    'stale-commit': ['follower-commit', 'agrees-before-appending'],
    'first-contact': ['takes-entries', 'acknowledges-the-leaders', 'agrees-before-appending'],
  },
  persistence: {
    'restart-all': ['log-remembered', 'term-remembered'],
    'power-cut': ['durable-before-said', 'crash-consistency'],
    'granted-vote': ['votes-remembered'],
    'vote-in-known-term': ['votes-remembered'],
    'own-vote': ['votes-remembered', 'term-remembered', 'elected-by-quorum'],
    'current-term': ['term-remembered'],
    'follower-entry': ['log-remembered'],
    'leader-entry': ['log-remembered'],
    'overwritten-entry': ['log-remembered'],
    'uncommitted-entry': ['applied-in-order'],
  },
  snapshots: {
    'while-applying': ['snapshots-are-whole', 'snapshot-sent'],
    'entries-after-install': ['snapshot-sent', 'snapshots-are-whole', 'applied-in-order'],
    'one-entry-behind': ['snapshot-sent'],
    'leader-after-install': ['no-campaign-while-installing', 'snapshot-sent'],
    'restart-all': ['snapshot-remembered'],
    'restart-after-install': ['snapshot-remembered'],
    'voter-without-entries': ['votes-for-newer-logs', 'tells-its-log'],
    'restarted-sender': [
      'snapshot-sent',
      'snapshot-remembered',
      'votes-for-newer-logs',
      'snapshots-are-whole',
    ],
    'entries-after-snapshot': ['snapshot-remembered'],
    'conflicting-log': ['installs-news', 'log-matching'],
    'late-snapshot': ['installs-news', 'truncates-conflicts-only'],
    'older-snapshot': ['installs-news', 'truncates-conflicts-only'],
    'slow-install-response': ['committed-on-quorum'],
    'late-append': ['truncates-conflicts-only'],
    'follower-compacts-first': ['goes-back-to-agreement'],
    'append-below-snapshot': ['acknowledges-the-leaders', 'truncates-conflicts-only', 'snapshots-are-whole'],
    'overwrite-after-snapshot': [
      'truncates-conflicts-only',
      'snapshot-remembered',
      'log-matching',
      'agrees-before-appending',
      'snapshots-are-whole',
    ],
    'stale-sender': ['earlier-terms-ignored', 'steps-down'],
  },
  kv: {
    'one-clerk': [],
    'concurrent-clerks': [],
    'lost-response': [],
    'retry-before-commit': [],
    'retry-at-new-leader': [],
    'overwritten-write': [],
    'overwritten-read': [],
    'reused-index': [],
    'deposed-leader': [],
    'new-leader': [],
    'leader-in-minority': [],
    'isolated-leader': [],
    'dead-leader': [],
    'restart-all': [],
    'stalled-handler': [],
    'stalled-applier': [],
    'late-commit': [],
    'late-duplicate': [],
    'deposed-waiter': [],
    'wrong-version': [],
    'long-outage': [],
  },
  'kv-snapshots': {
    'many-writes': [],
    'restart-all': [],
    'retry-after-restart': [],
    'leader-after-install': [],
    'restart-after-install': [],
    'skipped-waiter': [],
    'late-snapshot': [],
    'stalled-snapshot': [],
    'stalled-install': [],
    'stalled-restart': [],
    'older-snapshot': [],
  },
};

/** The races are no tests of their own: whether they reach their state depends too much on the design. */
const rulesOfRaces: Partial<typeof rulesByName> = {
  election: {
    'stalled-winner': ['elected-by-quorum', 'one-leader-a-term'],
    'stalled-candidate': ['one-vote-a-term'],
  },
  replication: {
    'stalled-sender': ['log-matching', 'entries-keep-term'],
    'stalled-leader': ['one-leader-a-term', 'steps-down'],
  },
  persistence: { 'stalled-restart': ['votes-remembered'] },
  snapshots: {
    'stalled-restart': ['applied-in-order'],
    'slow-service': ['applied-in-order', 'installs-news'],
    'stalled-install': ['applied-in-order'],
    'lost-install': ['snapshot-sent'],
    'deposed-by-snapshot': ['steps-down', 'one-leader-a-term'],
  },
};

/** Each follows up a test case that no other scenario resembles, so only the aimed search varies them. */
const rulesOfFollowUps: Partial<typeof rulesByName> = {
  replication: { 'commit-beyond-request': ['follower-commit'], 'figure-8-with-five': ['commits-own-term'] },
  snapshots: {
    'entries-behind-install': ['truncates-conflicts-only', 'installs-news'],
    'later-term': ['snapshots-are-whole', 'tells-its-log'],
    'saved-vote': ['votes-remembered'],
  },
};

/** Only the search among neighbours runs these, so a rubric without it keeps its tests. */
const rulesOfSituations: Partial<typeof rulesByName> = {
  election: {
    'late-refusal': ['terms-grow', 'one-vote-a-term', 'steps-down'],
    'votes-of-two-terms': ['elected-by-quorum'],
  },
  replication: {
    'late-refusal': ['terms-grow', 'steps-down'],
    'stale-first-append': ['earlier-terms-ignored'],
    'old-pipelined-acknowledgement': ['earlier-terms-ignored', 'committed-on-quorum'],
    'commit-beyond-batch': ['follower-commit'],
  },
  persistence: { 'vote-after-rejected-append': ['one-vote-a-term'] },
  kv: {
    'inherited-write': [],
    'repeated-loss': [],
    'lost-read': [],
    'slow-commit': [],
    'late-read': [],
    'reelected-waiter': [],
    'used-clerks': [],
    'lost-refusal': [],
    'repeated-put': [],
    'shared-index': [],
    'stalled-across-terms': [],
    'older-entry': [],
    'older-entry-after-restart': [],
    'late-retry': [],
    'longer-outage': [],
  },
  'kv-snapshots': {
    'restart-while-saving': [],
    'read-after-install': [],
    'second-snapshot': [],
    'stalled-compaction': [],
  },
};

/** These are about what course code does not have: reads, responses to clients, pre-vote, batches, a disk and even sizes. */
const rulesOfServers: Partial<typeof rulesByName> = {
  election: {
    'two-candidates': ['one-vote-a-term'],
    'late-pre-vote': ['elected-by-quorum'],
    'two-halves': ['elected-by-quorum'],
    'late-vote-after-split': ['earlier-terms-ignored'],
  },
  replication: {
    'overtaken-candidate': ['votes-for-newer-logs'],
    'figure-8-in-batches': ['commits-own-term'],
    'commit-beyond-repair': ['follower-commit'],
    'surviving-entry': ['no-means-never'],
    'read-at-deposed-leader': ['reads-need-round'],
    'read-at-minority': ['reads-need-round'],
    'read-after-late-response': ['reads-need-round'],
    'read-at-new-leader': ['reads-need-own-term'],
    'read-at-follower': ['reads-wait-for-applying'],
  },
  persistence: {
    'read-after-restart': ['reads-wait-for-applying'],
    'vote-before-flush': ['durable-before-said'],
    'acknowledgement-before-flush': ['durable-before-said'],
    'commit-before-flush': ['durable-before-said'],
    'vote-before-late-campaign': ['votes-remembered'],
    'own-vote-before-late-campaign': ['votes-remembered'],
  },
  snapshots: { 'restart-with-later-entries': ['snapshot-remembered'] },
};

function scenariosIn(table: Partial<typeof rulesByName>): HandwrittenScenario[] {
  return topics.flatMap((topic) =>
    Object.entries(table[topic] ?? {}).map(([name, rules]) => ({ name: `${topic}/${name}`, topic, rules })),
  );
}

export const handwrittenScenarios: readonly HandwrittenScenario[] = scenariosIn(rulesByName);
export const raceScenarios: readonly HandwrittenScenario[] = scenariosIn(rulesOfRaces);
/** The limits of the course's tester hold for one workload without faults, so nothing varies these. */
export const limitScenarios: readonly HandwrittenScenario[] = scenariosIn({
  kv: { 'without-faults': [] },
  'kv-snapshots': { 'state-size': [] },
});
/** What episodes vary. */
export const openings: readonly HandwrittenScenario[] = [
  ...handwrittenScenarios,
  ...raceScenarios,
  ...scenariosIn(rulesOfFollowUps),
];

export const situations: readonly HandwrittenScenario[] = scenariosIn(rulesOfSituations);
/** What has neighbours. */
export const allScenarios: readonly HandwrittenScenario[] = [...situations, ...openings];

/** What real nodes run. Without its stall, a race would only repeat another scenario. */
export const realScenarios: readonly HandwrittenScenario[] = raftTopics.flatMap((topic) =>
  [
    ...situations,
    ...scenariosIn(rulesOfServers),
    ...handwrittenScenarios,
    ...scenariosIn(rulesOfFollowUps),
  ].filter((each) => each.topic === topic),
);

export const readScenarios: readonly HandwrittenScenario[] = realScenarios.filter(({ rules }) =>
  rules.some((rule) => raftRules[rule].part === 'reads'),
);

/** Returns what every correct Raft does in the scenario, which is the first comment of its file. */
export function expectedIn(name: string): string {
  return /^# (.*)/.exec(builtInText(name))?.[1] ?? '';
}
