/** The rules of the state machine and its clients. */
import { stateMachineSafety } from './causes.ts';
import { divergence, repeatedWrite, staleRead, stuckClients } from './impacts.ts';

export const clientRules = {
  'applied-in-order': {
    source: 'Raft, figure 2',
    says: 'A node applies committed entries in log order, each exactly once.',
    violation: {
      en: '{} applied entries twice, or before they were committed.',
      zh: '{} 重复应用了条目，或在提交之前就应用了它。',
    },
    correct: {
      en: 'A node applies each committed entry once, in log order.',
      zh: '节点按日志的顺序应用已提交的条目，每条一次。',
    },
    impact: divergence,
    part: 'replication',
    step: '2.3',
  },
  'equal-applied-hash': {
    source: 'Raft §5.4.3',
    says: 'Nodes that have applied the same entries have the same state.',
    violation: {
      en: '{} has a different state than other nodes that applied the same entries.',
      zh: '{} 与应用了相同条目的节点状态不同。',
    },
    correct: {
      en: 'The state depends only on the applied entries, so it is the same on every node.',
      zh: '状态只取决于条目，所以在各处都相同。',
    },
    impact: divergence,
    part: 'replication',
    step: '2.3',
    causes: stateMachineSafety,
  },
  'retries-once': {
    source: 'thesis §6.3',
    says: 'A command that a client retries takes effect only once, and gets the same response as the first time.',
    violation: {
      en: '{} applied a command again when a client retried it.',
      zh: '{} 让客户端重复发送的命令再次生效。',
    },
    correct: {
      en: 'A node stores its last response to each client, and returns that response for a retry.',
      zh: '节点保存给每个客户端的最后一次响应，客户端重试时直接返回它。',
    },
    impact: repeatedWrite,
    part: 'exactly-once',
    step: '5.1',
    tour: 'lost-acknowledgement',
  },
  'no-means-never': {
    source: 'docs/reference/contract.md',
    says: 'A node reports a write as failed only if that write can never be committed.',
    violation: {
      en: '{} reported a failure for a write that took effect.',
      zh: '{} 对已生效的写入返回了失败。',
    },
    correct: {
      en: 'A node reports a definite failure only if the command is in no log. Otherwise it reports an unknown outcome.',
      zh: '只有命令不在任何日志里时，节点才返回明确的失败；否则返回结果未知。',
    },
    impact: repeatedWrite,
    part: 'replication',
    step: '2.6',
    showsInResponses: true,
  },
  'clients-answered': {
    source: 'docs/reference/contract.md',
    says: 'Once a node knows the outcome of a request, or that it cannot serve it, it responds to the client, even if the node is no longer the leader.',
    violation: {
      en: '{} never responded to a client, although it knew the outcome.',
      zh: '{} 已知结果，却一直没有响应客户端。',
    },
    correct: {
      en: 'A node responds to every waiting client, even after it has lost its leadership.',
      zh: '节点响应每个仍在等待的客户端，失去领导权之后也一样。',
    },
    impact: stuckClients,
    part: 'replication',
    step: '2.6',
  },
  'leader-serves': {
    source: 'Raft §8',
    says: 'A node that wins an election sends heartbeats, and accepts commands from clients.',
    violation: {
      en: '{} accepted no commands, although it was the leader.',
      zh: '{} 是领导者，却不接受命令。',
    },
    correct: {
      en: 'A leader appends the commands of clients to its log, and replicates them.',
      zh: '领导者把客户端的命令追加到日志，并发送给其他节点。',
    },
    impact: stuckClients,
    part: 'replication',
    step: '2.1',
  },
  'reads-need-round': {
    source: 'thesis §6.4',
    says: 'Before it serves a read, a leader confirms with a majority that it is still the leader.',
    violation: {
      en: '{} served a read without confirming that it was still the leader.',
      zh: '{} 没有确认自己仍是领导者就响应了读请求。',
    },
    correct: {
      en: 'A leader first sends a heartbeat, and serves the read only after a majority has responded.',
      zh: '领导者先发送心跳，多数派响应之后才处理读请求。',
    },
    impact: staleRead,
    part: 'reads',
    step: '4.3',
    tour: 'paused-leader',
  },
  'reads-need-own-term': {
    source: 'thesis §6.4',
    says: 'A leader serves no read until it has committed an entry of its own term.',
    violation: {
      en: '{} served a read before an entry of its term was committed.',
      zh: '{} 在自己任期的条目提交之前就响应了读请求。',
    },
    correct: {
      en: 'A new leader first commits an entry of its own term. Until then, it does not know the latest commit index.',
      zh: '新领导者先提交一个自己任期的条目：在此之前，它不知道已提交到哪里。',
    },
    impact: staleRead,
    part: 'reads',
    step: '2.5',
  },
  'reads-wait-for-applying': {
    source: 'thesis §6.4',
    says: 'A node serves a read only after it has applied every entry that was committed when the read arrived.',
    violation: {
      en: '{} served a read before it had applied all committed entries.',
      zh: '{} 还没应用已提交的条目就响应了读请求。',
    },
    correct: {
      en: 'A node records the commit index when a read arrives, and responds once it has applied the log up to that index.',
      zh: '节点在读到来时记下提交索引，应用到那里之后再响应。',
    },
    impact: staleRead,
    part: 'reads',
    step: '4.4',
  },
} as const;
