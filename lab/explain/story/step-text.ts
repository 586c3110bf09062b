/** The sentence, in English and Chinese, for each kind of step in the explanation of a failure. */
import type { NodeId, Status } from '../../formats/history/history.ts';
import { hasWritten, valueToWrite, type Operation } from '../../formats/history/operations.ts';
import { describeResult, nodeOf } from '../../check/describe-operation.ts';
import { legible } from '../../check/format.ts';
import { withValueNames } from '../../check/value-names.ts';
import type { Call, RpcResponse } from '../../formats/history/rpc.ts';
import { describeRequest, describeResponse } from './message-text.ts';
import { names, timeOf, untranslated, type Text } from './text.ts';

export interface StepText {
  readonly sentence: Text;
  /** The same in a few words, for the node's lane in the diagram. By default, the sentence. */
  readonly label?: Text | undefined;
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
  const ballot =
    votes.length === 0
      ? { en: `${node} becomes`, zh: '' }
      : {
          en: `${voters.en} ${votes.length === 1 ? 'votes' : 'vote'} for ${node}, which becomes`,
          zh: `${voters.zh} 投票给 ${node}。`,
        };
  return {
    ...bilingualStep(
      `${ballot.en} leader of term ${term}.${still.en}`,
      `${ballot.zh}${node} 成为任期 ${term} 的领导者。${still.zh}`,
    ),
    label: leaderLabel(term),
  };
}

/**
 * Describes an election that no trace shows. It is known only because the node later reported itself as
 * leader.
 */
export function leadership(node: NodeId, term: number, others: readonly NodeId[]): StepText {
  const still = stillLeading(others);
  return {
    ...bilingualStep(
      `${node} reports that it is leader of term ${term}.${still.en}`,
      `${node} 报告自己是任期 ${term} 的领导者。${still.zh}`,
    ),
    label: leaderLabel(term),
  };
}

function leaderLabel(term: number): Text {
  return { en: `leader of term ${term}`, zh: `任期 ${term} 的领导者` };
}

function stillLeading(others: readonly NodeId[]): Text {
  if (others.length === 0) return { en: '', zh: '' };
  const still = names(others);
  return {
    en: ` ${still.en} still ${others.length === 1 ? 'considers itself leader' : 'consider themselves leaders'}.`,
    zh: `${still.zh} 仍以为自己是领导者。`,
  };
}

const changes = {
  installed: ['{} installs a snapshot from the leader.', '{} 安装领导者发来的快照。'],
  damaged: ['The lab damages the files of {} while it is down.', 'Raft Lab 在 {} 停机期间损坏它的文件。'],
  exit: ['{} exits.', '{} 退出。'],
  'start-failed': ['The lab starts {}, which fails.', 'Raft Lab 启动 {}，但启动失败。'],
} as const;

export function nodeChange(change: keyof typeof changes, node: NodeId): StepText {
  const [en, zh] = changes[change];
  return bilingualStep(en.replace('{}', node), zh.replace('{}', node));
}

/** @param evidence the operations whose long values have names */
export function response(operation: Operation, evidence: readonly Operation[] = []): StepText {
  const named = ({ en, zh }: Text): Text => ({
    en: withValueNames(en, evidence),
    zh: withValueNames(zh, evidence),
  });
  return {
    sentence: named(responseText(operation).sentence),
    label: named(requestLabel(operation)),
    node: nodeOf(operation),
  };
}

/** Adds the start of a request, whose step stands at its end. */
export function withStart(step: StepText, ns: number): StepText {
  const { en, zh } = step.sentence;
  return {
    ...step,
    sentence: { en: `${en} The request was sent at ${timeOf(ns)}.`, zh: `${zh}请求在 ${timeOf(ns)} 发出。` },
  };
}

const requestNames = { read: '读', write: '写', append: '追加', cas: '比较并交换' } as const;

function requestLabel(operation: Operation): Text {
  const { f, key, outcome, completion } = operation;
  const isRead = completion?.type === 'ok' && completion.f === 'read';
  const what = `${legible(key)} ${isRead ? `→ ${legible(completion.value)}` : `← ${legible(valueToWrite(operation))}`}`;
  const [en, zh] =
    isRead || hasWritten(completion)
      ? ['', '']
      : outcome === 'info'
        ? [' (unknown)', '（未知）']
        : [' (rejected)', '（被拒绝）'];
  return { en: `${f} ${what}${en}`, zh: `${requestNames[f]} ${what}${zh}` };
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
  if (f === 'append')
    return bilingualStep(
      `A client appends ${value} to ${key}, and ${node} acknowledges that.`,
      `客户端把 ${value} 追加到 ${key}，${node} 确认追加成功。`,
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
  const [verb, zh] = operation.f === 'append' ? ['appends', '追加到'] : ['writes', '写入'];
  if (outcome === 'fail')
    return bilingualStep(
      `A client ${verb} ${value} to ${key}, and ${node} rejects the write (${error}).`,
      `客户端把 ${value} ${zh} ${key}，${node} 拒绝了这次写入（${error}）。`,
    );
  return bilingualStep(
    `A client ${verb} ${value} to ${key} at ${node}, but the outcome is unknown.`,
    `客户端通过 ${node} 把 ${value} ${zh} ${key}，但结果未知。`,
  );
}

export function vote(node: NodeId, candidate: NodeId | null, term: number): StepText {
  return bilingualStep(
    `${node} votes for ${candidate === node ? 'itself' : (candidate ?? 'no candidate')} in term ${term}.`,
    `${node} 在任期 ${term} 投票给 ${candidate ?? '空'}。`,
  );
}

export const givesUp = bilingualStep('The lab stops waiting for progress.', 'Raft Lab 不再等待进展。');

/** @param fields are quoted unless they are absent or empty */
export function status(
  node: NodeId,
  reported: Status,
  fields: readonly (keyof Status)[] = ['appliedIndex'],
): StepText {
  const { role, term } = reported;
  const values = fields.flatMap((field) => {
    const value = [reported[field] ?? []].flat().join('+');
    return value === '' ? [] : `${field} ${value}`;
  });
  const { en, zh } = names(values);
  const [quoted, quotedZh] = values.length === 0 ? ['', ''] : [`, with ${en}`, `，${zh}`];
  return bilingualStep(
    `${node} reports the role ${role} in term ${term}${quoted}.`,
    `${node} 报告自己处于任期 ${term}，角色是 ${role}${quotedZh}。`,
  );
}

export function request(from: NodeId, to: NodeId, call: Call): StepText {
  const { type, term } = call;
  const entries =
    call.type === 'AppendEntries'
      ? `，含索引 ${call.prevLogIndex} 之后的 ${call.entries.length} 个条目，提交索引为 ${call.leaderCommit}`
      : '';
  return {
    ...bilingualStep(
      `${from} sends ${to} ${describeRequest(call)}.`,
      `${from} 向 ${to} 发送任期 ${term} 的 ${type}${entries}。`,
    ),
    label: untranslated(type),
  };
}

export function peerResponse(from: NodeId, to: NodeId, call: Call, answer: RpcResponse): StepText {
  const agrees = answer.voteGranted ?? answer.success;
  const says = {
    en: describeResponse(answer, call),
    zh: `任期 ${answer.term}${agrees === undefined ? '' : agrees ? '，同意' : '，拒绝'}`,
  };
  return {
    ...bilingualStep(
      `${from} responds to ${call.type} term ${call.term} from ${to}: ${says.en}.`,
      `${from} 响应 ${to} 在任期 ${call.term} 的 ${call.type}：${says.zh}。`,
    ),
    label: says,
  };
}

export function rejectedChange(node: NodeId, voters: readonly NodeId[]): StepText {
  const { en, zh } = names(voters.toSorted());
  return bilingualStep(
    `${node} rejects a request to make ${en} the voters.`,
    `${node} 拒绝了把投票节点改为 ${zh} 的请求。`,
  );
}

export function digest(node: NodeId, appliedIndex: number): StepText {
  return bilingualStep(
    `${node} reports the hash of its state at applied index ${appliedIndex}.`,
    `${node} 报告它在已应用索引 ${appliedIndex} 处的状态哈希。`,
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
