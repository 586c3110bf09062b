/** The headline of a failed run: what went wrong, in plain words and without a cause. */
import type { Evidence } from '../../check/evidence.ts';
import type { Operation } from '../../formats/history/operations.ts';
import type { Facts } from '../../check/facts/facts.ts';
import { type Text, names } from './text.ts';
import { damageBefore, intolerance } from '../../check/damage.ts';
import { dataLossIn } from '../../check/diagnosis/data-loss.ts';
import { isLinearizability } from '../../check/properties/linearizable-writes.ts';
import { legible } from '../../check/format.ts';
import { nodeOf } from '../../check/describe-operation.ts';
import type { NodeId, Status } from '../../formats/history/history.ts';

/**
 * Returns undefined if the evidence shows neither wrong data nor a crash.
 * @param core the client operations in the evidence
 */
export function harmIn(
  property: string,
  evidence: Evidence,
  core: readonly Operation[],
  facts: Facts,
): Text | undefined {
  if (damageBefore(evidence, facts).length > 0) return { en: intolerance, zh: '集群不能容忍文件损坏' };
  const key = core[0]?.key;
  if (evidence.anomaly === undefined || key === undefined)
    return ['alive', 'core'].includes(property)
      ? crashIn(evidence, facts)
      : differentStatesIn(evidence, facts);
  if (evidence.harm === 'repeated-write')
    return {
      en: `An append to ${legible(key)} took effect twice.`,
      zh: `对 ${legible(key)} 的一次追加生效了两次。`,
    };
  // Other nodes may still have the write.
  const stale = staleOperation(evidence, core);
  const [where, whereZh] =
    stale === undefined ? ['', ''] : [` at ${nodeOf(stale)}`, `在 ${nodeOf(stale)} 上`];
  const loss =
    evidence.harm === 'lost-write'
      ? {
          en: `An acknowledged write to ${legible(key)} is lost${where}.`,
          zh: `对 ${legible(key)} 的一次已确认的写入${whereZh}丢失了。`,
        }
      : undefined;
  return (
    lostWritesWith(key, facts) ?? loss ?? oldValueIn(evidence, core) ?? wrongResponses(evidence.anomaly, key)
  );
}

function lostWritesWith(shownKey: string, facts: Facts): Text | undefined {
  const { losses = [], isComplete = true } = dataLossIn(facts) ?? {};
  const keys = new Set(losses.map(({ key }) => key));
  if (!keys.has(shownKey)) return undefined;
  const nodes = names([...new Set(losses.map(({ node }) => node))].toSorted());
  return {
    en: `${isComplete ? '' : 'At least '}${keys.size} acknowledged ${keys.size === 1 ? 'write is' : 'writes are'} lost, as reads from ${nodes.en} show.`,
    zh: `从 ${nodes.zh} 读取的结果表明，${isComplete ? '' : '至少 '}${keys.size} 次已确认的写入丢失了。`,
  };
}

/** Returns the operation that saw a value which had been replaced before it began. */
export function staleOperation({ anomaly }: Evidence, core: readonly Operation[]): Operation | undefined {
  if (anomaly !== 'stale read' && anomaly !== 'new then old' && anomaly !== 'lost update') return undefined;
  const last = core.toSorted((a, b) => a.invoke.index - b.invoke.index).at(-1);
  return last?.outcome === 'ok' && last.f !== 'write' ? last : undefined;
}

function oldValueIn(evidence: Evidence, core: readonly Operation[]): Text | undefined {
  const stale = staleOperation(evidence, core);
  if (stale === undefined) return undefined;
  const [node, key] = [nodeOf(stale), legible(stale.key)];
  if (stale.completion?.f !== 'read')
    return {
      en: `A compare-and-set at ${node} used an old value of ${key}.`,
      zh: `${node} 上的比较并交换使用了 ${key} 的旧值。`,
    };
  return stale.completion.value === null
    ? {
        en: `${node} returned no value for ${key} after one had been written.`,
        zh: `${key} 已被写入，${node} 却没有返回值。`,
      }
    : { en: `${node} returned an old value of ${key}.`, zh: `${node} 返回了 ${key} 的旧值。` };
}

function wrongResponses(anomaly: NonNullable<Evidence['anomaly']>, rawKey: string): Text {
  const key = legible(rawKey);
  const texts: Partial<Record<typeof anomaly, Text>> = {
    phantom: {
      en: `A client got a value of ${key} that no client wrote.`,
      zh: `客户端读到了 ${key} 从未被写入过的值。`,
    },
    'aborted read': {
      en: `A write to ${key} took effect, although its response said that it had not.`,
      zh: `对 ${key} 的一次写入生效了，响应却说没有。`,
    },
    'read from the future': {
      en: `A client got a value of ${key} before it was written.`,
      zh: `客户端读到了 ${key} 尚未写入的值。`,
    },
    'contradicting answer': {
      en: `A compare-and-set found the expected value of ${key}, but did not replace it.`,
      zh: `比较并交换发现 ${key} 是期望的值，却没有替换它。`,
    },
  };
  return texts[anomaly] ?? propertyHeadline('linearizable', rawKey);
}

function crashIn(evidence: Evidence, { history }: Facts): Text | undefined {
  const event = history[evidence.events.at(-1) ?? -1];
  if (event?.f === 'start-failed')
    return { en: `${event.node} failed to start.`, zh: `${event.node} 启动失败。` };
  return event?.f === 'exit'
    ? { en: `${event.node} exited unexpectedly.`, zh: `${event.node} 意外退出。` }
    : undefined;
}

type ReportedState = Pick<Status, 'appliedIndex' | 'appliedHash'> & { readonly node: NodeId };

/** Returns, for each event of the evidence, the state that it reports. */
export function statesIn({ events }: Evidence, { history }: Facts): (ReportedState | undefined)[] {
  return events.map((line) => {
    const event = history[line];
    if (event?.f === 'digest') return { node: event.node, ...event.value };
    return event?.f === 'status' ? { node: event.node, ...event.value.status } : undefined;
  });
}

/** Returns a headline if the evidence consists of two different hashes at one applied index. */
function differentStatesIn(evidence: Evidence, facts: Facts): Text | undefined {
  const [one, other] = statesIn(evidence, facts);
  if (one?.appliedIndex === undefined || one.appliedIndex !== other?.appliedIndex) return undefined;
  const hashes = new Set([one.appliedHash, other.appliedHash].filter((hash) => hash !== undefined));
  if (hashes.size < 2) return undefined;
  const { en, zh } = names([...new Set([one.node, other.node])]);
  return {
    en: `${en} reported different states at applied index ${one.appliedIndex}.`,
    zh: `${zh} 在已应用索引 ${one.appliedIndex} 处报告了不同的状态。`,
  };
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
  links: { en: 'The nodes bypass the links of the lab.', zh: '节点绕过了 Raft Lab 的链路。' },
  budget: { en: 'A node sends far too much data to its peers.', zh: '有节点向其他节点发送了过多数据。' },
};

export function propertyHeadline(property: string, key: string | undefined): Text {
  if (isLinearizability(property) && key !== undefined)
    return {
      en: `Clients got responses about ${legible(key)} that contradict each other.`,
      zh: `客户端得到的关于 ${legible(key)} 的响应相互矛盾。`,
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
