/**
 * The actions behind the buttons on the web page of a run in progress. Each action either injects a fault
 * into the real cluster or heals a fault.
 */
import * as z from 'zod';
import type { NodeId } from '../../formats/history/history.ts';
import { faultTraits, killsNodes, pausesNodes, type Fault } from '../../formats/plan/plan.ts';

/** An active fault and the nodes that it affects. */
export interface ShownFault {
  readonly fault: Fault;
  readonly nodes: readonly NodeId[];
}

const injectors = {
  write: (target) => ({ kind: 'burst', of: 'write', count: 1, target }),
  read: (target) => ({ kind: 'burst', of: 'read', count: 1, target }),
  lead: (target) => ({ kind: 'transfer', target }),
  snapshot: (target) => ({ kind: 'snapshot', target }),
  kill: (target) => ({ kind: 'kill', target }),
  'cut-power': (target) => ({ kind: 'power-cut', target }),
  pause: (target) => ({ kind: 'pause', target }),
  isolate: (target) => ({ kind: 'partition', shape: 'isolate', target, cut: 'black-hole' }),
  remove: (target) => ({ kind: 'membership', change: 'remove', target }),
  /** Adds the spare node to the cluster. There is exactly one spare node, so no target argument is needed. */
  add: () => ({ kind: 'membership', change: 'add', target: 'spare' }),
} satisfies Record<string, (target: NodeId) => Fault>;

const ends = {
  start: killsNodes,
  resume: pausesNodes,
  rejoin: (fault) => fault.kind === 'partition' && fault.others === undefined,
  /**
   * The `return` action adds a removed voter back. The `dismiss` action removes the spare node after it was
   * added.
   */
  return: (fault) => fault.kind === 'membership' && fault.change === 'remove',
  dismiss: (fault) => fault.kind === 'membership' && fault.change === 'add',
} satisfies Record<string, (fault: Fault) => boolean>;

const onLink = {
  cut: (target, others) => ({ kind: 'partition', shape: 'isolate', target, others, cut: 'black-hole' }),
  slow: (target, others) => ({ kind: 'latency', target, others, latencyMs: 150, jitterMs: 0 }),
} satisfies Record<string, (target: NodeId, other: NodeId) => Fault>;

const node = z.string();
const link = z.tuple([node, node]);
export const actionSchema = z.union([
  z.strictObject({ do: z.enum(namesOf(injectors)), node }),
  z.strictObject({ do: z.enum(namesOf(ends)), node }),
  z.strictObject({ do: z.enum(namesOf(onLink)), link }),
  z.strictObject({ do: z.literal('heal'), link }),
]);
export type ButtonAction = z.infer<typeof actionSchema>;

/** Returns the fault that an action injects, or undefined if the action removes a fault. */
export function faultInjectedBy(action: ButtonAction): Fault | undefined {
  if ('link' in action) return action.do === 'heal' ? undefined : onLink[action.do](...action.link);
  return action.do in injectors ? injectors[action.do as keyof typeof injectors](action.node) : undefined;
}

/** Returns whether an action removes the given fault. */
export function isRemovedBy(action: ButtonAction, { fault, nodes }: ShownFault): boolean {
  if ('link' in action) {
    const ends = 'others' in fault ? [fault.target, fault.others] : [];
    return action.do === 'heal' && action.link.every((end) => ends.includes(end));
  }
  return action.do in ends && nodes.includes(action.node) && ends[action.do as keyof typeof ends](fault);
}

/** Returns whether a fault is a one-off request that has no duration. */
export function isMomentary({ kind }: Fault): boolean {
  return faultTraits[kind].ending === 'instant';
}

function namesOf<Name extends string>(table: Readonly<Record<Name, unknown>>): Name[] {
  return Object.keys(table) as Name[];
}
