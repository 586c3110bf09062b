/** The texts for the rules of client responses, snapshots and membership changes. */
import type { RuleTexts } from './texts.ts';
import type { RaftRuleName } from '../../../check/invariants/catalogue.ts';

export const serviceTexts = {
  // The state machine and its clients.
  'applied-in-order': [
    '{} applied entries twice, or before they were committed.',
    'A node applies each committed entry once, in log order.',
    '{} 重复应用了条目，或在提交之前就应用了它。',
    '节点按日志的顺序应用已提交的条目，每条一次。',
  ],
  'equal-applied-hash': [
    '{} has a different state than other nodes that applied the same entries.',
    'The state depends only on the applied entries, so it is the same on every node.',
    '{} 与应用了相同条目的节点状态不同。',
    '状态只取决于条目，所以在各处都相同。',
  ],
  'retries-once': [
    '{} applied a command again when a client retried it.',
    'A node stores its last response to each client, and returns that response for a retry.',
    '{} 让客户端重复发送的命令再次生效。',
    '节点保存给每个客户端的最后一次响应，客户端重试时直接返回它。',
  ],
  'answered-when-committed': [
    '{} acknowledged a write before it was committed.',
    'A leader responds only after a majority has the entry.',
    '{} 在写入提交之前就返回了成功。',
    '领导者等到多数派有了该条目，再响应。',
  ],
  'no-means-never': [
    '{} reported a failure for a write that took effect.',
    'A node reports a definite failure only if the command is in no log. Otherwise it reports an unknown outcome.',
    '{} 对已生效的写入返回了失败。',
    '只有命令不在任何日志里时，节点才返回明确的失败；否则返回结果未知。',
  ],
  'clients-answered': [
    '{} never responded to a client, although it knew the outcome.',
    'A node responds to every waiting client, even after it has lost its leadership.',
    '{} 已知结果，却一直没有响应客户端。',
    '节点响应每个仍在等待的客户端，失去领导权之后也一样。',
  ],
  'leader-serves': [
    '{} accepted no commands, although it was the leader.',
    'A leader appends the commands of clients to its log, and replicates them.',
    '{} 是领导者，却不接受命令。',
    '领导者把客户端的命令追加到日志，并发送给其他节点。',
  ],
  'reads-need-round': [
    '{} served a read without confirming that it was still the leader.',
    'A leader first sends a heartbeat, and serves the read only after a majority has responded.',
    '{} 没有确认自己仍是领导者就响应了读请求。',
    '领导者先发送心跳，多数派响应之后才处理读请求。',
  ],
  'reads-need-own-term': [
    '{} served a read before an entry of its term was committed.',
    'A new leader first commits an entry of its own term. Until then, it does not know the latest commit index.',
    '{} 在自己任期的条目提交之前就响应了读请求。',
    '新领导者先提交一个自己任期的条目：在此之前，它不知道已提交到哪里。',
  ],
  'reads-wait-for-applying': [
    '{} served a read before it had applied all committed entries.',
    'A node records the commit index when a read arrives, and responds once it has applied the log up to that index.',
    '{} 还没应用已提交的条目就响应了读请求。',
    '节点在读到来时记下提交索引，应用到那里之后再响应。',
  ],
  // Snapshots.
  'snapshots-are-whole': [
    '{} restored its state from an incomplete snapshot.',
    'A snapshot contains the complete state: the key-value data, the client sessions and the configuration.',
    '{} 从一份不完整的快照继续运行。',
    '快照包含完整的状态：值、给客户端的响应和配置。',
  ],
  'snapshot-sent': [
    '{} sent no snapshot to a follower that needed one.',
    'If a follower needs entries that the leader has discarded, the leader sends it a snapshot.',
    '{} 没有向需要快照的跟随者发送快照。',
    '跟随者缺少的条目已被丢弃时，领导者发送快照。',
  ],
  'installs-news': [
    '{} replaced its state with an older snapshot.',
    'A node ignores a snapshot that ends before its last applied entry.',
    '{} 用更旧的快照替换了自己的状态。',
    '快照的末尾早于已应用的条目，节点就忽略它。',
  ],
  'installs-own': [
    '{} installed a snapshot whose configuration does not include it.',
    'A node ignores a snapshot whose configuration does not include that node.',
    '{} 安装了配置中不包含自己的快照。',
    '节点忽略配置中不包含自己的快照。',
  ],
  // Membership changes and leadership transfer.
  'waits-to-be-added': [
    '{} did not wait to be added to the cluster.',
    'A node that starts without voters does not start an election or lead until a leader adds it.',
    '{} 没有等到被加入集群。',
    '启动时没有投票者的节点，在领导者把它加入之前，既不发起选举，也不担任领导者。',
  ],
  'latest-configuration': [
    '{} did not use the latest configuration in its log.',
    'A node uses the latest configuration in its log, including after a restart.',
    '{} 采用的配置不是其日志中最新的配置。',
    '节点总是采用自己日志中最新的配置，重启之后也一样。',
  ],
  'changes-need-own-term': [
    '{} changed the configuration before an entry of its term was committed.',
    'A new leader first commits an entry of its own term.',
    '{} 在自己任期的条目提交之前就变更了配置。',
    '新领导者先提交一个自己任期的条目。',
  ],
  'one-change-at-a-time': [
    '{} started a configuration change while another was in progress.',
    'A leader rejects a change until the previous one is committed.',
    '{} 在上一次配置变更完成之前又开始了一次。',
    '上一次变更提交之前，领导者拒绝新的变更。',
  ],
  'promotes-caught-up': [
    '{} made a node a voter before it had caught up.',
    'A new node first receives the log as a learner, and becomes a voter once it has nearly all entries.',
    '{} 让尚未追上日志的新节点参与投票。',
    '新节点先作为学习者接收日志，接近末尾之后才有投票权。',
  ],
  'quorums-intersect': [
    '{} changed several voters at once.',
    'The majorities of the old and new configurations must overlap: change one voter at a time, or use a joint configuration.',
    '{} 一步变更了多个投票节点。',
    '两个配置的多数派必须相交：一次只变更一个投票节点，或经过联合配置。',
  ],
  'joint-ends': [
    '{} stayed in a joint configuration.',
    'A leader leaves a joint configuration as soon as that configuration is committed.',
    '{} 停留在联合配置中。',
    '联合配置一提交，领导者就离开它。',
  ],
  'removed-leader-leaves': [
    '{} remained leader after it was removed.',
    'A leader steps down once its own removal is committed.',
    '{} 被移除之后仍在领导。',
    '领导者的移除提交之后，它就退位。',
  ],
  'farewell-said': [
    '{} did not notify a removed node of its removal.',
    'A leader sends a removed node the entry that removes it.',
    '{} 没有把移除的消息告诉被移除的节点。',
    '被移除的节点会收到移除它的条目。',
  ],
  'done-when-said': [
    '{} reported success to an operator before the operation had taken effect.',
    'A node returns 200 for a membership change once the change is committed, and for a leadership transfer once the target is the leader.',
    '{} 在操作生效之前就向运维人员返回了成功。',
    '成员变更提交之后，或目标节点成为领导者之后，节点才返回 200。',
  ],
  'transfer-starts-election': [
    '{} started no election when it received TimeoutNow.',
    'A node that receives TimeoutNow becomes a candidate immediately.',
    '{} 被要求接任领导者，却没有发起选举。',
    '被要求接任的节点立即成为候选人。',
  ],
  'transfer-to-voter': [
    '{} transferred its leadership to a node that is not a voter.',
    'A leader transfers its leadership only to a voter.',
    '{} 把领导权移交给了没有投票权的节点。',
    '领导者只把领导权移交给投票节点。',
  ],
  'transfer-to-whole-log': [
    '{} transferred its leadership to a node that was missing entries.',
    'A leader waits until the target of the transfer has all of the leader’s entries.',
    '{} 把领导权移交给了缺少条目的节点。',
    '领导者等到对方拥有自己的全部日志。',
  ],
} satisfies Partial<Record<RaftRuleName, RuleTexts>>;

/** `reads-need-round` for a follower. It may have used its own state, or asked a deposed leader. */
export const followerRead: RuleTexts = [
  '{}, a follower, served a read that no leader had confirmed with a majority.',
  'A follower forwards a read to the leader or asks it for a read index, and the leader first confirms it with a majority.',
  '跟随者 {} 响应了读请求，但没有领导者向多数派确认过这次读。',
  '跟随者把读请求转发给领导者，或向它索取读索引；领导者先得到多数派的响应。',
];

/** `reads-need-round` for a node whose role is neither leader nor follower, or is unknown. */
export const unconfirmedRead: RuleTexts = [
  '{} served a read without confirming with a majority that its data was current.',
  'Whichever node receives a read, it is served only after a majority has responded to the leader.',
  '{} 没有向多数派确认自己的数据是最新的，就响应了读请求。',
  '无论哪个节点收到读请求，都要等多数派响应领导者之后才能处理。',
];
