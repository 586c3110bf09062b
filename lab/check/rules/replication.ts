/** The rules of log replication. */
import { commits, leaderCompleteness, logMatching, stateMachineSafety } from './causes.ts';
import { divergence, lostWrite, staleLeader, stuckClients, stuckFollower } from './impacts.ts';

export const replicationRules = {
  'retries-calls': {
    source: 'Raft §5.1',
    says: 'A node retries an RPC that gets no response.',
    violation: { en: '{} did not retry an RPC that was lost.', zh: '{} 没有重发丢失的请求。' },
    correct: {
      en: 'A node retries an RPC until it gets a response, even if it has nothing new to send.',
      zh: '节点不断重发请求，直到得到响应，即使没有新内容要发送。',
    },
    impact: stuckFollower,
    part: 'replication',
    step: '2.1',
  },
  'entries-keep-term': {
    source: 'Raft §5.4.2',
    says: 'A log entry keeps the term in which it was created, and no leader of an earlier term sends it.',
    violation: {
      en: '{} sent or accepted an entry under the wrong term.',
      zh: '{} 以错误的任期发送或接受了条目。',
    },
    correct: {
      en: 'An entry keeps the term in which it was first created, and no leader of an earlier term sends it.',
      zh: '条目始终保留最初的领导者创建它时的任期，任期更早的领导者不会发送它。',
    },
    impact: divergence,
    part: 'replication',
    step: '2.1',
    isSoundAfterGap: true,
  },
  'takes-entries': {
    source: 'Raft §5.3',
    says: 'A follower appends and acknowledges the entries that the leader of its term sends.',
    violation: {
      en: '{} did not accept the entries that its leader sent.',
      zh: '{} 没有接收领导者发来的条目。',
    },
    correct: {
      en: 'A follower appends the entries that the leader of its term sends, and acknowledges them.',
      zh: '跟随者把本任期领导者发来的条目追加到日志，并予以确认。',
    },
    impact: stuckFollower,
    part: 'replication',
    step: '2.2',
  },
  'agrees-before-appending': {
    source: 'Raft §5.3',
    says: 'A follower accepts AppendEntries only if its log has an entry at prevLogIndex whose term is prevLogTerm.',
    violation: {
      en: '{} appended entries that fail the consistency check.',
      zh: '{} 追加了未通过一致性检查的日志条目。',
    },
    correct: {
      en: 'A follower rejects entries unless it has the preceding entry, with the same term.',
      zh: '跟随者没有前一个条目、或其任期不同，就拒绝追加。',
    },
    impact: divergence,
    part: 'replication',
    step: '2.2',
    expected: 'a rejection',
  },
  'leader-appends-only': {
    source: 'Raft §5.3',
    says: 'A leader never overwrites or deletes entries in its own log.',
    violation: {
      en: '{} deleted entries from its own log while it was the leader.',
      zh: '{} 担任领导者时删除了自己日志中的条目。',
    },
    correct: { en: 'A leader only ever appends to its log.', zh: '领导者只会向自己的日志追加条目。' },
    impact: lostWrite,
    part: 'replication',
    step: '2.1',
  },
  'truncates-conflicts-only': {
    source: 'Raft §5.3',
    says: 'A follower truncates its log only at the first entry that conflicts with the leader’s log.',
    violation: {
      en: '{} deleted entries that did not conflict with the leader’s log.',
      zh: '{} 删除了与领导者日志并不冲突的条目。',
    },
    correct: {
      en: 'A follower stores every entry that it acknowledges, and truncates its log only at the first entry whose term differs from the leader’s.',
      zh: '跟随者保存它确认过的每个条目，且只从第一个与领导者任期不同的条目起删除。',
    },
    impact: lostWrite,
    part: 'replication',
    step: '2.2',
    tour: 'figure-7',
  },
  'log-matching': {
    source: 'Raft §5.3',
    says: 'If two logs have an entry with the same index and term, they are identical up to that index.',
    violation: {
      en: '{} has a different command than other nodes in an entry with the same index and term.',
      zh: '{} 在索引和任期都相同的条目中，命令与其他节点不同。',
    },
    correct: {
      en: 'A leader creates at most one entry for each index in its term, and no node modifies that entry.',
      zh: '领导者在自己的任期内为每个索引至多创建一个条目，任何节点都不修改它。',
    },
    impact: divergence,
    part: 'replication',
    step: '2.3',
    causes: logMatching,
    tour: 'figure-7',
  },
  'acknowledges-the-leaders': {
    source: 'Raft §5.3',
    says: 'A follower acknowledges only entries that are known to match the current leader’s log.',
    violation: {
      en: '{} acknowledged entries that do not match the leader’s log.',
      zh: '{} 确认了并非来自领导者的条目。',
    },
    correct: {
      en: 'A follower acknowledges its log only up to the last entry of the AppendEntries request, because later entries may not match the leader’s.',
      zh: '跟随者只确认这次追加证明一致的部分，而不是自己日志的全部。',
    },
    impact: lostWrite,
    part: 'replication',
    step: '2.2',
    expected: 'an acknowledgement of only the entries that the leader has sent',
    tour: 'entries-taken-back',
  },
  'goes-back-to-agreement': {
    source: 'Raft §5.3',
    says: 'When a follower rejects AppendEntries, the leader retries with earlier entries until the two logs match.',
    violation: {
      en: '{} did not find the last entry at which a follower’s log matches its own.',
      zh: '{} 没有回退到跟随者日志与自己一致的位置。',
    },
    correct: {
      en: 'After a rejection, a leader retries with earlier entries until the follower has the preceding entry.',
      zh: '领导者被拒绝后，用更早的条目重试，直到跟随者有前一个条目。',
    },
    impact: stuckFollower,
    part: 'replication',
    step: '2.3',
    tour: 'figure-7',
  },
  'followers-catch-up': {
    source: 'Raft §5.3',
    says: 'A leader keeps sending entries to a follower until that follower has its whole log.',
    violation: {
      en: '{} never brought a connected follower up to date.',
      zh: '{} 始终没有让一个连通的跟随者追上日志。',
    },
    correct: {
      en: 'A leader sends each follower the entries after the last one that it acknowledged, so nextIndex must stay above matchIndex.',
      zh: '领导者向每个跟随者发送其已确认位置之后的条目，因此 nextIndex 必须大于 matchIndex。',
    },
    impact: stuckFollower,
    part: 'replication',
    step: '2.3',
    causes: ['goes-back-to-agreement', 'snapshot-sent', 'retries-calls'],
  },
  'commits-own-term': {
    source: 'Raft §5.4.2',
    says: 'A leader never commits an entry from an earlier term by counting replicas.',
    violation: {
      en: '{} committed an entry from an earlier term by counting replicas.',
      zh: '{} 靠数副本提交了更早任期的条目。',
    },
    correct: {
      en: 'A leader counts replicas only for entries of its own term. Earlier entries are committed along with them.',
      zh: '领导者只对自己任期的条目计数；更早的条目随之一起提交。',
    },
    impact: lostWrite,
    part: 'replication',
    step: '2.5',
    expected: 'entries of earlier terms committed only along with an entry of the leader’s own term',
    messageClause: ' with a commit index that only entries of earlier terms justify',
    tour: 'figure-8-held',
  },
  'committed-on-quorum': {
    source: 'Raft §5.3',
    says: 'A leader commits an entry only after a majority has acknowledged it in the leader’s term.',
    violation: {
      en: '{} committed an entry that was not on a majority.',
      zh: '{} 提交了多数派还没有的条目。',
    },
    correct: {
      en: 'A leader commits an entry once more than half of all voters have it on disk.',
      zh: '全体投票节点中有过半数把条目写入磁盘之后，领导者才提交它。',
    },
    impact: lostWrite,
    part: 'replication',
    step: '2.1',
    // A test case takes the response to a write as evidence of its commit.
    causes: ['latest-configuration', 'answered-when-committed'],
    expected: 'an entry committed only after a majority has acknowledged it',
    messageClause: ' with a commit index that no majority had acknowledged',
    tour: 'a-write',
  },
  'answered-when-committed': {
    source: 'Raft §5.3',
    says: 'A node reports a write as successful only after its entry is committed.',
    violation: {
      en: '{} acknowledged a write before it was committed.',
      zh: '{} 在写入提交之前就返回了成功。',
    },
    correct: {
      en: 'A leader responds only after a majority has the entry.',
      zh: '领导者等到多数派有了该条目，再响应。',
    },
    impact: lostWrite,
    part: 'replication',
    step: '2.1',
    causes: commits,
    tour: 'a-write',
  },
  'commits-what-quorum-holds': {
    source: 'Raft §5.3',
    says: 'A leader commits an entry of its own term as soon as a majority has it.',
    violation: { en: '{} did not commit an entry that a majority has.', zh: '{} 没有提交多数派已有的条目。' },
    correct: {
      en: 'A leader commits an entry of its term as soon as a majority has it.',
      zh: '多数派一有本任期的某个条目，领导者就提交它。',
    },
    impact: stuckClients,
    part: 'replication',
    step: '2.1',
  },
  'commit-as-acknowledged': {
    source: 'etcd/raft, sendHeartbeat',
    says: 'The commit index in a heartbeat never exceeds the last entry that the follower has acknowledged.',
    violation: {
      en: '{} sent a follower a commit index beyond the entries that the follower had acknowledged.',
      zh: '{} 告诉跟随者的提交索引超过了它确认过的条目。',
    },
    correct: {
      en: 'A leader limits the commit index in a heartbeat to the follower’s match index.',
      zh: '领导者告诉跟随者的提交索引，不超过它确认过的条目。',
    },
    impact: divergence,
    part: 'replication',
  },
  'tells-commits': {
    source: 'Raft §5.3',
    says: 'A leader sends its commit index to its followers.',
    violation: {
      en: '{} did not send its commit index to its followers.',
      zh: '{} 没有告诉跟随者已提交到哪里。',
    },
    correct: {
      en: 'Every AppendEntries request, including a heartbeat, carries the commit index.',
      zh: '每次追加和心跳都带有提交索引。',
    },
    impact: stuckFollower,
    part: 'replication',
    step: '2.1',
  },
  'dials-again': {
    source: 'contract, peers',
    says: 'A node reconnects to a peer after their connection breaks.',
    violation: {
      en: '{} did not reconnect to a peer after their connection broke.',
      zh: '{} 与节点的连接断开后没有重新连接。',
    },
    correct: {
      en: 'A node keeps reconnecting until the peer responds.',
      zh: '节点不断重新连接，直到对方响应。',
    },
    impact: stuckFollower,
    part: 'replication',
  },
  'follower-commit': {
    source: 'Raft, figure 2',
    says: 'A follower commits only entries that the leader has committed and that are known to match the leader’s log.',
    violation: {
      en: '{} committed entries that were not known to match the leader’s log.',
      zh: '{} 提交了并非来自当前领导者的条目。',
    },
    correct: {
      en: 'A follower commits up to the leader’s commit index, but not beyond the last entry of that request.',
      zh: '跟随者提交到领导者的提交索引，但不超过这次请求的最后一个条目。',
    },
    impact: divergence,
    part: 'replication',
    step: '2.2',
  },
  'leader-completeness': {
    source: 'Raft §5.4',
    says: 'A committed entry is in the log of the leader of every later term.',
    violation: {
      en: '{} was the leader, although it was missing a committed entry.',
      zh: '{} 缺少已提交的条目，却担任了领导者。',
    },
    correct: {
      en: 'Voters refuse a candidate whose log is less up to date than theirs, so a leader has every committed entry.',
      zh: '投票节点拒绝日志比自己旧的候选人，所以领导者拥有全部已提交的条目。',
    },
    impact: staleLeader,
    part: 'replication',
    step: '2.5',
    causes: leaderCompleteness,
    expected: 'the entries that were committed before',
    tour: 'leader-dies',
    isSoundAfterGap: true,
  },
  'committed-never-changes': {
    source: 'Raft §5.4',
    says: 'A committed entry is never deleted or replaced, and is the same on every node.',
    violation: { en: '{} replaced a committed entry.', zh: '{} 替换了已提交的条目。' },
    correct: {
      en: 'Committed entries are never deleted, and are the same on every node.',
      zh: '已提交的条目永不消失，且在各处都相同。',
    },
    impact: lostWrite,
    part: 'replication',
    step: '2.5',
    causes: stateMachineSafety,
    tour: 'leader-dies',
  },
} as const;
