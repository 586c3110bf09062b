/** The sentence, in English and Chinese, for each kind of step in the explanation of a failure. */
import { isLinearizability } from '../../check/properties/linearizable-writes.ts';
import type { NodeId, Status } from '../../formats/history/history.ts';
import type { PartitionResult } from 'porcupine-ts';
import { valueToWrite, type Operation } from '../../formats/history/operations.ts';
import type { TraceLine } from '../../formats/history/trace.ts';
import { describeResult, nodeOf } from '../../check/describe-operation.ts';
import { legible } from '../../check/format.ts';
import { withValueNames } from '../../check/value-names.ts';
import { names, type Text } from './text.ts';

export interface StepText {
  readonly sentence: Text;
  /** The node that responded to the client, if the step is a client operation. */
  readonly node?: NodeId;
}

const bilingualStep = (en: string, zh: string): StepText => ({ sentence: { en, zh } });

/** @param others nodes that still consider themselves leader of an earlier term */
export function election(
  node: NodeId,
  term: number,
  votes: readonly NodeId[],
  others: readonly NodeId[],
): StepText {
  const [voters, still] = [names(votes), stillLeading(others)];
  const vote =
    votes.length === 0
      ? { en: `${node} becomes`, zh: '' }
      : {
          en: `${voters.en} ${votes.length === 1 ? 'votes' : 'vote'} for ${node}, which becomes`,
          zh: `${voters.zh} 投票给 ${node}。`,
        };
  return bilingualStep(
    `${vote.en} leader of term ${term}.${still.en}`,
    `${vote.zh}${node} 成为任期 ${term} 的领导者。${still.zh}`,
  );
}

/**
 * Describes an election that no trace shows. It is known only because the node later reported itself as
 * leader.
 */
export function leadership(node: NodeId, term: number, others: readonly NodeId[]): StepText {
  const still = stillLeading(others);
  return bilingualStep(
    `${node} reports that it is leader of term ${term}.${still.en}`,
    `${node} 报告自己是任期 ${term} 的领导者。${still.zh}`,
  );
}

function stillLeading(others: readonly NodeId[]): Text {
  if (others.length === 0) return { en: '', zh: '' };
  const still = names(others);
  return {
    en: ` ${still.en} still ${others.length === 1 ? 'considers itself leader' : 'consider themselves leaders'}.`,
    zh: `${still.zh} 仍以为自己是领导者。`,
  };
}

/**
 * Describes a network partition, or the healing of the network if `cuts` is empty.
 * @param groups the sides of the partition. If all nodes are still connected despite the cuts, there is at
 * most one group
 */
export function linkChange(
  groups: readonly (readonly NodeId[])[],
  cuts: readonly { readonly from: NodeId; readonly to: NodeId }[],
): StepText {
  const [first, ...rest] = groups;
  if (cuts.length === 0)
    return bilingualStep('All nodes can reach each other again.', '所有节点又能相互收到消息。');
  if (first !== undefined && rest.length > 0) {
    const [side, others] = [names(first), names(rest.flat())];
    const each = rest.length > 1 ? ' Those nodes are also partitioned among themselves.' : '';
    return bilingualStep(
      `${side.en} ${first.length === 1 ? 'is' : 'are'} partitioned from ${others.en}.${each}`,
      `${side.zh} 与 ${others.zh} 之间不再相通。`,
    );
  }
  const [way] = cuts;
  const more = cuts.length - 1;
  return bilingualStep(
    `Messages from ${way?.from} no longer reach ${way?.to}${more > 0 ? `, and ${more} more one-way ${more === 1 ? 'link is' : 'links are'} cut` : ''}.`,
    `${way?.to} 收不到 ${way?.from} 的消息${more > 0 ? `，另有 ${more} 个方向被切断` : ''}。`,
  );
}

/** The ways in which a node goes down. */
export const crashes = ['killed', 'lost-power', 'killed-with-failed-disk', 'ended'] as const;
export type NodeStateChange =
  | (typeof crashes)[number]
  | 'started'
  | 'start-failed'
  | 'paused'
  | 'resumed'
  | 'installed'
  | 'damaged'
  | 'disk-stalled'
  | 'disk-failed';
const changes: Readonly<Record<NodeStateChange, readonly [en: string, zh: string]>> = {
  killed: ['The lab kills {}. Data on disk is kept.', 'Raft Lab 终止 {}。磁盘上的数据保留。'],
  'lost-power': [
    'The lab cuts the power of {}. Writes that were not flushed to disk are lost.',
    'Raft Lab 切断 {} 的电源。尚未刷盘的写入丢失。',
  ],
  'killed-with-failed-disk': [
    'The lab kills {} after the disk failure. Writes that were not flushed to disk are lost.',
    '磁盘故障之后，Raft Lab 终止 {}。尚未刷盘的写入丢失。',
  ],
  installed: ['{} installs a snapshot from the leader.', '{} 安装领导者发来的快照。'],
  damaged: ['The lab damages the files of {} while it is down.', 'Raft Lab 在 {} 停机期间损坏它的文件。'],
  'disk-stalled': [
    'The lab stalls the disk of {}. Writes do not reach the disk, and flushes block.',
    'Raft Lab 让 {} 的磁盘停顿。写入无法落盘，刷盘会阻塞。',
  ],
  'disk-failed': ['The lab makes the disk of {} reject every write.', 'Raft Lab 让 {} 的磁盘拒绝所有写入。'],
  ended: ['{} exited unexpectedly.', '{} 意外退出。'],
  started: ['The lab restarts {}. Only the state on disk is left.', '{} 重新启动，只剩下磁盘上的状态。'],
  'start-failed': ['{} fails to start.', '{} 启动失败。'],
  paused: [
    'The lab pauses {}. A paused node sends no messages.',
    'Raft Lab 暂停 {}。暂停的节点不发送任何消息。',
  ],
  resumed: ['The lab resumes {}.', 'Raft Lab 让 {} 恢复运行。'],
};

export function nodeChange(change: NodeStateChange, nodes: readonly NodeId[]): StepText {
  const who = names(nodes);
  const [sentence, sentenceZh] = changes[change];
  return bilingualStep(sentence.replace('{}', who.en), sentenceZh.replace('{}', who.zh));
}

/** @param evidence the operations whose long values have names */
export function response(operation: Operation, evidence: readonly Operation[] = []): StepText {
  const { en, zh } = responseText(operation).sentence;
  return {
    ...bilingualStep(withValueNames(en, evidence), withValueNames(zh, evidence)),
    node: nodeOf(operation),
  };
}

function responseText(operation: Operation): StepText {
  const { f, outcome, completion } = operation;
  const key = legible(operation.key);
  const node = nodeOf(operation);
  const value = legible(valueToWrite(operation));
  if (outcome !== 'ok' || completion?.type !== 'ok') return failureText(operation, node);
  if (completion.f === 'read') {
    const found = legible(completion.value);
    return bilingualStep(
      `A client reads ${key} from ${node} and gets ${found}.`,
      `客户端向 ${node} 读 ${key}，${node} 返回 ${found}。`,
    );
  }
  if (f === 'write')
    return bilingualStep(
      `A client writes ${value} to ${key}, and ${node} acknowledges the write.`,
      `客户端把 ${value} 写入 ${key}，${node} 确认写入成功。`,
    );
  const from = legible(
    operation.invoke.f === 'cas' && operation.invoke.type === 'invoke' ? operation.invoke.value.from : null,
  );
  if (completion.f === 'cas' && completion.value.swapped)
    return bilingualStep(
      `A compare-and-set at ${node} changes ${key} from ${from} to ${value}.`,
      `${node} 上的比较并交换把 ${key} 从 ${from} 改为 ${value}。`,
    );
  const found = completion.f === 'cas' ? completion.value.value : undefined;
  // A node need not report which value it found. `null` is different: the node reported that the key is absent.
  if (found === undefined)
    return bilingualStep(
      `A compare-and-set at ${node} expects ${from} in ${key}, but ${node} reports a mismatch.`,
      `${node} 上的比较并交换期望 ${key} 是 ${from}，但 ${node} 报告不匹配。`,
    );
  const saw = legible(found);
  return bilingualStep(
    `A compare-and-set at ${node} expects ${from} in ${key}, but finds ${saw}.`,
    `${node} 上的比较并交换期望 ${key} 是 ${from}，实际却是 ${saw}。`,
  );
}

function failureText(operation: Operation, node: NodeId): StepText {
  const { outcome } = operation;
  const key = legible(operation.key);
  const value = legible(valueToWrite(operation));
  const error = describeResult(operation);
  if (outcome === 'fail')
    return bilingualStep(
      `A client writes ${value} to ${key}, and ${node} rejects the write (${error}).`,
      `客户端把 ${value} 写入 ${key}，${node} 拒绝了这次写入（${error}）。`,
    );
  return bilingualStep(
    `A client writes ${value} to ${key}, but the outcome is unknown.`,
    `客户端把 ${value} 写入 ${key}，但结果未知。`,
  );
}

/** Returns the title for an event from a node's trace. */
export function traceEventTitle(node: NodeId, line: TraceLine): Text {
  switch (line.raft) {
    case 'vote':
      if (line.vote === node) return { en: `${node} requests votes`, zh: `${node} 请求选票` };
      return {
        en: `${node} votes for ${line.vote ?? 'no candidate'}`,
        zh: `${node} 投票给 ${line.vote ?? '空'}`,
      };
    case 'leader':
      return { en: `${node} becomes leader`, zh: `${node} 成为领导者` };
    case 'commit':
      return { en: `${node} commits entry ${line.index}`, zh: `${node} 提交条目 ${line.index}` };
    case 'ack':
      return { en: `${node} acknowledges entry ${line.index}`, zh: `${node} 确认条目 ${line.index}` };
    case 'append':
      return { en: `${node} appends entry ${line.index}`, zh: `${node} 追加条目 ${line.index}` };
    case 'truncate':
      return { en: `${node} deletes entry ${line.index}`, zh: `${node} 删除条目 ${line.index}` };
    case 'apply':
      return { en: `${node} applies entry ${line.index}`, zh: `${node} 应用条目 ${line.index}` };
    case 'start':
      return { en: `${node} restarts`, zh: `${node} 重新启动` };
    case 'install':
      return { en: `${node} installs a snapshot`, zh: `${node} 安装快照` };
    case 'config':
      return { en: `${node} changes its configuration`, zh: `${node} 变更配置` };
  }
}

/**
 * Describes a violation that involves no client. With a `title`, the step omits the detailed `sentence`,
 * which the report already shows below the steps.
 */
export function violation(title: Text | undefined, sentence: Text): StepText {
  return title === undefined
    ? { sentence }
    : { sentence: { en: `${title.en}. This violates the rule.`, zh: `${title.zh}。这违反了规则。` } };
}

/** Describes a node's action that is not itself a violation. */
export function nodeAction(title: Text): StepText {
  return { sentence: { en: `${title.en}.`, zh: `${title.zh}。` } };
}

export function status(node: NodeId, { role, term, appliedIndex }: Status): StepText {
  const applied = appliedIndex === undefined ? '' : `, and has applied entries up to ${appliedIndex}`;
  const appliedZh = appliedIndex === undefined ? '' : `，已应用到条目 ${appliedIndex}`;
  return bilingualStep(
    `${node} reports the role ${role} in term ${term}${applied}.`,
    `${node} 报告自己处于任期 ${term}，角色是 ${role}${appliedZh}。`,
  );
}

export function stall(node: NodeId): StepText {
  return bilingualStep(
    `${node} stops responding, although no fault affects it.`,
    `${node} 没有受到故障影响，却不再响应任何请求。`,
  );
}

export function quietPhase(nodes: readonly NodeId[]): StepText {
  return bilingualStep(
    `The faults and the clients stop. The majority ${nodes.join(', ')} is connected.`,
    `故障和客户端都已停止，多数派 ${nodes.join('、')} 相互连通。`,
  );
}

/**
 * A one-sentence summary of the failure of each property. It is used unless the property itself observed a rule's violation.
 */
const headlines: Readonly<Record<string, Text>> = {
  recovers: {
    en: 'The cluster did not serve requests in time, although no fault was active.',
    zh: '没有任何故障，集群却没有及时提供服务。',
  },
  converges: {
    en: 'A connected majority did not converge under one leader.',
    zh: '相互连通的多数派没有在同一个领导者下达成一致。',
  },
  available: { en: 'A connected majority served no requests.', zh: '相互连通的多数派没有提供服务。' },
  alive: { en: 'A node exited unexpectedly or failed to start.', zh: '有节点意外退出或启动失败。' },
  answers: {
    en: 'A node sent a response that does not match the format in the contract.',
    zh: '有节点的响应不符合契约规定的格式。',
  },
  quorum: {
    en: 'A write was acknowledged although it cannot have reached a majority.',
    zh: '一次写入不可能到达多数派，却得到了确认。',
  },
  'status-promises': {
    en: 'The statuses that the nodes report are inconsistent.',
    zh: '各节点报告的状态不一致。',
  },
  messages: {
    en: 'A message between the nodes violates a Raft rule.',
    zh: '节点之间的消息违反了 Raft 规则。',
  },
  membership: { en: 'A membership change was handled incorrectly.', zh: '配置变更出了错。' },
  'every-voter-counts': {
    en: 'The cluster stops working when one particular voter is unreachable.',
    zh: '集群缺了某个投票节点就不能工作。',
  },
  compaction: { en: 'A node’s log or disk usage grows without bound.', zh: '日志或磁盘占用无限增长。' },
  budget: { en: 'A node sends far too much data to its peers.', zh: '有节点向其他节点发送了过多数据。' },
};

export function headline(property: string, key: string | undefined): Text {
  if (isLinearizability(property) && key !== undefined)
    return {
      en: `The operations on ${legible(key)} are not linearizable.`,
      zh: `对 ${legible(key)} 的操作不满足线性一致性。`,
    };
  if (property === 'quorum' && key === undefined)
    return {
      en: 'A membership change succeeded although it cannot have reached the majorities that it needs.',
      zh: '一次配置变更不可能到达它所需的多数派，却成功了。',
    };
  return (
    headlines[property] ?? { en: `The property “${property}” was violated.`, zh: `违反了性质“${property}”。` }
  );
}

export function differentStates(nodes: readonly NodeId[], index: number): Text {
  const { en, zh } = names([...new Set(nodes)]);
  return {
    en: `${en} reported different states at applied index ${index}.`,
    zh: `${zh} 在已应用索引 ${index} 处报告了不同的状态。`,
  };
}

type Anomaly = NonNullable<PartitionResult['violation']>['anomaly'];

/** The Chinese text for each kind of linearizability anomaly. */
const anomalies: Readonly<Record<Anomaly, string>> = {
  'stale read': '读到了旧值',
  'lost update': '丢失了更新',
  'new then old': '先读到新值，后读到旧值',
  phantom: '出现了从未写入的值',
  'aborted read': '出现了已被拒绝的写',
  'contradicting answer': '的响应自相矛盾',
  'two swaps from one value': '同一个值被换掉了两次',
  'circular swaps': '的交换构成循环',
  'read from the future': '读到了尚未写入的值',
  'no order': '的操作不存在合法的顺序',
};

/** Pairs the English evidence summary with a short Chinese equivalent. */
export function finding(property: string, key: string | undefined, en: string, anomaly?: Anomaly): Text {
  return {
    en,
    zh: anomaly === undefined ? headline(property, key).zh : `键 ${legible(key)} 上${anomalies[anomaly]}。`,
  };
}
