/** The rules of state that survives a restart. */
import { durableLog, durableVotes } from './causes.ts';
import { lostInCrash, twoLeaders } from './impacts.ts';

export const persistenceRules = {
  'term-remembered': {
    source: 'Raft, figure 2',
    says: 'A term in which a node has acted survives a crash.',
    violation: { en: '{} lost its current term in a restart.', zh: '{} 重启后忘记了自己的任期。' },
    correct: {
      en: 'A node writes its term to disk before it sends any message in that term, and reads it back at startup.',
      zh: '节点先把任期写入磁盘，再发送该任期的消息；启动时读回任期。',
    },
    impact: twoLeaders,
    part: 'persistence',
    step: '3.2',
    // A cluster run can show that a node lost state in a restart. The run cannot show whether the node
    // persisted that state too late or not at all, so both are possible causes.
    causes: durableVotes,
    expected: 'a term that never decreases',
    needsRestart: true,
    showsInOwnStatuses: true,
  },
  'votes-remembered': {
    source: 'Raft, figure 2',
    says: 'A vote that a node has granted survives a crash.',
    violation: { en: '{} lost its vote in a restart.', zh: '{} 重启后忘记了自己投的票。' },
    correct: {
      en: 'A node writes its vote to disk before it grants it, and reads it back at startup.',
      zh: '节点先把选票写入磁盘，再投出去；启动时读回它。',
    },
    impact: twoLeaders,
    part: 'persistence',
    step: '3.3',
    causes: durableVotes,
    expected: 'at most one vote per term',
    messageClause: ', although it had voted in that term before a restart',
    tour: 'split-vote',
    isSoundAfterGap: true,
    restrictsVotes: true,
    needsRestart: true,
  },
  'log-remembered': {
    source: 'Raft, figure 2',
    says: 'Log entries that a node has acknowledged survive a crash.',
    violation: { en: '{} lost log entries in a restart.', zh: '{} 重启后丢失了日志条目。' },
    correct: {
      en: 'A node flushes entries to disk before it acknowledges them, so it still has them after a restart.',
      zh: '节点先把条目刷入磁盘，再确认；重启之后它们仍在。',
    },
    impact: lostInCrash,
    part: 'persistence',
    step: '3.2',
    causes: durableLog,
    needsRestart: true,
  },
  'snapshot-remembered': {
    source: 'Raft §7',
    says: 'A snapshot survives a crash once the node has acknowledged it, or has discarded the entries that it covers.',
    violation: { en: '{} lost its snapshot in a restart.', zh: '{} 重启后丢失了快照。' },
    correct: {
      en: 'A node writes a snapshot to disk before it acknowledges it or discards the entries that it covers, and reads it back at startup.',
      zh: '节点先把快照写入磁盘，再确认它或删除它覆盖的条目；启动时读回快照。',
    },
    impact: lostInCrash,
    part: 'snapshots',
    step: '5.3',
    causes: durableLog,
    needsRestart: true,
    showsInResponses: true,
  },
  'durable-before-said': {
    source: 'Raft, figure 2',
    says: 'A node updates its persistent state on disk before it sends a message that depends on that state.',
    violation: {
      en: '{} sent a message that depended on state which was not yet on disk.',
      zh: '{} 发送的消息依赖于尚未写入磁盘的状态。',
    },
    correct: {
      en: 'A node writes its state to disk first, and responds afterwards.',
      zh: '节点先写磁盘，再响应。',
    },
    impact: lostInCrash,
    part: 'persistence',
    step: '3.2',
    causes: [...durableVotes, ...durableLog],
  },
  'crash-consistency': {
    source: 'Raft, figure 2',
    says: 'A node restarts with everything that it has acknowledged, whichever write or flush a crash or a disk error interrupts.',
    violation: {
      en: '{} did not recover from a crash between two file operations.',
      zh: '{} 未能从两次文件操作之间的崩溃中恢复。',
    },
    correct: {
      en: 'A node orders its writes and flushes so that it can restart after a crash at any point.',
      zh: '节点安排好写入和刷盘的顺序，使得在任何时刻崩溃后都能重启。',
    },
    impact: lostInCrash,
    part: 'persistence',
    step: '3.4',
  },
} as const;
