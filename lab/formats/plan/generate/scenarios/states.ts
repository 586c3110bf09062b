/** The states in which a fault can hit a node. The file of each, in `catalogue/states/`, brings the node `a` into it. */
import { builtIn, type Abilities, type Replacements, type ScenarioSource } from './source.ts';

const stateNames = [
  'installed-snapshot',
  'receiving-snapshot',
  'took-snapshot',
  'lagging',
  'diverged',
  'missed-election',
  'overwritten',
  'elected',
  'reelected',
  'taking-over',
  'joined',
  'promoted',
  'missed-promotion',
  'leaving',
  'uncommitted-change',
  'missed-change',
  'learner',
  'even-voters',
] as const;

export type StateName = (typeof stateNames)[number];

export function stateScenarios(nodes: number, abilities: Abilities): ScenarioSource[] {
  const adaptations = adaptationsFor(nodes, abilities);
  return stateNames.map((name) =>
    builtIn(`states/${name}`, { needs: name === 'uncommitted-change' ? ['list'] : [] }, adaptations[name]),
  );
}

/** Returns what fits a file that begins with the lines of a state to the cluster. */
export function adaptationsFor(
  nodes: number,
  { contract, spares }: Abilities,
): Partial<Record<StateName, Replacements>> {
  // An adapter may need the node that leads. Among the followers, `let` finds one that can leave.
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
    joined: { ...newNode, ...plainJoin },
    promoted: newNode,
    'missed-promotion': newNode,
    leaving: removableLeader,
    'even-voters': evenSize,
  };
}
