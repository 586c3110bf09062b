import { agree, commit, established, tryTakeover, type ScenarioSources } from './source.ts';

/** n3 needs entries that n1 has discarded. */
const leftBehind = `${established}
  ${agree('n1', 'n2', 3)}
  snapshot n1
  run n1 for 50ms`;

const installed = `${leftBehind}
  run n1 with n3 until catches-up`;

/** n3 has discarded entries whose acknowledgement n1 has not received. */
const compactedFirst = `${established}
  ${agree('n1', 'n2', 3)}
  run n1 with n3 for 2 round-trips, drop responses
  run n3 for 100ms
  snapshot n3`;

/** All logs begin after a snapshot. */
const compacted = `elect n1 with all
  ${agree('n1', 'all', 4)}
  snapshot all`;

export const snapshots: ScenarioSources = {
  'while-applying': {
    expected: 'Nodes take snapshots while further entries wait to be applied.',
    rules: ['snapshots-are-whole', 'snapshot-sent'],
    text: `compact every 3
      ${established}
      ${agree('n1', 'n2', 7)}`,
  },
  'entries-after-install': {
    expected: 'A follower installs a snapshot, and then applies the entries after it.',
    rules: ['snapshot-sent', 'snapshots-are-whole'],
    text: `${leftBehind}
      ${agree('n1', 'n2', 2)}
      kill n2`,
  },
  'one-entry-behind': {
    expected: "A follower catches up if it lacks only the last entry of the leader's snapshot.",
    rules: ['snapshot-sent'],
    text: `${established}
      ${agree('n1', 'n2')}
      snapshot n1
      kill n2`,
  },
  'leader-after-install': {
    expected: 'A node that has installed a snapshot can lead, and pass that snapshot on.',
    rules: ['no-campaign-while-installing', 'snapshot-sent'],
    text: `nodes 5
      ${established}
      ${agree('n1', 'n2 n4', 3)}
      snapshot n1
      run n1 with n2 n3 until catches-up
      elect n3 with n4 n5`,
  },
  'restart-all': {
    expected: 'Nodes restart from their snapshots and the entries after them, twice.',
    rules: ['snapshot-remembered'],
    text: `${compacted}
      ${agree('n1', 'n2', 2)}
      restart all
      elect n2 with all
      ${agree('n2', 'all')}
      restart all`,
  },
  'restart-after-install': {
    expected: 'A node saves the snapshot that it installs.',
    rules: ['snapshot-remembered'],
    text: `${installed}
      restart n3
      ${agree('n1', 'n3')}
      restart n3`,
  },
  'voter-without-entries': {
    expected: "With an empty log, a node compares logs by its snapshot's index and term.",
    rules: ['votes-for-newer-logs', 'tells-its-log'],
    text: `${leftBehind}
      snapshot n2
      ${tryTakeover('n3', 'n2')}
      kill n1`,
  },
  'restarted-sender': {
    expected: 'A restarted node knows the index and the term of its snapshot, and can send it.',
    rules: ['snapshot-sent', 'snapshot-remembered', 'votes-for-newer-logs'],
    text: `${leftBehind}
      restart n1
      ${tryTakeover('n3', 'n1')}
      kill n2`,
  },
  'entries-after-snapshot': {
    expected: 'Taking a snapshot keeps the entries that are not applied yet.',
    rules: ['snapshot-remembered'],
    text: `${established}
      send 2 writes to n1
      snapshot n1
      run n1 with n2 until commits
      snapshot n2
      ${tryTakeover('n2', 'n3')}`,
  },
  'conflicting-log': {
    expected: 'A snapshot replaces a longer log that conflicts with it.',
    rules: ['installs-news'],
    text: `${established}
      send 6 writes to n1
      elect n2 with n3
      ${agree('n2', 'n3', 3)}
      snapshot n2
      run n2 for 50ms
      run n2 with n1 until catches-up
      ${tryTakeover('n1', 'n3')}`,
  },
  'late-snapshot': {
    expected: 'A late snapshot removes no entry that has overtaken it.',
    rules: ['installs-news'],
    text: `${leftBehind}
      run n1 with n3 for 1 round-trip, hold requests
      ${commit('n1', 'n3')}
      release
      ${tryTakeover('n3', 'n2')}`,
  },
  'older-snapshot': {
    expected: 'A late snapshot does not replace a newer one.',
    rules: ['installs-news'],
    text: `${leftBehind}
      run n1 with n3 for 1 round-trip, hold requests
      ${agree('n1', 'n3', 2)}
      snapshot n3
      release
      ${tryTakeover('n3', 'n2')}`,
  },
  'slow-install-response': {
    expected: 'The response to a snapshot acknowledges only that snapshot.',
    rules: ['committed-on-quorum'],
    text: `${leftBehind}
      run n1 with n3 for 1 round-trip, hold responses
      ${agree('n1', 'n2')}
      snapshot n1
      send 1 write to n1
      release
      run n1 for 200ms
      ${tryTakeover('n2', 'n3')}`,
  },
  'late-append': {
    expected: 'A follower copes with a late request for entries that it has discarded.',
    rules: ['truncates-conflicts-only'],
    text: `${established}
      send 2 writes to n1
      run n1 with n2 for 1 round-trip, hold requests
      ${agree('n1', 'n2', 2)}
      snapshot n2
      ${commit('n1', 'n2')}
      release
      ${tryTakeover('n2', 'n3')}`,
  },
  'follower-compacts-first': {
    expected: 'A leader finds agreement with a follower that has discarded more entries than it knows of.',
    rules: ['goes-back-to-agreement'],
    text: `${compactedFirst}
      kill n2`,
  },
  'append-below-snapshot': {
    expected:
      'A follower stores the new entries of a request that begins inside its snapshot, or rejects them.',
    rules: ['acknowledges-the-leaders'],
    text: `${compactedFirst}
      send 1 write to n1
      run n1 with n3 for 1 round-trip
      run n1 for 200ms
      ${tryTakeover('n3', 'n2')}`,
  },
  'overwrite-after-snapshot': {
    expected: 'A follower replaces conflicting entries in a log that begins after a snapshot.',
    rules: ['truncates-conflicts-only', 'snapshot-remembered'],
    text: `${compacted}
      send 3 writes to n1
      elect n2 with n3
      ${agree('n2', 'n3', 2)}
      elect n3 with n2
      ${commit('n3', 'n1')}
      restart n1
      ${tryTakeover('n1', 'n2')}`,
  },
  'stale-sender': {
    expected: 'A snapshot from a deposed leader changes nothing, and its sender steps down.',
    rules: ['earlier-terms-ignored', 'steps-down'],
    text: `${leftBehind}
      elect n2 with n3
      ${commit('n2', 'n3')}
      run n1 with n3 for 2 round-trips
      ${tryTakeover('n3', 'n1')}`,
  },
};
