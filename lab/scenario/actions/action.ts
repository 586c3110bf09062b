/**
 * The actions of a scenario. A verb reads the rest of its line, and whatever it returns is an action. So the verb is
 * an action's only declaration, and the compiler then asks for its effect in `lab/run/rounds/`.
 */
import { targetsOf, type Fault } from '../fault.ts';
import type { Line, Nodes } from '../line.ts';
import { clockVerbs } from './clocks.ts';
import { endingVerbs } from './endings.ts';
import { namingVerbs } from './naming.ts';
import { networkVerbs } from './network.ts';
import { operationVerbs } from './operations.ts';
import { waitVerbs } from './waits.ts';

export const actionVerbs = {
  ...endingVerbs,
  ...clockVerbs,
  ...namingVerbs,
  ...networkVerbs,
  ...operationVerbs,
  ...waitVerbs,
} satisfies Record<string, (line: Line, isOptional: boolean) => { kind: string }>;

/** Begins a fault, or sends an administrative request. Its verbs are in `fault-verbs.ts`. */
interface Inject {
  kind: 'inject';
  fault: Fault;
  label?: string;
}

export type Action = Readonly<Inject | ReturnType<(typeof actionVerbs)[keyof typeof actionVerbs]>>;

export type ActionOf<Kind extends Action['kind']> = Extract<Action, { kind: Kind }>;

/** Returns each list of nodes that the action acts on. Shrinking keeps a name only while this returns it. */
export function nodesOf(action: Action): Nodes[] {
  if (action.kind === 'inject') return targetsOf(action.fault).map(([, target]) => target);
  if (action.kind === 'wait') return [action.nodes ?? [], action.to ?? []].flat();
  if (action.kind === 'call' || action.kind === 'resend' || action.kind === 'converge-at')
    return [action.node];
  if ('at' in action) return [action.at];
  if ('node' in action) return [action.node, action.peers ?? []].flat();
  return 'nodes' in action ? [action.nodes] : [];
}

export function dependsOnLeader(nodes: Nodes): boolean {
  return nodes.split('+').some((word) => word === 'leader' || word === 'followers');
}
