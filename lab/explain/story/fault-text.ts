/** The words for faults. Sentences have no full stop, because a clause about the fault's end may follow. */
import type { Fault, FaultKind } from '../../formats/plan/plan.ts';
import { names, timeOf, type Text, type Language } from './text.ts';
import type { LinkRule, Membership, NodeId, NemesisEvent } from '../../formats/history/history.ts';
import { cutsBy } from '../../check/facts/periods.ts';
import { killsNodes, affectsProcesses } from '../../scenario/fault-traits.ts';

type Template = readonly [en: string, zh: string];

const crashes = {
  kill: ['kills {}', '终止 {} 的进程'],
  stop: ['shuts down {}', '正常关闭 {} 的进程'],
  'power-cut': ['cuts the power of {}', '切断 {} 的电源'],
  'maintenance-kill': ['kills {} during maintenance', '在维护期间终止 {} 的进程'],
} as const;

/** How a node went down. `exit` is its own doing. */
export type CrashKind = keyof typeof crashes | 'exit';

const templates: Readonly<Partial<Record<FaultKind, Template>>> = {
  latency: ['delays the messages of {}', '延迟 {} 的消息'],
  bandwidth: ['limits the bandwidth of {}', '限制 {} 的带宽'],
  slicer: ['splits the messages of {} into small chunks', '把 {} 的消息切成小块'],
  reset: ['keeps resetting the connections of {}', '反复重置 {} 的连接'],
  'held-connection': ['holds back what {} sends on an open connection', '扣留 {} 在已有连接上发送的数据'],
  'lost-requests': ['blocks the requests of clients to {}', '拦截客户端发给 {} 的请求'],
  'lost-answers': ['blocks the responses of {} to clients', '拦截 {} 发给客户端的响应'],
  transfer: ['requests a leadership transfer to {}', '请求把领导权转移给 {}'],
  pause: ['pauses {}', '暂停 {} 的进程'],
  snapshot: ['asks {} to take a snapshot', '要求 {} 生成快照'],
  'stalled-disk': ['stalls the disk of {}', '让 {} 的磁盘停顿'],
  'failing-disk': ['makes the disk of {} reject every write', '让 {} 的磁盘拒绝所有写入'],
  rest: ['stops its random requests to {}', '不向 {} 发送随机请求'],
};

/** What a node's lane in the diagram says. A fault without a label shows its sentence. */
const labels: Readonly<Partial<Record<FaultKind | CrashKind | 'isolation', Template>>> = {
  kill: ['killed', '被终止'],
  stop: ['shut down', '被关闭'],
  exit: ['exited', '已退出'],
  'power-cut': ['power cut', '断电'],
  'maintenance-kill': ['killed during maintenance', '在维护期间被终止'],
  isolation: ['isolated', '被隔离'],
  pause: ['paused', '被暂停'],
  latency: ['messages delayed', '消息被延迟'],
  bandwidth: ['bandwidth limited', '带宽受限'],
  slicer: ['messages split', '消息被切碎'],
  reset: ['connections reset', '连接被重置'],
  'lost-requests': ['requests blocked', '请求被拦截'],
  'lost-answers': ['responses blocked', '响应被拦截'],
  'held-connection': ['connection held', '连接被扣留'],
  transfer: ['transfer requested', '被请求接任领导者'],
  snapshot: ['snapshot requested', '被要求生成快照'],
  'stalled-disk': ['disk stalled', '磁盘停顿'],
  'failing-disk': ['disk rejects writes', '磁盘拒绝写入'],
};

export function labelOf(kind: keyof typeof labels): Text | undefined {
  const [en, zh] = labels[kind] ?? [];
  return en === undefined || zh === undefined ? undefined : { en, zh };
}

/** The label of cut links, on the lanes of `nodes`. Returns undefined unless these are cut from the same peers. */
export function cutLabel(nodes: readonly NodeId[], cuts: readonly LinkRule['flow'][]): Text | undefined {
  const peers = [...new Set(cuts.flatMap(({ from, to }) => [from, to]))].filter(
    (end) => !nodes.includes(end),
  );
  const isCut = (a: NodeId, b: NodeId): boolean => cuts.some(({ from, to }) => from === a && to === b);
  const { en, zh } = names(peers.toSorted());
  const everyPair = (holds: typeof isCut): boolean =>
    peers.length > 0 && nodes.every((node) => peers.every((peer) => holds(node, peer)));
  const [cannotSend, cannotReceive] = [everyPair(isCut), everyPair((node, peer) => isCut(peer, node))];
  if (cannotSend && cannotReceive) return { en: `cut off from ${en}`, zh: `与 ${zh} 断开` };
  if (cannotSend) return { en: `cannot send to ${en}`, zh: `无法发送给 ${zh}` };
  return cannotReceive ? { en: `cannot receive from ${en}`, zh: `收不到 ${zh} 的消息` } : undefined;
}

const verbs = {
  lose: ['drops', '丢弃'],
  hold: ['holds back', '扣留'],
  repeat: ['duplicates', '重复发送'],
} as const;

const byLab = (en: string, zh: string): Text => ({ en: `The lab ${en}`, zh: `Raft Lab ${zh}` });

function filled([en, zh]: Template, nodes: readonly NodeId[], present: readonly NodeId[] = []): Text {
  const isAll = present.length > 1 && present.every((node) => nodes.includes(node));
  const who = isAll ? { en: 'all nodes', zh: '所有节点' } : names(nodes.toSorted());
  return byLab(en.replace('{}', who.en), zh.replace('{}', who.zh));
}

export function crashText(how: CrashKind, nodes: readonly NodeId[]): Text {
  if (how !== 'exit') return filled(crashes[how], nodes);
  const { en, zh } = names(nodes);
  return { en: `${en} ${nodes.length === 1 ? 'exits' : 'exit'}`, zh: `${zh} 退出` };
}

/** A node may already have sent messages when the lab sees it up. */
export function upAgain({ length }: readonly NodeId[], ns: number): Text {
  return {
    en: `, and ${length === 1 ? 'it has' : 'they have'} restarted by ${timeOf(ns)}`,
    zh: `，到 ${timeOf(ns)} 时已重启`,
  };
}

export function completeFrom({ en, zh }: Text, ns: number): Text {
  return { en: `${en} (completely from ${timeOf(ns)})`, zh: `${zh}（从 ${timeOf(ns)} 起完全生效）` };
}

export function untilText(ns: number): Text {
  return { en: ` until ${timeOf(ns)}`, zh: `，直到 ${timeOf(ns)}` };
}

export function isolationText(nodes: readonly NodeId[]): Text {
  return filled(['isolates {} for the final reads', '为最终读取隔离 {}'], nodes);
}

export function changeText({ voters, learners }: Membership, hasSucceeded: boolean): Text {
  const [outcome, outcomeZh] = hasSucceeded ? ['', ''] : [', with an unknown outcome', '，结果未知'];
  const [voting, learning] = [names(voters.toSorted()), names(learners.toSorted())];
  return byLab(
    `asks to make ${voting.en} the voters${learners.length === 0 ? '' : ` (learning: ${learning.en})`}${outcome}`,
    `请求把投票节点改为 ${voting.zh}${learners.length === 0 ? '' : `（学习者：${learning.zh}）`}${outcomeZh}`,
  );
}

export function changeOutcome(successNs: number): Text {
  return { en: `, which succeeds at ${timeOf(successNs)}`, zh: `，于 ${timeOf(successNs)} 成功` };
}

/**
 * Returns undefined for a crash and for a membership change, which have events of their own in the history.
 * @param present the nodes that a partition may name
 */
export function faultText(
  { fault, nodes, rules }: NemesisEvent['value'],
  present: readonly NodeId[],
): Text | undefined {
  if (killsNodes(fault) || fault.kind === 'membership') return undefined;
  if (fault.kind === 'message') return messageText(fault, rules);
  if (fault.kind === 'burst')
    return filled(
      [
        `sends ${fault.count} ${fault.of}${fault.count === 1 ? '' : 's'} to {}`,
        `向 {} 发送 ${fault.count} 个 ${fault.of} 请求`,
      ],
      nodes,
    );
  const template = templates[fault.kind];
  if (template !== undefined) return filled(template, nodes, affectsProcesses(fault) ? [] : present);
  const cuts = cutsBy([{ rules }]);
  const among = cuts.filter(({ from, to }) => present.includes(from) && present.includes(to));
  return cuts.length === 0 ? undefined : partitionText(among.length === 0 ? cuts : among);
}

/** Names every cut link. Nodes that are cut from the same peers share a clause. */
function partitionText(cuts: readonly LinkRule['flow'][]): Text {
  const peersOf = (node: NodeId, links: typeof cuts): NodeId[] =>
    [...new Set(links.filter(({ from }) => from === node).map(({ to }) => to))].toSorted();
  const isMutual = cuts.every(({ from, to }) => peersOf(to, cuts).includes(from));
  const clauses = (links: typeof cuts): (readonly [Text, Text])[] => {
    const senders = [...new Set(links.map(({ from }) => from))].toSorted();
    const [peers] = senders.map((node) => peersOf(node, links)).toSorted((a, b) => b.length - a.length);
    if (peers === undefined) return [];
    const side = senders.filter((node) => peersOf(node, links).join() === peers.join());
    const rest = links.filter(({ from, to }) => !side.includes(from) && !(isMutual && side.includes(to)));
    return [[names(side), names(peers)], ...clauses(rest)];
  };
  const all = clauses(cuts);
  const joined = (language: Language, word: string): string =>
    all.map(([side, peers]) => `${side[language]} ${word} ${peers[language]}`).join('; ');
  return isMutual
    ? byLab(`partitions ${joined('en', 'from')}`, `切断 ${joined('zh', '与')} 之间的连接`)
    : byLab(`blocks the messages from ${joined('en', 'to')}`, `拦截 ${joined('zh', '发给')} 的消息`);
}

function messageText(fault: Extract<Fault, { kind: 'message' }>, rules: readonly LinkRule[]): Text {
  const side = (end: 'from' | 'to'): Text =>
    names([...new Set(rules.map(({ flow }) => flow[end]))].toSorted());
  const [from, to, [verb, verbZh]] = [side('from'), side('to'), verbs[fault.how]];
  const [noun, nounZh] = fault.answer === true ? ['response', '响应'] : ['request', '请求'];
  const isSingle = (fault.upTo ?? 1) === 1;
  return byLab(
    `${verb} ${isSingle ? `one ${fault.of} ${noun}` : `${fault.of} ${noun}s`} from ${from.en} to ${to.en}`,
    `${verbZh} ${from.zh} 发给 ${to.zh} 的${isSingle ? '一条' : ''} ${fault.of} ${nounZh}`,
  );
}
