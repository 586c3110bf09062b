import { agree, commit, established, tryTakeover, type ScenarioSources } from './source.ts';

/** n1 has three entries that nobody else has, and n2 leads a later term. */
const staleSuffix = `${established}
  send 3 writes to n1
  elect n2 with n3`;

/** n1 loses the entries that n2 has acknowledged, leads again, and gets a write for one of their indexes. */
const reelected = `elect n3 with n4 n5
  ${agree('n3', 'n1 n4 n5')}
  elect n1 with n3 n4
  send 1 write to n1`;

/** A late request must not cost n2 an entry that only it and n1 have. */
const lateRequest = `run n1 with n2 for 1 round-trip, hold requests
  ${commit('n1', 'n2')}
  release`;

export const replication: ScenarioSources = {
  agreement: {
    expected: 'All nodes apply the commands that the leader accepts, in one order.',
    rules: ['applied-in-order', 'equal-applied-hash', 'takes-entries', 'tells-commits', 'no-means-never'],
    text: `${established}
      try send 1 write to n2
      ${agree('n1', 'all', 5)}`,
  },
  'lagging-follower': {
    expected: 'A new leader commits with a follower that lacks many entries.',
    rules: ['goes-back-to-agreement', 'followers-catch-up', 'commits-what-quorum-holds'],
    text: `${established}
      ${commit('n1', 'n2', 8)}
      kill n1`,
  },
  'shorter-log': {
    expected: 'A node that lacks a committed entry cannot lead.',
    rules: ['votes-for-newer-logs', 'tells-its-log', 'leader-completeness'],
    text: `${established}
      ${commit('n1', 'n2')}
      ${tryTakeover('n3', 'n2')}`,
  },
  'older-log': {
    expected: 'A longer log of an earlier term loses an election, and is replaced.',
    rules: ['votes-for-newer-logs', 'committed-never-changes', 'goes-back-to-agreement'],
    text: `${staleSuffix}
      ${commit('n2', 'n3')}
      ${tryTakeover('n1', 'n3')}
      kill n2`,
  },
  'minority-commit': {
    expected: 'Two of five nodes cannot commit an entry.',
    rules: ['committed-on-quorum', 'answered-when-committed', 'commit-as-acknowledged'],
    text: `nodes 5
      ${established}
      send 1 write to n1
      run n1 with n2 for 5 round-trips
      run n2 for 100ms
      elect n3 with n4 n5
      ${commit('n3', 'n4 n5')}`,
  },
  'figure-8': {
    expected: 'A leader does not commit an entry of an earlier term by counting its replicas.',
    rules: ['commits-own-term', 'entries-keep-term'],
    text: `${established}
      send 1 write to n1
      elect n2 with all
      send 1 write to n2
      elect n1 with all
      run n1 with n3 for 6 round-trips
      ${tryTakeover('n2', 'n3')}`,
  },
  'old-match-index': {
    expected: 'A leader forgets what was acknowledged in its earlier terms.',
    rules: ['committed-on-quorum'],
    text: `nodes 5
      ${established}
      send 4 writes to n1
      run n1 with n2 for 2 round-trips
      ${reelected}
      run n1 with n3 for 4 round-trips
      ${tryTakeover('n4', 'n2 n5')}`,
  },
  'old-acknowledgement': {
    expected: 'A leader ignores a response to a request of an earlier term.',
    rules: ['earlier-terms-ignored', 'committed-on-quorum'],
    text: `nodes 5
      ${established}
      send 4 writes to n1
      run n1 for 50ms
      run n1 with n2 for 1 round-trip, hold responses
      ${reelected}
      release
      run n1 with n3 for 4 round-trips
      ${tryTakeover('n4', 'n2 n5')}`,
  },
  'slow-acknowledgement': {
    expected: 'A response acknowledges only the entries of its own request.',
    rules: ['committed-on-quorum'],
    text: `${established}
      send 1 write to n1
      run n1 with n2 for 1 round-trip, hold responses
      send 1 write to n1
      release
      run n1 for 200ms
      ${tryTakeover('n2', 'n3')}`,
  },
  'stale-acknowledgement': {
    expected: "A follower's entries from an earlier leader do not count as replicas.",
    rules: ['acknowledges-the-leaders'],
    text: `${staleSuffix}
      run n2 with n1 for 1 round-trip, hold responses
      send 1 write to n2
      release
      run n2 for 200ms
      ${tryTakeover('n1', 'n3')}`,
  },
  'late-append': {
    expected: 'A late request does not remove the entries that have overtaken it.',
    rules: ['truncates-conflicts-only'],
    text: `${established}
      send 1 write to n1
      ${lateRequest}
      # n2 keeps the late request's entry, so it would not vote for n3.
      ${tryTakeover('n2', 'n3')}`,
  },
  'late-heartbeat': {
    expected: 'A late heartbeat does not remove the entries that have overtaken it.',
    rules: ['truncates-conflicts-only'],
    text: `${established}
      ${lateRequest}
      ${tryTakeover('n3', 'n2')}`,
  },
  'late-rejection': {
    expected: 'A leader copes with a rejection that arrives after the repair.',
    rules: ['goes-back-to-agreement'],
    text: `${established}
      ${agree('n1', 'n2', 2)}
      elect n2 with n1
      run n2 with n3 for 3 round-trips, hold responses
      try run n2 with n3 until catches-up
      release`,
  },
  'stale-leader': {
    expected: 'A deposed leader can neither commit nor overwrite entries.',
    rules: ['earlier-terms-ignored', 'leader-appends-only', 'no-means-never'],
    text: `${staleSuffix}
      ${commit('n2', 'n3')}
      run n1 with all for 3 round-trips
      run n1 with all for 150ms
      ${tryTakeover('n3', 'n1')}`,
  },
  'conflicting-entry': {
    expected: "A follower neither appends nor commits after an entry that differs from the leader's.",
    rules: ['agrees-before-appending', 'log-matching', 'follower-commit'],
    text: `${staleSuffix}
      ${agree('n2', 'n3', 2)}
      elect n3 with n2
      run n3 with n1 for 1 round-trip
      run n1 for 100ms
      run n3 with n1 for 1 round-trip
      run n1 for 100ms`,
  },
  'stale-commit': {
    expected: "A follower commits only the entries that are known to match the leader's.",
    rules: ['follower-commit'],
    text: `${staleSuffix}
      ${agree('n2', 'n3', 2)}
      run n2 with n1 for 1 round-trip
      run n1 for 100ms`,
  },
  'first-contact': {
    expected: 'A follower that learns of a term from a request stores the entries that it acknowledges.',
    rules: ['takes-entries', 'acknowledges-the-leaders'],
    text: `${established}
      elect n2 with n1
      send 1 write to n2
      run n2 for 50ms
      run n2 with n3 for 1 round-trip
      run n2 for 200ms
      ${tryTakeover('n1', 'n3')}`,
  },
};
