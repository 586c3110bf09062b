/** Mistakes towards clients and operators: registers, snapshots, and changes of the cluster. */
import type { DeedWords } from '../text.ts';
import type { RaftRuleName } from '../../../check/invariants/catalogue.ts';

export const serviceDeeds = {
  // The state machine and its clients.
  'applied-in-order': [
    '{} applied entries twice, or before they were committed.',
    'A node applies each committed entry once, in the order of the log.',
    '{} 重复应用了条目，或在提交之前就应用了它。',
    '节点按日志的顺序应用已提交的条目，每条一次。',
  ],
  'equal-applied-hash': [
    '{} has another state than nodes that applied the same entries.',
    'The state depends on the entries alone, so that it is the same everywhere.',
    '{} 与应用了相同条目的节点状态不同。',
    '状态只取决于条目，所以在各处都相同。',
  ],
  'retries-once': [
    '{} let a command take effect again that a client had sent again.',
    'A node remembers the last answer to each client, and gives it again.',
    '{} 让客户端重复发送的命令再次生效。',
    '节点记住给每个客户端的最后一次回答，并再次给出它。',
  ],
  'answered-when-committed': [
    '{} said yes to a write before it was committed.',
    'A leader waits until a majority has the entry, and answers then.',
    '{} 在写提交之前就回答了成功。',
    '领导者等到多数派有了该条目，再回答。',
  ],
  'no-means-never': [
    '{} said no to a write that took effect.',
    'A node says no only while the command is in no log; else it leaves the answer open.',
    '{} 对已生效的写回答了“否”。',
    '只有命令不在任何日志里时，节点才回答“否”；否则不作定论。',
  ],
  'clients-answered': [
    '{} never answered a client, although the outcome was known.',
    'A node answers every client that still waits, also when it has lost its leadership.',
    '{} 已知结果，却一直没有回答客户端。',
    '节点回答每个仍在等待的客户端，失去领导权之后也一样。',
  ],
  'leader-serves': [
    '{} took no commands, although it led.',
    'A leader appends what clients ask for, and sends it to the others.',
    '{} 是领导者，却不接受命令。',
    '领导者把客户端的命令追加到日志，并发送给其他节点。',
  ],
  'reads-need-round': [
    '{} answered a read without asking whether it still leads.',
    'A leader sends a heartbeat first, and answers only when a majority has heard it.',
    '{} 没有确认自己仍是领导者就回答了读。',
    '领导者先发送心跳，多数派回应之后才回答。',
  ],
  'reads-need-own-term': [
    '{} answered a read before an entry of its term was committed.',
    'A new leader commits an entry of its own first: until then it does not know what is committed.',
    '{} 在自己任期的条目提交之前就回答了读。',
    '新领导者先提交一个自己任期的条目：在此之前，它不知道已提交到哪里。',
  ],
  'reads-wait-for-applying': [
    '{} answered a read before it had applied what was committed.',
    'A node notes the commit index when it is asked, and answers when it has applied everything up to there.',
    '{} 还没应用已提交的条目就回答了读。',
    '节点在读到来时记下提交位置，应用到那里之后再回答。',
  ],
  // Snapshots.
  'snapshots-are-whole': [
    '{} went on from a snapshot that lacks something.',
    'A snapshot holds all that its entries did: values, answers to clients, and the configuration.',
    '{} 从一份不完整的快照继续运行。',
    '快照包含其条目所做的一切：值、给客户端的回答和配置。',
  ],
  'snapshot-sent': [
    '{} sent no snapshot to a follower that needed one.',
    'If a follower lacks entries that are gone, its leader sends it a snapshot.',
    '{} 没有向需要快照的跟随者发送快照。',
    '跟随者缺少的条目已被丢弃时，领导者发送快照。',
  ],
  'installs-news': [
    '{} replaced its state by an older snapshot.',
    'A node ignores a snapshot that ends before what it has applied.',
    '{} 用更旧的快照替换了自己的状态。',
    '快照的末尾早于已应用的条目，节点就忽略它。',
  ],
  'installs-own': [
    '{} installed a snapshot whose configuration does not have it.',
    'A node ignores a snapshot that is not for it.',
    '{} 安装了配置中不包含自己的快照。',
    '节点忽略不是给自己的快照。',
  ],
  // Changes of the configuration and of the leader.
  'waits-to-be-added': [
    '{} did not wait until it was added.',
    'A node that begins without voters calls no election and does not lead before a leader adds it.',
    '{} 没有等到被加入集群。',
    '启动时没有投票者的节点，在领导者把它加入之前，既不发起选举，也不担任领导者。',
  ],
  'latest-configuration': [
    '{} went by another configuration than the latest in its log.',
    'A node goes by the latest configuration in its log, also when it is started again.',
    '{} 采用的配置不是其日志中最新的配置。',
    '节点总是采用自己日志中最新的配置，重启之后也一样。',
  ],
  'changes-need-own-term': [
    '{} changed the configuration before an entry of its term was committed.',
    'A new leader commits an entry of its own term first.',
    '{} 在自己任期的条目提交之前就变更了配置。',
    '新领导者先提交一个自己任期的条目。',
  ],
  'one-change-at-a-time': [
    '{} began a change of the configuration while another was under way.',
    'A leader refuses a change until the one before it is committed.',
    '{} 在上一次配置变更完成之前又开始了一次。',
    '上一次变更提交之前，领导者拒绝新的变更。',
  ],
  'promotes-caught-up': [
    '{} let a new voter vote that had not caught up.',
    'A new node receives the log as a learner first, and votes when it is nearly at its end.',
    '{} 让尚未追上日志的新节点参与投票。',
    '新节点先作为学习者接收日志，接近末尾之后才有投票权。',
  ],
  'quorums-intersect': [
    '{} changed several voters at once.',
    'Majorities of both configurations have to overlap: one voter at a time, or a joint configuration.',
    '{} 一步变更了多个投票节点。',
    '两个配置的多数派必须相交：一次只变更一个投票节点，或经过联合配置。',
  ],
  'joint-ends': [
    '{} stayed in a joint configuration.',
    'A leader leaves a joint configuration as soon as it is committed.',
    '{} 停留在联合配置中。',
    '联合配置一提交，领导者就离开它。',
  ],
  'removed-leader-leaves': [
    '{} led on after it was removed.',
    'A leader that was removed steps down when its removal is committed.',
    '{} 被移除之后仍在领导。',
    '领导者的移除提交之后，它就退位。',
  ],
  'farewell-said': [
    '{} did not tell a removed node of its removal.',
    'A removed node is sent the entry that removes it.',
    '{} 没有把移除的消息告诉被移除的节点。',
    '被移除的节点会收到移除它的条目。',
  ],
  'done-when-said': [
    '{} told an operator that something was done, and it was not.',
    'A node answers 200 to a change when it is committed, and to a transfer when the other node leads.',
    '{} 告诉管理员某事已完成，其实没有。',
    '变更提交之后，或另一个节点已经领导之后，节点才回答 200。',
  ],
  'transfer-starts-election': [
    '{} called no election when it was told to lead.',
    'A node that is told to take over becomes a candidate at once.',
    '{} 被要求接任领导者，却没有发起选举。',
    '被要求接任的节点立即成为候选者。',
  ],
  'transfer-to-voter': [
    '{} handed over to a node that does not vote.',
    'A leader hands over only to a voter.',
    '{} 把领导权移交给了没有投票权的节点。',
    '领导者只把领导权移交给投票节点。',
  ],
  'transfer-to-whole-log': [
    '{} handed over to a node that lacked entries.',
    'A leader waits until the other node has its whole log.',
    '{} 把领导权移交给了缺少条目的节点。',
    '领导者等到对方拥有自己的全部日志。',
  ],
} satisfies Partial<Record<RaftRuleName, DeedWords>>;
