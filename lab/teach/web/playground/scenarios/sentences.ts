/** Narration that several scenarios share. */
import type { NodeId } from '../../../../formats/history/history.ts';
import type { ScenarioDriver } from '../scenario.ts';

export const narrateLeader = (driver: ScenarioDriver, node: NodeId): Promise<void> =>
  driver.narrate(
    `${node} leads term ${driver.term(node)}.`,
    `${node} 是任期 ${driver.term(node)} 的领导者。`,
  );

export const narrateSuccessor = (driver: ScenarioDriver, node: NodeId, old: NodeId): Promise<void> =>
  driver.narrate(
    `${node} is elected, and leads term ${driver.term(node)} instead of ${old}.`,
    `${node} 当选，取代 ${old} 成为任期 ${driver.term(node)} 的领导者。`,
  );

export const narrateStepDown = (driver: ScenarioDriver, node: NodeId): Promise<void> =>
  driver.narrate(
    `${node} has had no response from a majority for a full election timeout. It steps down and stops sending heartbeats.`,
    `整整一个选举超时内，${node} 都没有收到多数派的响应。它退位，并停止发送心跳。`,
  );

export const narrateReconnect = (driver: ScenarioDriver, node: NodeId, old: NodeId): Promise<void> =>
  driver.narrate(
    `${node} leads term ${driver.term(node)}, and has committed different entries at the same indexes. Now ${old} is reconnected.`,
    `${node} 是任期 ${driver.term(node)} 的领导者，已在相同的位置提交了别的日志。现在 ${old} 重新连上。`,
  );

export const narrateLostWrite = (driver: ScenarioDriver, node: NodeId): Promise<void> =>
  driver.narrate(
    `${node} leads term ${driver.term(node)} and serves a read of x. The acknowledged write is lost.`,
    `${node} 是任期 ${driver.term(node)} 的领导者，响应了对 x 的读取。已经确认的写入丢了。`,
  );
