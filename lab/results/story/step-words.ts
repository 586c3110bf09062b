/** The titles and sentences of the steps, by the kind of event. */
import type { NodeId, Status } from '../../formats/history/history.ts';
import type { PartitionResult } from 'porcupine-ts';
import { valueToWrite, type Operation } from '../../formats/history/operations.ts';
import type { TraceLine } from '../../formats/history/trace.ts';
import { answerOf, nodeOf } from '../../check/describe-operation.ts';
import { names, type Text } from './text.ts';

export interface StepWords {
  readonly title: Text;
  readonly says: Text;
  /** The node that answers a client. */
  readonly node?: NodeId;
}

const words = (title: string, says: string, titleZh: string, saysZh: string): StepWords => ({
  title: { en: title, zh: titleZh },
  says: { en: says, zh: saysZh },
});

const valueMax = 24;
const valueText = (value: string | null | undefined): string => {
  if (value === null || value === undefined) return '∅';
  if (value === '') return '""';
  return value.length > valueMax ? `${value.slice(0, valueMax)}…` : value;
};

/** @param others nodes that still lead an earlier term */
export function election(
  node: NodeId,
  term: number,
  votes: readonly NodeId[],
  others: readonly NodeId[],
): StepWords {
  const [voters, still] = [names(votes), stillLeading(others)];
  const vote =
    votes.length === 0
      ? { en: `${node} leads`, zh: '' }
      : {
          en: `${voters.en} ${votes.length === 1 ? 'votes' : 'vote'} for ${node}, which leads`,
          zh: `${voters.zh} 投票给 ${node}。`,
        };
  return words(
    `${node} is elected`,
    `${vote.en} term ${term} from now on.${still.en}`,
    `${node} 当选`,
    `${vote.zh}${node} 从此担任任期 ${term} 的领导者。${still.zh}`,
  );
}

/** By its status, which comes some time after its election. */
export function leadership(node: NodeId, term: number, others: readonly NodeId[]): StepWords {
  const still = stillLeading(others);
  return words(
    `${node} leads`,
    `${node} says that it leads term ${term}.${still.en}`,
    `${node} 是领导者`,
    `${node} 说自己是任期 ${term} 的领导者。${still.zh}`,
  );
}

function stillLeading(others: readonly NodeId[]): Text {
  if (others.length === 0) return { en: '', zh: '' };
  const still = names(others);
  return {
    en: ` ${still.en} still ${others.length === 1 ? 'believes that it leads' : 'believe that they lead'}.`,
    zh: `${still.zh} 仍以为自己是领导者。`,
  };
}

/** @param groups nodes that hear each other, and nobody outside; fewer than two if only some directions are cut */
export function linkChange(
  groups: readonly (readonly NodeId[])[],
  cuts: readonly { readonly from: NodeId; readonly to: NodeId }[],
): StepWords {
  const [first, ...rest] = groups;
  if (cuts.length === 0)
    return words(
      'The links are healed',
      'All nodes hear each other again.',
      '链路恢复',
      '所有节点又能相互收到消息。',
    );
  const title = ['The lab cuts links', '实验室切断链路'] as const;
  if (first !== undefined && rest.length > 0) {
    const [one, others] = [names(first), names(rest.flat())];
    const each = rest.length > 1 ? ' These do not all hear each other either.' : '';
    return words(
      title[0],
      `${one.en} ${first.length === 1 ? 'is' : 'are'} cut off from ${others.en}.${each}`,
      title[1],
      `${one.zh} 与 ${others.zh} 之间不再相通。`,
    );
  }
  const [way] = cuts;
  const more = cuts.length - 1;
  return words(
    title[0],
    `${way?.to} no longer hears ${way?.from}${more > 0 ? `, and ${more} more ways are cut` : ''}.`,
    title[1],
    `${way?.to} 收不到 ${way?.from} 的消息${more > 0 ? `，另有 ${more} 个方向被切断` : ''}。`,
  );
}

export type LifeChange = 'killed' | 'ended' | 'started' | 'paused' | 'resumed';
const changes: Readonly<
  Record<LifeChange, readonly [title: string, says: string, titleZh: string, saysZh: string]>
> = {
  killed: [
    '{} down',
    'The lab ends {}. What is on disk stays.',
    '{} 停止',
    '实验室终止 {}。磁盘上的内容仍在。',
  ],
  ended: ['{} ended', '{} ended, and nobody had asked for it.', '{} 自行结束', '没有谁要求，{} 却停止了。'],
  started: [
    '{} started again',
    'What {} had on disk is all that is left.',
    '{} 重新启动',
    '{} 只剩下磁盘上的内容。',
  ],
  paused: [
    '{} paused',
    'The lab lets {} stand still, silent to the others.',
    '{} 被暂停',
    '实验室让 {} 停顿；其他节点收不到它的消息。',
  ],
  resumed: [
    '{} resumed',
    'The lab lets {} go on, as if no time had passed.',
    '{} 继续运行',
    '实验室让 {} 继续运行，就像时间没有流逝。',
  ],
};

export function nodeChange(change: LifeChange, nodes: readonly NodeId[]): StepWords {
  const who = names(nodes);
  const [title, says, titleZh, saysZh] = changes[change];
  return words(
    title.replace('{}', who.en),
    says.replace('{}', who.en),
    titleZh.replace('{}', who.zh),
    saysZh.replace('{}', who.zh),
  );
}

export function answer(operation: Operation): StepWords {
  return { ...answerWords(operation), node: nodeOf(operation) };
}

function answerWords(operation: Operation): StepWords {
  const { f, key, outcome, completion } = operation;
  const node = nodeOf(operation);
  const value = valueText(valueToWrite(operation));
  if (outcome !== 'ok' || completion?.type !== 'ok') return failureWords(operation, node);
  if (completion.f === 'read') {
    const found = valueText(completion.value);
    return words(
      `${node}: ${key} is ${found}`,
      `A client asks ${node} for ${key}, and ${node} says ${found}.`,
      `${node}：${key} 是 ${found}`,
      `客户端向 ${node} 读 ${key}，${node} 回答 ${found}。`,
    );
  }
  if (f === 'write')
    return words(
      `${key} := ${value}`,
      `A client writes ${value} to ${key}, and ${node} says that it is done.`,
      `${key} := ${value}`,
      `客户端把 ${value} 写入 ${key}，${node} 回答已完成。`,
    );
  const from = valueText(
    operation.invoke.f === 'cas' && operation.invoke.type === 'invoke' ? operation.invoke.value.from : null,
  );
  if (completion.f === 'cas' && completion.value.swapped)
    return words(
      `${key}: ${from} → ${value}`,
      `${node} finds ${from} in ${key}, and replaces it by ${value}.`,
      `${key}：${from} → ${value}`,
      `${node} 在 ${key} 中看到 ${from}，把它换成 ${value}。`,
    );
  const saw = completion.f === 'cas' ? valueText(completion.value.value) : '∅';
  return words(
    `${node}: ${key} is ${saw}`,
    `${node} is to replace ${from} in ${key}, and says that ${saw} is there.`,
    `${node}：${key} 是 ${saw}`,
    `客户端要换掉 ${key} 中的 ${from}，${node} 回答那里是 ${saw}。`,
  );
}

function failureWords(operation: Operation, node: NodeId): StepWords {
  const { key, outcome } = operation;
  const value = valueText(valueToWrite(operation));
  const error = answerOf(operation);
  if (outcome === 'fail')
    return words(
      `${node} refuses ${value}`,
      `A client writes ${value} to ${key}, and ${node} says no (${error}).`,
      `${node} 拒绝 ${value}`,
      `客户端把 ${value} 写入 ${key}，${node} 回答“否”（${error}）。`,
    );
  return words(
    `${key} := ${value}?`,
    `A client writes ${value} to ${key}, and never learns whether it was done.`,
    `${key} := ${value}？`,
    `客户端把 ${value} 写入 ${key}，但不知道是否完成。`,
  );
}

/** The act of a node, by its own line. */
export function actTitle(node: NodeId, line: TraceLine): Text {
  switch (line.raft) {
    case 'vote':
      if (line.vote === node) return { en: `${node} asks for votes`, zh: `${node} 请求选票` };
      return { en: `${node} votes for ${line.vote ?? 'nobody'}`, zh: `${node} 投票给 ${line.vote ?? '空'}` };
    case 'leader':
      return { en: `${node} leads`, zh: `${node} 成为领导者` };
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
      return { en: `${node} starts again`, zh: `${node} 重新启动` };
    case 'install':
      return { en: `${node} installs a snapshot`, zh: `${node} 安装快照` };
    case 'config':
      return { en: `${node} changes its voters`, zh: `${node} 更换投票节点` };
  }
}

/** A mistake without a client: the sentence about it stands beside the steps. */
export function breach(title: Text | undefined, says: Text): StepWords {
  return title === undefined
    ? { title: { en: 'The rule is broken', zh: '违反规则' }, says }
    : { title, says: { en: `${title.en}. That breaks the rule.`, zh: `${title.zh}。这违反了规则。` } };
}

/** An act that is not wrong by itself. */
export function act(title: Text): StepWords {
  return { title, says: { en: `${title.en}.`, zh: `${title.zh}。` } };
}

export function status(node: NodeId, { role, term, appliedIndex }: Status): StepWords {
  const applied = appliedIndex === undefined ? '' : `, and has applied entries up to ${appliedIndex}`;
  const appliedZh = appliedIndex === undefined ? '' : `，已应用到条目 ${appliedIndex}`;
  return words(
    `${node} tells its status`,
    `${node} says that it is a ${role} in term ${term}${applied}.`,
    `${node} 的状态`,
    `${node} 说自己在任期 ${term}，角色是 ${role}${appliedZh}。`,
  );
}

export function standstill(node: NodeId): StepWords {
  return words(
    `${node} stands still`,
    `${node} answers nobody from now on, although nothing holds it.`,
    `${node} 停住不动`,
    `没有任何东西阻止 ${node}，它却从此不再回答任何请求。`,
  );
}

export function symptom(says: Text): StepWords {
  return { title: { en: 'Here it shows', zh: '在此显现' }, says };
}

/** An event that did not come, without a single node to blame. */
export function absence(says: Text): StepWords {
  return { title: { en: 'Still nothing', zh: '仍然没有' }, says };
}

/** The headlines of failures without a known rule, by property. */
const headlines: Readonly<Record<string, Text>> = {
  recovers: {
    en: 'The cluster did not serve in time, although nothing disturbed it.',
    zh: '没有受到任何干扰，集群却没有及时提供服务。',
  },
  available: { en: 'A connected majority served nobody.', zh: '相互连通的多数派没有提供服务。' },
  alive: { en: 'A node ended by itself, or did not come up.', zh: '有节点自行结束，或没有启动。' },
  answers: {
    en: 'A node gave an answer of another shape than the contract words.',
    zh: '有节点的回答不符合契约规定的格式。',
  },
  quorum: {
    en: 'A write was acknowledged that no majority can have heard of.',
    zh: '多数派不可能得知的写得到了确认。',
  },
  'status-promises': {
    en: 'What the nodes say of themselves does not fit together.',
    zh: '各节点对自身状态的说法彼此不符。',
  },
  membership: { en: 'A change of the configuration went wrong.', zh: '配置变更出了错。' },
  'every-voter-counts': {
    en: 'The cluster cannot do without one of its voters.',
    zh: '集群缺了某个投票节点就不能工作。',
  },
  compaction: { en: 'A log or a disk grows without bound.', zh: '日志或磁盘占用无限增长。' },
  budget: { en: 'A node sends its peers far too much.', zh: '有节点向其他节点发送了过多数据。' },
};

export function headline(property: string, key: string | undefined): Text {
  if (property === 'linearizable' && key !== undefined)
    return { en: `The answers about ${key} contradict each other.`, zh: `关于 ${key} 的回答自相矛盾。` };
  return (
    headlines[property] ?? { en: `The promise “${property}” was broken.`, zh: `承诺“${property}”被违反。` }
  );
}

type Anomaly = NonNullable<PartitionResult['violation']>['anomaly'];

/** The checker's findings, which begin its sentences. */
const anomalies: Readonly<Record<Anomaly, string>> = {
  'stale read': '读到了旧值',
  'lost update': '丢失了更新',
  'new then old': '先读到新值，后读到旧值',
  phantom: '出现了从未写入的值',
  'aborted read': '出现了已被拒绝的写',
  'contradicting answer': '的回答自相矛盾',
  'two swaps from one value': '同一个值被换掉了两次',
  'circular swaps': '的交换首尾相接',
  'read from the future': '读到了尚未写入的值',
  'no order': '的回答排不出任何顺序',
};

/** A sentence of the verdict, which is English, beside its gist in Chinese. */
export function finding(property: string, key: string | undefined, en: string): Text {
  const found = Object.entries(anomalies).find(([anomaly]) =>
    en.toLowerCase().startsWith(`${anomaly} on key`),
  );
  return { en, zh: found === undefined ? headline(property, key).zh : `键 ${key} 上${found[1]}。` };
}
