/** The rules of elections. */
import { appends, durableLog, durableVotes, electionSafety } from './causes.ts';
import { noLeader, splitBrain, staleLeader, stuckClients, twoLeaders } from './impacts.ts';

export const electionRules = {
  'terms-grow': {
    source: 'Raft §5.1',
    says: 'A node’s current term never decreases.',
    violation: { en: '{} went back to an earlier term.', zh: '{} 退回到更早的任期。' },
    correct: { en: 'A node’s term never decreases.', zh: '节点的任期只增不减。' },
    impact: twoLeaders,
    part: 'election',
    step: '1.3',
    causes: durableVotes,
    expected: 'a term that never decreases',
    showsInOwnStatuses: true,
  },
  'earlier-terms-ignored': {
    source: 'Raft §5.1',
    says: 'A node never acts on a message from a term earlier than its current term.',
    violation: { en: '{} acted on a message from an earlier term.', zh: '{} 执行了来自更早任期的消息。' },
    correct: {
      en: 'A node rejects a request from an earlier term, and responds with its own term.',
      zh: '请求的任期比自己的早，节点就拒绝它，并在响应中带上自己的任期。',
    },
    impact: staleLeader,
    part: 'election',
    step: '1.3',
    expected: 'a rejection',
    tour: 'paused-leader',
  },
  'one-vote-a-term': {
    source: 'Raft §5.2',
    says: 'A node votes for at most one candidate in each term.',
    violation: { en: '{} voted twice in one term.', zh: '{} 在同一任期投了两次票。' },
    correct: {
      en: 'A node grants one vote per term, to the first candidate whose log is at least as up to date as its own.',
      zh: '节点每个任期只投一票，投给第一个来请求、且日志不比自己旧的候选人。',
    },
    impact: twoLeaders,
    part: 'election',
    step: '1.2',
    causes: durableVotes,
    expected: 'at most one vote per term',
    messageClause: ', although it had already voted in that term',
    tour: 'split-vote',
    isSoundAfterGap: true,
    restrictsVotes: true,
  },
  'vote-repeated': {
    source: 'Raft, figure 2',
    says: 'A node grants its vote again if the candidate that it voted for repeats the request in the same term.',
    violation: {
      en: '{} refused a repeated request from the candidate that it had voted for.',
      zh: '{} 拒绝再次投票给它已经投过的候选人。',
    },
    correct: {
      en: 'A response may be lost, so a candidate that repeats its request gets the same vote again.',
      zh: '响应可能丢失：候选人再次请求时，再次得到同一张票。',
    },
    impact: noLeader,
    part: 'election',
    step: '1.2',
  },
  'votes-for-newer-logs': {
    source: 'Raft §5.4.1',
    says: 'A candidate’s log is good enough for a vote if, and only if, it is at least as up to date as the voter’s log.',
    violation: {
      en: '{} voted for a candidate whose log is less up to date than its own.',
      zh: '{} 投票给了日志比自己旧的候选人。',
    },
    correct: {
      en: 'A node compares the last entries of both logs, and refuses a candidate that may be missing committed entries.',
      zh: '节点比较两份日志的末尾，拒绝投票：那份日志可能缺少已提交的条目。',
    },
    impact: staleLeader,
    part: 'election',
    step: '2.4',
    // In a cluster run, the lab checks a vote against the entries that the voter acknowledged earlier. If the
    // voter has since lost or corrupted those entries, the vote looks wrong although the voting logic is
    // correct.
    causes: [...durableLog, ...appends],
    expected: 'votes only for logs that are at least as up to date',
    restrictsVotes: true,
  },
  'votes-answered': {
    source: 'thesis §4.1',
    says: 'A node responds to RequestVote even if the candidate is not a voter in the node’s configuration.',
    violation: { en: '{} did not respond to a vote request.', zh: '{} 没有响应投票请求。' },
    correct: {
      en: 'A node responds to a vote request even if its configuration does not list the node itself, or the candidate, as a voter.',
      zh: '即使自己或候选人不是当前配置中的投票节点，节点也要响应投票请求。',
    },
    impact: noLeader,
    part: 'membership',
  },
  'leader-defended': {
    source: 'Raft §6',
    says: 'A node ignores RequestVote while it is in contact with a current leader.',
    violation: {
      en: '{} took part in an election while it was in contact with its leader.',
      zh: '{} 还能收到领导者的消息，却参与了选举。',
    },
    correct: {
      en: 'A node ignores vote requests if it has received a message from its leader within the last election timeout.',
      zh: '在最近一个选举超时内收到过领导者消息的节点，会忽略投票请求。',
    },
    impact: noLeader,
    part: 'membership',
    step: '6.4',
  },
  'removed-ignored': {
    source: 'thesis §4.2.3',
    says: 'A node ignores RequestVote from a node that was removed from the cluster.',
    violation: {
      en: '{} took part in an election that a removed node had started.',
      zh: '{} 参与了已被移除的节点发起的选举。',
    },
    correct: {
      en: 'A removed node may not know that it was removed, so the other nodes ignore its vote requests.',
      zh: '被移除的节点可能还不知道自己已被移除，所以其他节点忽略它的投票请求。',
    },
    impact: noLeader,
    part: 'membership',
    step: '6.4',
    tour: 'removed-comes-back',
  },
  'voters-campaign': {
    source: 'Raft §5.2',
    says: 'A voter starts an election when it has had no contact with a leader for an election timeout.',
    violation: {
      en: '{} started no election, although it had no contact with a leader.',
      zh: '{} 收不到领导者的消息，却没有发起选举。',
    },
    correct: {
      en: 'A voter becomes a candidate if it receives no message from a leader for an election timeout.',
      zh: '投票节点在一个选举超时内收不到领导者的消息，就成为候选人。',
    },
    impact: noLeader,
    part: 'election',
    step: '1.1',
  },
  'election-timer-reset': {
    source: 'Raft §5.2',
    says: 'A follower starts no election while it receives AppendEntries from the current leader.',
    violation: {
      en: '{} campaigned, although it was in contact with its leader.',
      zh: '{} 能收到领导者的消息，却发起了选举。',
    },
    correct: {
      en: 'A follower resets its election timer at every AppendEntries from the current leader, and its timeout spans several heartbeats.',
      zh: '跟随者每次收到当前领导者的 AppendEntries 都重置选举计时器，且选举超时应为心跳间隔的数倍。',
    },
    impact: noLeader,
    part: 'election',
    step: '1.1',
  },
  'time-outs-drawn': {
    source: 'Raft §5.2',
    says: 'A node chooses a new randomized election timeout for each election.',
    violation: { en: '{} used the same timeout for every election.', zh: '{} 每次选举都用同一个超时。' },
    correct: {
      en: 'A voter chooses a new random timeout for each election, so that split votes do not repeat.',
      zh: '投票节点为每次选举重新随机选择超时，以免选票一再被瓜分。',
    },
    impact: noLeader,
    part: 'election',
    step: '1.1',
  },
  'no-campaign-while-installing': {
    source: 'etcd/raft, promotable',
    says: 'A node starts no election while it is installing a snapshot.',
    violation: {
      en: '{} started an election while it was installing a snapshot.',
      zh: '{} 在快照替换日志时发起了选举。',
    },
    correct: {
      en: 'A node finishes installing the snapshot before it starts an election.',
      zh: '节点安装完快照之后才发起选举。',
    },
    impact: splitBrain,
    part: 'snapshots',
  },
  'candidates-follow': {
    source: 'Raft §5.2',
    says: 'A candidate becomes a follower when it receives AppendEntries from the leader of its term.',
    violation: {
      en: '{} remained a candidate, although its term already had a leader.',
      zh: '{} 所在任期已有领导者，它却仍是候选人。',
    },
    correct: {
      en: 'A candidate that receives AppendEntries from the leader of its term becomes a follower.',
      zh: '候选人收到本任期领导者的消息，就成为它的跟随者。',
    },
    impact: noLeader,
    part: 'election',
    step: '2.2',
  },
  'tells-its-log': {
    source: 'Raft §5.4.1',
    says: 'A candidate sends the index and term of its last log entry in RequestVote.',
    violation: {
      en: '{} misreported the end of its log in a vote request.',
      zh: '{} 在投票请求中报告的日志末尾与实际不符。',
    },
    correct: {
      en: 'A candidate sends the index and term of its last entry.',
      zh: '候选人发送自己最后一个日志条目的索引和任期。',
    },
    impact: staleLeader,
    part: 'replication',
    step: '2.4',
    causes: appends,
  },
  'elected-by-quorum': {
    source: 'Raft §5.2',
    says: 'A candidate becomes leader only with votes from a majority in its current term.',
    violation: {
      en: '{} became leader without the votes of a majority.',
      zh: '{} 没有得到多数派的选票就担任了领导者。',
    },
    correct: {
      en: 'A candidate becomes leader once more than half of all voters have voted for it in its term.',
      zh: '全体投票节点中有过半数在本任期投票给它，候选人才成为领导者。',
    },
    impact: twoLeaders,
    part: 'election',
    step: '1.1',
    // A node with an outdated cluster configuration computes its quorum from the wrong set of voters.
    // Its own vote counts only once it is on disk.
    causes: ['latest-configuration', 'durable-before-said'],
    expected: 'no leader without the persisted votes of a majority',
    messageClause: ', which it never won',
    tour: 'first-election',
  },
  'one-leader-a-term': {
    source: 'Raft §5.2',
    says: 'At most one leader is elected in each term.',
    violation: {
      en: '{} was the leader of a term that had another leader.',
      zh: '{} 担任领导者的任期已有另一个领导者。',
    },
    correct: {
      en: 'Winning takes a majority and each node votes once per term, so only one candidate can win.',
      zh: '当选需要多数派，而每个节点每个任期只投一票：所以只有一个能赢。',
    },
    impact: twoLeaders,
    part: 'election',
    step: '1.2',
    causes: electionSafety,
    tour: 'first-election',
    isSoundAfterGap: true,
    showsInResponses: true,
  },
  'steps-down': {
    source: 'Raft §5.1',
    says: 'A leader steps down when it sees a higher term.',
    violation: {
      en: '{} remained leader after it had seen a higher term.',
      zh: '{} 已得知更高的任期，却继续担任领导者。',
    },
    correct: {
      en: 'A leader that sees a higher term becomes a follower immediately.',
      zh: '领导者一得知更高的任期，就立即成为跟随者。',
    },
    impact: noLeader,
    part: 'replication',
    step: '2.1',
    tour: 'paused-leader',
  },
  'learns-from-votes': {
    source: 'etcd#12359',
    says: 'Vote messages carry the sender’s commit index, and a receiver that has the same entry commits up to that index.',
    violation: {
      en: '{} ignored the commit index in a vote message.',
      zh: '{} 忽略了投票消息中的提交索引。',
    },
    correct: {
      en: 'A node uses the commit index that vote messages carry to advance its own commit index.',
      zh: '节点根据收到的投票消息推进自己的提交索引。',
    },
    impact: noLeader,
    part: 'membership',
  },
  'leader-has-quorum': {
    source: 'thesis §6.2',
    says: 'A leader steps down when a majority no longer responds to it.',
    violation: {
      en: '{} remained leader, although no majority responded to it.',
      zh: '{} 得不到多数派的响应，却继续担任领导者。',
    },
    correct: {
      en: 'A leader steps down if no majority has responded to it for an election timeout.',
      zh: '领导者在一个选举超时内得不到多数派的响应，就退位。',
    },
    impact: stuckClients,
    part: 'replication',
    step: '4.2',
    tour: 'one-way-cut',
  },
} as const;
