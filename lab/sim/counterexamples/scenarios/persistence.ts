import { agree, commit, delayedCampaign, established, tryTakeover, type ScenarioSources } from './source.ts';

export const persistence: ScenarioSources = {
  'restart-all': {
    expected: 'All committed entries survive when all nodes restart, twice.',
    rules: ['log-remembered', 'term-remembered'],
    text: `${established}
      restart all
      elect n2 with all
      ${agree('n2', 'all', 2)}
      restart all`,
  },
  'power-cut': {
    expected: 'An entry is on the disks of a majority before it is acknowledged.',
    rules: ['durable-before-said', 'crash-consistency'],
    text: `${established}
      ${commit('n1', 'n2')}
      power-cut n1 n2
      restart n1 n2`,
  },
  'granted-vote': {
    expected: 'A restarted node remembers its vote.',
    rules: ['votes-remembered'],
    text: `${delayedCampaign('n2', 'n3')}
      elect n1 with n3
      restart n3
      release`,
  },
  'vote-in-known-term': {
    expected: 'A node also saves a vote that does not change its term.',
    rules: ['votes-remembered'],
    text: `nodes 5
      elect n1 with all
      ${agree('n1', 'n2 n3 n4')}
      ${delayedCampaign('n2', 'n1 n4')}
      try run n5 until campaigns
      try run n5 with n1 n4 for 1 round-trip
      elect n3 with n1 n4
      restart n1 n4
      release`,
  },
  'own-vote': {
    expected: 'A restarted node remembers that it has voted for itself.',
    rules: ['votes-remembered', 'term-remembered'],
    text: `${delayedCampaign('n2', 'n1')}
      elect n1 with n3
      restart n1
      release`,
  },
  'current-term': {
    expected: 'A restarted node still rejects the leader of an earlier term.',
    rules: ['term-remembered'],
    text: `${established}
      elect n2 with n3
      restart n3
      send 1 write to n1
      run n1 with n3 for 3 round-trips
      ${commit('n2', 'n3')}`,
  },
  'follower-entry': {
    expected: 'A restarted follower has the entries that it has acknowledged.',
    rules: ['log-remembered'],
    text: `${established}
      send 1 write to n1
      run n1 with n2 for 1 round-trip
      restart n2
      run n1 for 200ms
      ${tryTakeover('n3', 'n2')}`,
  },
  'leader-entry': {
    expected: 'A restarted leader has the entries that it has committed.',
    rules: ['log-remembered'],
    text: `${established}
      ${commit('n1', 'n2')}
      restart n1
      ${tryTakeover('n3', 'n1')}`,
  },
  'overwritten-entry': {
    expected: 'A restart does not bring back an entry that a leader has replaced.',
    rules: ['log-remembered'],
    text: `${established}
      send 2 writes to n1
      elect n2 with all
      ${commit('n2', 'n1')}
      restart n1
      ${tryTakeover('n1', 'n3')}`,
  },
  'uncommitted-entry': {
    expected: 'A restarted node applies only the entries that are committed.',
    rules: ['applied-in-order'],
    text: `${established}
      send 2 writes to n1
      restart n1
      run n1 for 100ms
      elect n2 with n3
      ${commit('n2', 'n3')}`,
  },
};
