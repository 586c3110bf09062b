/** Mistakes of elections, and of the state that has to survive a restart. */
import type { DeedWords } from '../text.ts';
import type { RaftRuleName } from '../../../check/invariants/catalogue.ts';

export const electionDeeds = {
  // State that survives a restart.
  'term-remembered': [
    '{} forgot its term when it was started again.',
    'A node writes its term to disk before it says anything in it, and reads it when it starts.',
    '{} 重启后忘记了自己的任期。',
    '节点先把任期写入磁盘，再以该任期说话；启动时读回它。',
  ],
  'votes-remembered': [
    '{} forgot its vote when it was started again.',
    'A node writes its vote to disk before it gives it, and reads it when it starts.',
    '{} 重启后忘记了自己投的票。',
    '节点先把选票写入磁盘，再投出去；启动时读回它。',
  ],
  'log-remembered': [
    '{} lost entries of its log when it was started again.',
    'A node flushes entries to disk before it acknowledges them, and still has them after a restart.',
    '{} 重启后丢失了日志中的条目。',
    '节点先把条目刷入磁盘，再确认；重启之后它们仍在。',
  ],
  'snapshot-remembered': [
    '{} lost its snapshot when it was started again.',
    'A node deletes entries only when the snapshot that stands for them is on disk.',
    '{} 重启后丢失了快照。',
    '代替条目的快照落盘之后，节点才删除这些条目。',
  ],
  'durable-before-said': [
    '{} promised something that was on no disk yet.',
    'A node writes to disk first, and answers then.',
    '{} 承诺了尚未写入磁盘的东西。',
    '节点先写磁盘，再回答。',
  ],
  // Elections.
  'terms-grow': [
    '{} went back to an earlier term.',
    'The term of a node only grows.',
    '{} 退回到更早的任期。',
    '节点的任期只增不减。',
  ],
  'earlier-terms-ignored': [
    '{} obeyed a message of an earlier term.',
    'A node refuses what comes with an earlier term than its own, and answers with its own.',
    '{} 听从了来自更早任期的消息。',
    '消息的任期比自己的早，节点就拒绝它，并回答自己的任期。',
  ],
  'one-vote-a-term': [
    '{} voted twice in one term.',
    'A node gives one vote a term, to the first candidate that asks and has a log as good as its own.',
    '{} 在同一任期投了两次票。',
    '节点每个任期只投一票，投给第一个来请求、且日志不比自己旧的候选者。',
  ],
  'vote-repeated': [
    '{} refused a candidate the vote that it had given it.',
    'An answer may be lost: a candidate that asks again is given the same vote again.',
    '{} 拒绝再次投票给它已经投过的候选者。',
    '回答可能丢失：候选者再次请求时，再次得到同一张票。',
  ],
  'votes-for-newer-logs': [
    '{} voted for a candidate whose log is older than its own.',
    'A node compares the ends of both logs, and refuses its vote: this log may lack committed entries.',
    '{} 投票给了日志比自己旧的候选者。',
    '节点比较两份日志的末尾，拒绝投票：那份日志可能缺少已提交的条目。',
  ],
  'votes-answered': [
    '{} did not answer a request for its vote.',
    'Every node answers, whatever its configuration says of itself and of the candidate.',
    '{} 没有回答对选票的请求。',
    '每个节点都会回答，无论它的配置如何描述自己和候选者。',
  ],
  'leader-defended': [
    '{} let an election disturb the leader that it heard.',
    'A node that has heard its leader within the last election time-out ignores requests for votes.',
    '{} 还能收到领导者的消息，却参与了选举。',
    '在最近一次选举超时之内收到过领导者消息的节点，不理会对选票的请求。',
  ],
  'removed-ignored': [
    '{} joined an election that a removed node had called.',
    'A removed node may not know of its removal; the others go on with their leader.',
    '{} 参与了已被移除的节点发起的选举。',
    '被移除的节点可能还不知道自己已被移除；其他节点继续跟随领导者。',
  ],
  'voters-campaign': [
    '{} called no election, although it heard no leader.',
    'A voter that hears no leader for an election time-out becomes a candidate.',
    '{} 收不到领导者的消息，却没有发起选举。',
    '投票节点在一个选举超时内收不到领导者的消息，就成为候选者。',
  ],
  'time-outs-drawn': [
    '{} used the same time-out for each election.',
    'A voter draws a new time-out for each election, so that votes are not split again and again.',
    '{} 每次选举都用同一个超时。',
    '投票节点为每次选举重新抽取超时，以免选票一再分散。',
  ],
  'no-campaign-while-installing': [
    '{} called an election while a snapshot was replacing its log.',
    'A node waits until its log is whole again.',
    '{} 在快照替换日志时发起了选举。',
    '节点等到日志重新完整之后再说。',
  ],
  'candidates-follow': [
    '{} stayed a candidate, although its term had a leader.',
    'A candidate that hears from the leader of its term becomes its follower.',
    '{} 所在任期已有领导者，它却仍是候选者。',
    '候选者收到本任期领导者的消息，就成为它的跟随者。',
  ],
  'tells-its-log': [
    '{} asked for votes with another log than its own.',
    'A candidate tells the index and the term of its last entry.',
    '{} 请求选票时说的不是自己日志的末尾。',
    '候选者说出自己最后一个条目的索引和任期。',
  ],
  'elected-by-quorum': [
    '{} led without the votes of a majority.',
    'A candidate leads when more than half of all voters have voted for it in its term.',
    '{} 没有得到多数派的选票就担任了领导者。',
    '全体投票节点中有过半数在本任期投票给它，候选者才成为领导者。',
  ],
  'one-leader-a-term': [
    '{} led a term that had another leader.',
    'A majority elects, and each node votes once a term: so only one can win.',
    '{} 担任领导者的任期已有另一个领导者。',
    '当选需要多数派，而每个节点每个任期只投一票：所以只有一个能赢。',
  ],
  'steps-down': [
    '{} led on, although it had heard of a higher term.',
    'A leader that hears of a higher term becomes a follower at once.',
    '{} 已得知更高的任期，却继续担任领导者。',
    '领导者一得知更高的任期，就立即成为跟随者。',
  ],
  'learns-from-votes': [
    '{} did not take from a vote what is committed.',
    'A candidate learns from the votes how far the log is committed.',
    '{} 没有从选票中获知已提交到哪里。',
    '候选者从选票中获知日志已提交到哪里。',
  ],
  'leader-has-quorum': [
    '{} led on, although no majority answered it.',
    'A leader that no majority has answered for an election time-out steps down.',
    '{} 得不到多数派的回答，却继续担任领导者。',
    '领导者在一个选举超时内得不到多数派的回答，就退位。',
  ],
} satisfies Partial<Record<RaftRuleName, DeedWords>>;
