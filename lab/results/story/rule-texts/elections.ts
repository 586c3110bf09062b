/** The texts for the rules of elections and of persistent state. */
import type { RuleTexts } from './texts.ts';
import type { RaftRuleName } from '../../../check/invariants/catalogue.ts';

export const electionTexts = {
  // State that survives a restart.
  'term-remembered': [
    '{} lost its current term in a restart.',
    'A node writes its term to disk before it sends any message in that term, and reads it back at startup.',
    '{} 重启后忘记了自己的任期。',
    '节点先把任期写入磁盘，再发送该任期的消息；启动时读回任期。',
  ],
  'votes-remembered': [
    '{} lost its vote in a restart.',
    'A node writes its vote to disk before it grants it, and reads it back at startup.',
    '{} 重启后忘记了自己投的票。',
    '节点先把选票写入磁盘，再投出去；启动时读回它。',
  ],
  'log-remembered': [
    '{} lost log entries in a restart.',
    'A node flushes entries to disk before it acknowledges them, so it still has them after a restart.',
    '{} 重启后丢失了日志条目。',
    '节点先把条目刷入磁盘，再确认；重启之后它们仍在。',
  ],
  'snapshot-remembered': [
    '{} lost its snapshot in a restart.',
    'A node discards entries only after the snapshot that covers them is on disk.',
    '{} 重启后丢失了快照。',
    '覆盖这些条目的快照落盘之后，节点才删除它们。',
  ],
  'durable-before-said': [
    '{} sent a message that depended on state which was not yet on disk.',
    'A node writes its state to disk first, and responds afterwards.',
    '{} 发送的消息依赖于尚未写入磁盘的状态。',
    '节点先写磁盘，再响应。',
  ],
  'crash-consistency': [
    '{} did not recover from a crash between two file operations.',
    'A node orders its writes and flushes so that it can restart after a crash at any point.',
    '{} 未能从两次文件操作之间的崩溃中恢复。',
    '节点安排好写入和刷盘的顺序，使得在任何时刻崩溃后都能重启。',
  ],
  // Elections.
  'terms-grow': [
    '{} went back to an earlier term.',
    'A node’s term never decreases.',
    '{} 退回到更早的任期。',
    '节点的任期只增不减。',
  ],
  'earlier-terms-ignored': [
    '{} acted on a message from an earlier term.',
    'A node rejects a request from an earlier term, and responds with its own term.',
    '{} 执行了来自更早任期的消息。',
    '请求的任期比自己的早，节点就拒绝它，并在响应中带上自己的任期。',
  ],
  'one-vote-a-term': [
    '{} voted twice in one term.',
    'A node grants one vote per term, to the first candidate whose log is at least as up to date as its own.',
    '{} 在同一任期投了两次票。',
    '节点每个任期只投一票，投给第一个来请求、且日志不比自己旧的候选人。',
  ],
  'vote-repeated': [
    '{} refused a repeated request from the candidate that it had voted for.',
    'A response may be lost, so a candidate that repeats its request gets the same vote again.',
    '{} 拒绝再次投票给它已经投过的候选人。',
    '响应可能丢失：候选人再次请求时，再次得到同一张票。',
  ],
  'votes-for-newer-logs': [
    '{} voted for a candidate whose log is less up to date than its own.',
    'A node compares the last entries of both logs, and refuses a candidate that may be missing committed entries.',
    '{} 投票给了日志比自己旧的候选人。',
    '节点比较两份日志的末尾，拒绝投票：那份日志可能缺少已提交的条目。',
  ],
  'votes-answered': [
    '{} did not respond to a vote request.',
    'A node responds to a vote request even if its configuration does not list the node itself, or the candidate, as a voter.',
    '{} 没有响应投票请求。',
    '即使自己或候选人不是当前配置中的投票节点，节点也要响应投票请求。',
  ],
  'leader-defended': [
    '{} took part in an election while it was in contact with its leader.',
    'A node ignores vote requests if it has received a message from its leader within the last election timeout.',
    '{} 还能收到领导者的消息，却参与了选举。',
    '在最近一个选举超时内收到过领导者消息的节点，会忽略投票请求。',
  ],
  'removed-ignored': [
    '{} took part in an election that a removed node had started.',
    'A removed node may not know that it was removed, so the other nodes ignore its vote requests.',
    '{} 参与了已被移除的节点发起的选举。',
    '被移除的节点可能还不知道自己已被移除，所以其他节点忽略它的投票请求。',
  ],
  'voters-campaign': [
    '{} started no election, although it had no contact with a leader.',
    'A voter becomes a candidate if it receives no message from a leader for an election timeout.',
    '{} 收不到领导者的消息，却没有发起选举。',
    '投票节点在一个选举超时内收不到领导者的消息，就成为候选人。',
  ],
  'election-timer-reset': [
    '{} campaigned, although it was in contact with its leader.',
    'A follower resets its election timer at every AppendEntries from the current leader, and its timeout spans several heartbeats.',
    '{} 能收到领导者的消息，却发起了选举。',
    '跟随者每次收到当前领导者的 AppendEntries 都重置选举计时器，且选举超时应为心跳间隔的数倍。',
  ],
  'time-outs-drawn': [
    '{} used the same timeout for every election.',
    'A voter chooses a new random timeout for each election, so that split votes do not repeat.',
    '{} 每次选举都用同一个超时。',
    '投票节点为每次选举重新随机选择超时，以免选票一再被瓜分。',
  ],
  'no-campaign-while-installing': [
    '{} started an election while it was installing a snapshot.',
    'A node finishes installing the snapshot before it starts an election.',
    '{} 在快照替换日志时发起了选举。',
    '节点安装完快照之后才发起选举。',
  ],
  'candidates-follow': [
    '{} remained a candidate, although its term already had a leader.',
    'A candidate that receives AppendEntries from the leader of its term becomes a follower.',
    '{} 所在任期已有领导者，它却仍是候选人。',
    '候选人收到本任期领导者的消息，就成为它的跟随者。',
  ],
  'tells-its-log': [
    '{} misreported the end of its log in a vote request.',
    'A candidate sends the index and term of its last entry.',
    '{} 在投票请求中报告的日志末尾与实际不符。',
    '候选人发送自己最后一个日志条目的索引和任期。',
  ],
  'elected-by-quorum': [
    '{} became leader without the votes of a majority.',
    'A candidate becomes leader once more than half of all voters have voted for it in its term.',
    '{} 没有得到多数派的选票就担任了领导者。',
    '全体投票节点中有过半数在本任期投票给它，候选人才成为领导者。',
  ],
  'one-leader-a-term': [
    '{} was the leader of a term that had another leader.',
    'Winning takes a majority and each node votes once per term, so only one candidate can win.',
    '{} 担任领导者的任期已有另一个领导者。',
    '当选需要多数派，而每个节点每个任期只投一票：所以只有一个能赢。',
  ],
  'steps-down': [
    '{} remained leader after it had seen a higher term.',
    'A leader that sees a higher term becomes a follower immediately.',
    '{} 已得知更高的任期，却继续担任领导者。',
    '领导者一得知更高的任期，就立即成为跟随者。',
  ],
  'learns-from-votes': [
    '{} ignored the commit index in a vote message.',
    'A node uses the commit index that vote messages carry to advance its own commit index.',
    '{} 忽略了投票消息中的提交索引。',
    '节点根据收到的投票消息推进自己的提交索引。',
  ],
  'leader-has-quorum': [
    '{} remained leader, although no majority responded to it.',
    'A leader steps down if no majority has responded to it for an election timeout.',
    '{} 得不到多数派的响应，却继续担任领导者。',
    '领导者在一个选举超时内得不到多数派的响应，就退位。',
  ],
} satisfies Partial<Record<RaftRuleName, RuleTexts>>;
