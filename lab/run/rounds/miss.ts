import type { Nodes } from '../../scenario/line.ts';
import type { ScenarioNames } from '../../scenario/names.ts';

/** Why an action did not succeed. None of these is a verdict: the checks derive that from the history. */
export interface Miss {
  /**
   * - `unconfirmed`: the lab cannot observe it here, and the scenario goes on.
   * - `missed`: it did not happen.
   * - `stalled`: the cluster has stalled, or no majority was connected for long.
   */
  readonly kind: 'unconfirmed' | 'missed' | 'stalled';
  readonly reason: string;
}

export const unconfirmed = (reason: string): Miss => ({ kind: 'unconfirmed', reason });
export const missed = (reason: string): Miss => ({ kind: 'missed', reason });
export const stalled = (reason: string): Miss => ({ kind: 'stalled', reason });

export const noNodes = (nodes: string): Miss => missed(`"${nodes.replaceAll('+', ' ')}" stands for no node`);

/** `leader` never counts as empty, because an action waits for its leader itself. */
export function missIfEmpty(names: ScenarioNames, nodes: Nodes = 'leader'): Miss | undefined {
  return nodes !== 'leader' && names.resolve(nodes).length === 0 ? noNodes(nodes) : undefined;
}
