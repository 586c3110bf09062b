/** The states in which a fault can hit a node. The file of each, in `catalogue/states/`, brings the node `a` into it. */
import type { Abilities, Replacements, Requirements } from './source.ts';

export interface State extends Requirements {
  /** Adapts the file to the cluster. */
  readonly replace?: Replacements;
  /** Set if the state has sent a request that must still succeed after the fault. */
  readonly hasRequest?: true;
  /** Set if the state ends by itself, so that the fault must come at once. */
  readonly isBrief?: true;
  /** Set if `a` is still isolated from a working majority, so that no leader has brought it up to date. */
  readonly isIsolated?: true;
  /** Set if `a` is no voter afterwards. Another node is then made decisive. */
  readonly isNoVoter?: true;
}

export function statesFor(nodes: number, { contract, spares }: Abilities) {
  // The lab never removes the first node of a store, so another must lead.
  const removableLeader = { 'let a = leader': !contract && 'let a = follower\nelect a' };
  const newNode = {
    'let a = spare\nlet old = follower\nremove old': !spares && 'let a = follower\nremove a',
  };
  const plainJoin = {
    'isolate a\ntry add a\nwait changing\nsleep 1 timeout\nheal\nwait done': !contract && 'add a',
  };
  const evenSize = {
    'let extra = spare\nadd extra\n':
      nodes % 2 === 0 ? '' : !spares && 'let extra = follower\nremove extra\n',
  };
  return {
    'installed-snapshot': {},
    'receiving-snapshot': { isBrief: true },
    'took-snapshot': {},
    lagging: { isBrief: true, isIsolated: true },
    diverged: { isBrief: true, isIsolated: true },
    'missed-election': { isBrief: true, isIsolated: true },
    overwritten: {},
    elected: {},
    reelected: {},
    'taking-over': { isBrief: true },
    joined: { replace: { ...newNode, ...plainJoin } },
    promoted: { replace: newNode },
    'missed-promotion': { replace: newNode, isBrief: true, isIsolated: true },
    leaving: { replace: removableLeader, hasRequest: true, isBrief: true, isNoVoter: true },
    'uncommitted-change': { hasRequest: true, isBrief: true, needs: ['list'] },
    'missed-change': {},
    learner: { isBrief: true, isNoVoter: true },
    'even-voters': { replace: evenSize, isBrief: true },
  } as const satisfies Record<string, State>;
}

export type StateName = keyof ReturnType<typeof statesFor>;
