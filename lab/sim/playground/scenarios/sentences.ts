/** Sentences that several scenes tell. */
import type { NodeId } from '../../../formats/history/history.ts';
import type { Hand } from '../scenario.ts';

export const tellLeader = (hand: Hand, node: NodeId): Promise<void> =>
  hand.tell(`${node} leads term ${hand.term(node)}.`, `${node} 是任期 ${hand.term(node)} 的领导者。`);

export const tellSuccessor = (hand: Hand, node: NodeId, old: NodeId): Promise<void> =>
  hand.tell(
    `${node} is elected, and leads term ${hand.term(node)} in the place of ${old}.`,
    `${node} 当选，取代 ${old} 成为任期 ${hand.term(node)} 的领导者。`,
  );

export const tellGivingUp = (hand: Hand, node: NodeId): Promise<void> =>
  hand.tell(
    `No majority has answered ${node} for a whole time-out. It leads no more, and its heartbeats end.`,
    `整整一个超时里没有多数节点回答 ${node}。它不再领导，心跳也停止了。`,
  );

export const tellReturn = (hand: Hand, node: NodeId, old: NodeId): Promise<void> =>
  hand.tell(
    `${node} leads term ${hand.term(node)}, and has committed other entries in the same places. Now ${old} is connected again.`,
    `${node} 是任期 ${hand.term(node)} 的领导者，已在相同的位置提交了别的日志。现在 ${old} 重新连上。`,
  );

export const tellLoss = (hand: Hand, node: NodeId): Promise<void> =>
  hand.tell(
    `${node} leads term ${hand.term(node)} and answers a read of x. The write that was acknowledged is gone.`,
    `${node} 是任期 ${hand.term(node)} 的领导者，回答了对 x 的读取。已经确认的写入丢了。`,
  );
