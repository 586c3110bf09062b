/** The rules of snapshots. */
import { divergence, splitBrain, stuckFollower } from './impacts.ts';

export const snapshotRules = {
  'snapshots-are-whole': {
    source: 'Raft §7',
    says: 'A snapshot stores and restores the complete state: the key-value data, the client sessions and the configuration.',
    violation: {
      en: '{} restored its state from an incomplete snapshot.',
      zh: '{} 从一份不完整的快照继续运行。',
    },
    correct: {
      en: 'A snapshot contains the complete state: the key-value data, the client sessions and the configuration.',
      zh: '快照包含完整的状态：值、给客户端的响应和配置。',
    },
    impact: divergence,
    part: 'snapshots',
    step: '5.3',
  },
  'snapshot-sent': {
    source: 'Raft §7',
    says: 'A leader sends a snapshot to a follower that needs entries which the leader has discarded.',
    violation: {
      en: '{} sent no snapshot to a follower that needed one.',
      zh: '{} 没有向需要快照的跟随者发送快照。',
    },
    correct: {
      en: 'If a follower needs entries that the leader has discarded, the leader sends it a snapshot.',
      zh: '跟随者缺少的条目已被丢弃时，领导者发送快照。',
    },
    impact: stuckFollower,
    part: 'snapshots',
    step: '5.3',
    tour: 'joiner-by-snapshot',
  },
  'installs-news': {
    source: 'Raft §7',
    says: 'A snapshot replaces the whole log of a follower if the two conflict, and never rolls back a log or state that is ahead of it.',
    violation: {
      en: '{} lost newer state, or kept a conflicting log, when it received a snapshot.',
      zh: '{} 收到快照时丢掉了更新的状态，或保留了与快照冲突的日志。',
    },
    correct: {
      en: 'A node ignores a snapshot that ends before its last applied entry, and discards a log that conflicts with a snapshot.',
      zh: '快照的末尾早于已应用的条目，节点就忽略它；日志与快照冲突，节点就丢弃日志。',
    },
    impact: divergence,
    part: 'snapshots',
    step: '5.5',
  },
  'installs-own': {
    source: 'etcd/raft, restore',
    says: 'A node installs a snapshot only if the configuration in the snapshot includes that node.',
    violation: {
      en: '{} installed a snapshot whose configuration does not include it.',
      zh: '{} 安装了配置中不包含自己的快照。',
    },
    correct: {
      en: 'A node ignores a snapshot whose configuration does not include that node.',
      zh: '节点忽略配置中不包含自己的快照。',
    },
    impact: splitBrain,
    part: 'membership',
  },
} as const;
