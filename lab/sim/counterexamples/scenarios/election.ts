import { delayedCampaign, type ScenarioSources } from './source.ts';

const delayedVote = `run n1 with n3 until campaigns
  run n1 with n3 for 1 round-trip, hold responses`;

export const election: ScenarioSources = {
  'first-leader': {
    expected: 'New nodes elect a leader, and keep it.',
    rules: ['voters-campaign', 'election-timer-reset', 'leader-serves'],
    text: '',
  },
  failover: {
    expected: 'A majority replaces a leader that has stopped.',
    rules: ['voters-campaign'],
    text: `nodes 5
      elect n1 with all
      run n1 with all for 2 round-trips
      kill n1 n2`,
  },
  'split-vote': {
    expected: 'An election without a winner is repeated.',
    rules: ['time-outs-drawn', 'candidates-follow'],
    text: `run n1 with n3 until campaigns
      run n2 with n3 until campaigns
      kill n3`,
  },
  'second-vote': {
    expected: 'A node votes only once in a term, even after a heartbeat of the winner.',
    rules: ['one-vote-a-term', 'one-leader-a-term'],
    text: `${delayedCampaign('n2', 'n3')}
      elect n1 with n3
      run n1 with n3 for 2 round-trips
      release`,
  },
  'own-vote': {
    expected: 'A leader has used its vote for itself.',
    rules: ['one-vote-a-term'],
    text: `${delayedCampaign('n2', 'n1')}
      elect n1 with n3
      release`,
  },
  'two-minorities': {
    expected: 'Two of five nodes cannot elect a leader, however often they try.',
    rules: ['elected-by-quorum'],
    text: `nodes 5
      try elect n1 with n2
      try elect n3 with n4`,
  },
  'late-vote': {
    expected: 'A vote of an earlier term does not count in a new election.',
    rules: ['earlier-terms-ignored', 'elected-by-quorum'],
    text: `${delayedVote}
      run n1 with n2 until campaigns
      elect n2 with n3
      release`,
  },
  'vote-after-defeat': {
    expected: 'A late vote does not make a follower the leader.',
    rules: ['earlier-terms-ignored'],
    text: `${delayedVote}
      elect n2 with all
      release`,
  },
  'late-vote-request': {
    expected: 'A node grants no vote in an earlier term.',
    rules: ['terms-grow', 'earlier-terms-ignored'],
    text: `${delayedCampaign('n2', 'n3')}
      elect n1 with n3
      try run n3 until campaigns
      release`,
  },
  'deposed-leaders': {
    expected: 'A leader steps down when it sees a later term in any message.',
    rules: ['steps-down', 'one-leader-a-term'],
    text: `elect n1 with all
      run n1 with all for 2 round-trips
      elect n2 with n3
      run n1 with n3 for 2 round-trips
      run n2 with all for 3 round-trips
      elect n3 with n1
      run n3 with all for 3 round-trips
      elect n1 with all`,
  },
};
