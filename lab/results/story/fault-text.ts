/** The sentences for the faults that neither stop a node nor partition the cluster. */
import type { StepTimes } from '../../check/facts/steps.ts';
import { describeFault } from '../../formats/plan/describe-fault.ts';
import type { Fault, FaultKind } from '../../formats/plan/plan.ts';
import { names, type Text } from './text.ts';

const sentences: Readonly<Partial<Record<FaultKind, readonly [en: string, zh: string]>>> = {
  latency: ['delays the messages of {}', '延迟 {} 的消息'],
  bandwidth: ['limits the bandwidth of {}', '限制 {} 的带宽'],
  slicer: ['splits the messages of {} into small chunks', '把 {} 的消息切成小块'],
  reset: ['keeps resetting the connections of {}', '反复重置 {} 的连接'],
  'held-connection': ['holds back what {} sends on an open connection', '扣留 {} 在已有连接上发送的数据'],
  'lost-requests': ['blocks the requests of clients to {}', '拦截客户端发给 {} 的请求'],
  'lost-answers': ['blocks the responses of {} to clients', '拦截 {} 发给客户端的响应'],
  transfer: ['requests a leadership transfer to {}', '请求把领导权转移给 {}'],
};

const verbs = {
  lose: ['drops', '丢弃'],
  hold: ['holds back', '扣留'],
  repeat: ['duplicates', '重复发送'],
} as const;

const byLab = (en: string, zh: string): Text => ({ en: `The lab ${en}.`, zh: `Raft Lab ${zh}。` });

export function faultText({ fault, nodes, rules }: StepTimes): Text | undefined {
  if (fault.kind === 'message') return messageText(fault, rules);
  const who = names(nodes.toSorted());
  if (fault.kind === 'membership')
    return byLab(
      `requests a membership change: ${describeFault(fault, nodes)}`,
      `请求一次涉及 ${who.zh} 的成员变更`,
    );
  const both = sentences[fault.kind];
  return both && byLab(both[0].replace('{}', who.en), both[1].replace('{}', who.zh));
}

function messageText(fault: Extract<Fault, { kind: 'message' }>, rules: StepTimes['rules']): Text {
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
