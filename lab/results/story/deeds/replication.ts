/** Mistakes of replication. */
import type { DeedWords } from '../text.ts';
import type { RaftRuleName } from '../../../check/invariants/catalogue.ts';

export const replicationDeeds = {
  // Replication.
  'retries-calls': [
    '{} did not repeat a call that was lost.',
    'A node sends a call again until it is answered, also if nothing else is to be said.',
    '{} 没有重发丢失的请求。',
    '节点不断重发请求，直到得到回答，哪怕没有别的话要说。',
  ],
  'entries-keep-term': [
    '{} changed the term of an entry.',
    'An entry keeps the term in which its first leader made it.',
    '{} 改变了条目的任期。',
    '条目始终保留最初的领导者创建它时的任期。',
  ],
  'takes-entries': [
    '{} did not take what its leader had sent.',
    'A follower appends the entries that the leader of its term sends, and answers it.',
    '{} 没有接收领导者发来的条目。',
    '跟随者把本任期领导者发来的条目追加到日志，并回答它。',
  ],
  'agrees-before-appending': [
    '{} appended entries that do not follow on its log.',
    'A follower refuses entries unless it has the one before them, with the same term.',
    '{} 追加了与自己日志不衔接的条目。',
    '跟随者没有前一个条目、或其任期不同，就拒绝追加。',
  ],
  'leader-appends-only': [
    '{} deleted entries of its own log while it led.',
    'A leader only appends.',
    '{} 担任领导者时删除了自己日志中的条目。',
    '领导者只追加。',
  ],
  'truncates-conflicts-only': [
    '{} deleted entries that were right.',
    'A follower deletes entries only from the first one on whose term differs from the leader’s.',
    '{} 删除了正确的条目。',
    '跟随者只从第一个与领导者任期不同的条目起删除。',
  ],
  'log-matching': [
    '{} has another command in an entry than the other nodes.',
    'One leader makes one entry for a place and a term, and nobody changes it.',
    '{} 的某个条目里的命令与其他节点不同。',
    '每个位置和任期只由一个领导者创建一个条目，谁也不改动它。',
  ],
  'acknowledges-the-leaders': [
    '{} acknowledged entries that are not the leader’s.',
    'A follower acknowledges what this append has shown to be equal, and not all that its log holds.',
    '{} 确认了并非来自领导者的条目。',
    '跟随者只确认这次追加证明一致的部分，而不是自己日志的全部。',
  ],
  'goes-back-to-agreement': [
    '{} did not lead a follower back to where their logs agree.',
    'A leader that is refused tries again with earlier entries, until the follower has the one before them.',
    '{} 没有把跟随者带回两份日志一致之处。',
    '领导者被拒绝后，用更早的条目重试，直到跟随者有前一个条目。',
  ],
  'commits-own-term': [
    '{} committed an entry of an earlier term by counting its copies.',
    'A leader counts copies of entries of its own term only; the earlier ones are committed with them.',
    '{} 靠数副本提交了更早任期的条目。',
    '领导者只对自己任期的条目计数；更早的条目随之一起提交。',
  ],
  'committed-on-quorum': [
    '{} committed an entry that no majority had.',
    'A leader commits an entry when more than half of all voters have it on disk.',
    '{} 提交了多数派还没有的条目。',
    '全体投票节点中有过半数把条目写入磁盘之后，领导者才提交它。',
  ],
  'commits-what-quorum-holds': [
    '{} did not commit an entry that a majority has.',
    'A leader commits an entry as soon as a majority has it.',
    '{} 没有提交多数派已有的条目。',
    '多数派一有某个条目，领导者就提交它。',
  ],
  'commit-as-acknowledged': [
    '{} told a follower that entries are committed which it may not have.',
    'A leader names to a follower no commit index beyond what that one has acknowledged.',
    '{} 告诉跟随者的提交位置超过了它确认过的条目。',
    '领导者告诉跟随者的提交位置，不超过它确认过的条目。',
  ],
  'tells-commits': [
    '{} did not tell its followers what is committed.',
    'Each append and heartbeat carries the commit index.',
    '{} 没有告诉跟随者已提交到哪里。',
    '每次追加和心跳都带有提交位置。',
  ],
  'dials-again': [
    '{} did not dial a peer again whose connection broke.',
    'A node dials again until the peer answers.',
    '{} 与节点的连接断开后没有重新连接。',
    '节点不断重新连接，直到对方回答。',
  ],
  'follower-commit': [
    '{} committed entries that it did not have from its leader.',
    'A follower commits up to the leader’s commit index, but no further than this append has reached.',
    '{} 提交了并非来自当前领导者的条目。',
    '跟随者提交到领导者的提交位置，但不超过这次追加所到之处。',
  ],
  'leader-completeness': [
    '{} led without an entry that was committed.',
    'Voters refuse a candidate whose log is older than theirs, so a leader has all that is committed.',
    '{} 缺少已提交的条目，却担任了领导者。',
    '投票节点拒绝日志比自己旧的候选者，所以领导者拥有全部已提交的条目。',
  ],
  'committed-never-changes': [
    '{} replaced an entry that was committed.',
    'Committed entries stay, and are the same everywhere.',
    '{} 替换了已提交的条目。',
    '已提交的条目永不消失，且在各处都相同。',
  ],
} satisfies Partial<Record<RaftRuleName, DeedWords>>;
