/** The texts for the rules of log replication. */
import type { RuleTexts } from './texts.ts';
import type { RaftRuleName } from '../../../check/invariants/catalogue.ts';

export const replicationTexts = {
  'retries-calls': [
    '{} did not retry an RPC that was lost.',
    'A node retries an RPC until it gets a response, even if it has nothing new to send.',
    '{} 没有重发丢失的请求。',
    '节点不断重发请求，直到得到响应，即使没有新内容要发送。',
  ],
  'entries-keep-term': [
    '{} sent or accepted an entry under the wrong term.',
    'An entry keeps the term in which it was first created, and no leader of an earlier term sends it.',
    '{} 以错误的任期发送或接受了条目。',
    '条目始终保留最初的领导者创建它时的任期，任期更早的领导者不会发送它。',
  ],
  'takes-entries': [
    '{} did not accept the entries that its leader sent.',
    'A follower appends the entries that the leader of its term sends, and acknowledges them.',
    '{} 没有接收领导者发来的条目。',
    '跟随者把本任期领导者发来的条目追加到日志，并予以确认。',
  ],
  'agrees-before-appending': [
    '{} appended entries that fail the consistency check.',
    'A follower rejects entries unless it has the preceding entry, with the same term.',
    '{} 追加了未通过一致性检查的日志条目。',
    '跟随者没有前一个条目、或其任期不同，就拒绝追加。',
  ],
  'leader-appends-only': [
    '{} deleted entries from its own log while it was the leader.',
    'A leader only ever appends to its log.',
    '{} 担任领导者时删除了自己日志中的条目。',
    '领导者只会向自己的日志追加条目。',
  ],
  'truncates-conflicts-only': [
    '{} deleted entries that did not conflict with the leader’s log.',
    'A follower stores every entry that it acknowledges, and truncates its log only at the first entry whose term differs from the leader’s.',
    '{} 删除了与领导者日志并不冲突的条目。',
    '跟随者保存它确认过的每个条目，且只从第一个与领导者任期不同的条目起删除。',
  ],
  'log-matching': [
    '{} has a different command than other nodes in an entry with the same index and term.',
    'A leader creates at most one entry for each index in its term, and no node modifies that entry.',
    '{} 在索引和任期都相同的条目中，命令与其他节点不同。',
    '领导者在自己的任期内为每个索引至多创建一个条目，任何节点都不修改它。',
  ],
  'acknowledges-the-leaders': [
    '{} acknowledged entries that do not match the leader’s log.',
    'A follower acknowledges its log only up to the last entry of the AppendEntries request, because later entries may not match the leader’s.',
    '{} 确认了并非来自领导者的条目。',
    '跟随者只确认这次追加证明一致的部分，而不是自己日志的全部。',
  ],
  'goes-back-to-agreement': [
    '{} did not find the last entry at which a follower’s log matches its own.',
    'After a rejection, a leader retries with earlier entries until the follower has the preceding entry.',
    '{} 没有回退到跟随者日志与自己一致的位置。',
    '领导者被拒绝后，用更早的条目重试，直到跟随者有前一个条目。',
  ],
  'followers-catch-up': [
    '{} never brought a connected follower up to date.',
    'A leader sends each follower the entries after the last one that it acknowledged, so nextIndex must stay above matchIndex.',
    '{} 始终没有让一个连通的跟随者追上日志。',
    '领导者向每个跟随者发送其已确认位置之后的条目，因此 nextIndex 必须大于 matchIndex。',
  ],
  'commits-own-term': [
    '{} committed an entry from an earlier term by counting replicas.',
    'A leader counts replicas only for entries of its own term. Earlier entries are committed along with them.',
    '{} 靠数副本提交了更早任期的条目。',
    '领导者只对自己任期的条目计数；更早的条目随之一起提交。',
  ],
  'committed-on-quorum': [
    '{} committed an entry that was not on a majority.',
    'A leader commits an entry once more than half of all voters have it on disk.',
    '{} 提交了多数派还没有的条目。',
    '全体投票节点中有过半数把条目写入磁盘之后，领导者才提交它。',
  ],
  'commits-what-quorum-holds': [
    '{} did not commit an entry that a majority has.',
    'A leader commits an entry of its term as soon as a majority has it.',
    '{} 没有提交多数派已有的条目。',
    '多数派一有本任期的某个条目，领导者就提交它。',
  ],
  'commit-as-acknowledged': [
    '{} sent a follower a commit index beyond the entries that the follower had acknowledged.',
    'A leader limits the commit index in a heartbeat to the follower’s match index.',
    '{} 告诉跟随者的提交索引超过了它确认过的条目。',
    '领导者告诉跟随者的提交索引，不超过它确认过的条目。',
  ],
  'tells-commits': [
    '{} did not send its commit index to its followers.',
    'Every AppendEntries request, including a heartbeat, carries the commit index.',
    '{} 没有告诉跟随者已提交到哪里。',
    '每次追加和心跳都带有提交索引。',
  ],
  'dials-again': [
    '{} did not reconnect to a peer after their connection broke.',
    'A node keeps reconnecting until the peer responds.',
    '{} 与节点的连接断开后没有重新连接。',
    '节点不断重新连接，直到对方响应。',
  ],
  'follower-commit': [
    '{} committed entries that were not known to match the leader’s log.',
    'A follower commits up to the leader’s commit index, but not beyond the last entry of that request.',
    '{} 提交了并非来自当前领导者的条目。',
    '跟随者提交到领导者的提交索引，但不超过这次请求的最后一个条目。',
  ],
  'leader-completeness': [
    '{} was the leader, although it was missing a committed entry.',
    'Voters refuse a candidate whose log is less up to date than theirs, so a leader has every committed entry.',
    '{} 缺少已提交的条目，却担任了领导者。',
    '投票节点拒绝日志比自己旧的候选人，所以领导者拥有全部已提交的条目。',
  ],
  'committed-never-changes': [
    '{} replaced a committed entry.',
    'Committed entries are never deleted, and are the same on every node.',
    '{} 替换了已提交的条目。',
    '已提交的条目永不消失，且在各处都相同。',
  ],
} satisfies Partial<Record<RaftRuleName, RuleTexts>>;
