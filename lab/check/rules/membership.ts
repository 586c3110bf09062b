/** The rules of membership changes and leadership transfer. */
import { durableLog } from './causes.ts';
import { noLeader, splitBrain, stuckChange, stuckFollower } from './impacts.ts';

export const membershipRules = {
  'waits-to-be-added': {
    source: 'contract, start',
    says: 'A node that starts without voters waits until a leader adds it to the cluster.',
    violation: { en: '{} did not wait to be added to the cluster.', zh: '{} 没有等到被加入集群。' },
    correct: {
      en: 'A node that starts without voters does not start an election or lead until a leader adds it.',
      zh: '启动时没有投票者的节点，在领导者把它加入之前，既不发起选举，也不担任领导者。',
    },
    impact: splitBrain,
    part: 'membership',
    step: '6.1',
  },
  'latest-configuration': {
    source: 'Raft §6',
    says: 'A node uses the latest configuration in its log, whether or not that entry is committed.',
    violation: {
      en: '{} did not use the latest configuration in its log.',
      zh: '{} 采用的配置不是其日志中最新的配置。',
    },
    correct: {
      en: 'A node uses the latest configuration in its log, including after a restart.',
      zh: '节点总是采用自己日志中最新的配置，重启之后也一样。',
    },
    impact: splitBrain,
    part: 'membership',
    step: '6.1',
    causes: ['snapshots-are-whole', ...durableLog],
  },
  'changes-need-own-term': {
    source: 'Ongaro, raft-dev 2015',
    says: 'A leader changes the configuration only after it has committed an entry of its own term.',
    violation: {
      en: '{} changed the configuration before an entry of its term was committed.',
      zh: '{} 在自己任期的条目提交之前就变更了配置。',
    },
    correct: {
      en: 'A new leader first commits an entry of its own term.',
      zh: '新领导者先提交一个自己任期的条目。',
    },
    impact: splitBrain,
    part: 'membership',
    step: '6.2',
    expected: 'no membership change yet',
  },
  'one-change-at-a-time': {
    source: 'thesis §4.1',
    says: 'A leader starts a configuration change only after the previous one is committed.',
    violation: {
      en: '{} started a configuration change while another was in progress.',
      zh: '{} 在上一次配置变更完成之前又开始了一次。',
    },
    correct: {
      en: 'A leader rejects a change until the previous one is committed.',
      zh: '上一次变更提交之前，领导者拒绝新的变更。',
    },
    impact: splitBrain,
    part: 'membership',
    step: '6.2',
    expected: 'one configuration change at a time',
  },
  'promotes-caught-up': {
    source: 'thesis §4.2.1',
    says: 'A new node catches up with the leader’s log before it becomes a voter.',
    violation: {
      en: '{} made a node a voter before it had caught up.',
      zh: '{} 让尚未追上日志的新节点参与投票。',
    },
    correct: {
      en: 'A new node first receives the log as a learner, and becomes a voter once it has nearly all entries.',
      zh: '新节点先作为学习者接收日志，接近末尾之后才有投票权。',
    },
    impact: stuckFollower,
    part: 'membership',
    step: '6.3',
    tour: 'joiner-by-snapshot',
    showsInResponses: true,
  },
  'quorums-intersect': {
    source: 'Raft §6',
    says: 'A configuration change either adds or removes a single voter, or goes through a joint configuration of the old and the new voters.',
    violation: {
      en: '{} changed several voters at once, without a joint configuration of the old and the new ones.',
      zh: '{} 一步变更了多个投票节点，没有经过由新旧投票节点组成的联合配置。',
    },
    correct: {
      en: 'The majorities of the old and new configurations must overlap: change one voter at a time, or use a joint configuration.',
      zh: '两个配置的多数派必须相交：一次只变更一个投票节点，或经过联合配置。',
    },
    impact: splitBrain,
    part: 'membership',
    step: '6.5',
    expected: 'a joint configuration, or a change of one voter at a time',
    tour: 'joint-consensus',
  },
  'joint-ends': {
    source: 'Raft §6',
    says: 'A leader leaves a joint configuration as soon as that configuration is committed.',
    violation: { en: '{} stayed in a joint configuration.', zh: '{} 停留在联合配置中。' },
    correct: {
      en: 'A leader leaves a joint configuration as soon as that configuration is committed.',
      zh: '联合配置一提交，领导者就离开它。',
    },
    impact: stuckChange,
    part: 'membership',
    step: '6.5',
  },
  'removed-leader-leaves': {
    source: 'Raft §6',
    says: 'A leader steps down once the configuration that removes it is committed.',
    violation: { en: '{} remained leader after it was removed.', zh: '{} 被移除之后仍在领导。' },
    correct: {
      en: 'A leader steps down once its own removal is committed.',
      zh: '领导者的移除提交之后，它就退位。',
    },
    impact: stuckChange,
    part: 'membership',
    step: '6.4',
    showsInResponses: true,
  },
  'farewell-said': {
    source: 'docs/learn/reference-node.md',
    says: 'A leader notifies a removed node of its removal.',
    violation: {
      en: '{} did not notify a removed node of its removal.',
      zh: '{} 没有把移除的消息告诉被移除的节点。',
    },
    correct: {
      en: 'A leader sends a removed node the entry that removes it.',
      zh: '被移除的节点会收到移除它的条目。',
    },
    impact: noLeader,
    part: 'membership',
  },
  'done-when-said': {
    source: 'docs/reference/contract.md',
    says: 'A node reports a membership change or leadership transfer as successful only after it has taken effect.',
    violation: {
      en: '{} reported success to an operator before the operation had taken effect.',
      zh: '{} 在操作生效之前就向运维人员返回了成功。',
    },
    correct: {
      en: 'A node returns 200 for a membership change once the change is committed, and for a leadership transfer once the target is the leader.',
      zh: '成员变更提交之后，或目标节点成为领导者之后，节点才返回 200。',
    },
    impact: splitBrain,
    part: 'membership',
    step: '6.2',
  },
  'transfer-starts-election': {
    source: 'thesis §3.10',
    says: 'A node starts an election immediately when it receives TimeoutNow.',
    violation: {
      en: '{} started no election when it received TimeoutNow.',
      zh: '{} 被要求接任领导者，却没有发起选举。',
    },
    correct: {
      en: 'A node that receives TimeoutNow becomes a candidate immediately.',
      zh: '被要求接任的节点立即成为候选人。',
    },
    impact: stuckChange,
    part: 'membership',
    tour: 'hand-over',
  },
  'transfer-to-voter': {
    source: 'thesis §3.10',
    says: 'A leader transfers its leadership only to a voter.',
    violation: {
      en: '{} transferred its leadership to a node that is not a voter.',
      zh: '{} 把领导权移交给了没有投票权的节点。',
    },
    correct: {
      en: 'A leader transfers its leadership only to a voter.',
      zh: '领导者只把领导权移交给投票节点。',
    },
    impact: stuckChange,
    part: 'membership',
  },
  'transfer-to-whole-log': {
    source: 'thesis §3.10',
    says: 'A leader transfers leadership only to a node that has all of the leader’s entries.',
    violation: {
      en: '{} transferred its leadership to a node that was missing entries.',
      zh: '{} 把领导权移交给了缺少条目的节点。',
    },
    correct: {
      en: 'A leader waits until the target of the transfer has all of the leader’s entries.',
      zh: '领导者等到对方拥有自己的全部日志。',
    },
    impact: stuckChange,
    part: 'membership',
  },
} as const;
