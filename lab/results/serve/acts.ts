/** Everything that the buttons of a live page do to a real cluster: faults of its run that begin, or end. */
import * as z from 'zod';
import type { NodeId } from '../../formats/history/history.ts';
import type { Fault } from '../../formats/plan/plan.ts';

/** A fault in force, and the nodes that it struck. */
export interface ActiveFault {
  readonly fault: Fault;
  readonly nodes: readonly NodeId[];
}

const begins = {
  write: (target) => ({ kind: 'burst', of: 'write', count: 1, target }),
  read: (target) => ({ kind: 'burst', of: 'read', count: 1, target }),
  lead: (target) => ({ kind: 'transfer', target }),
  snapshot: (target) => ({ kind: 'snapshot', target }),
  kill: (target) => ({ kind: 'kill', target }),
  'cut-power': (target) => ({ kind: 'power-cut', target }),
  pause: (target) => ({ kind: 'pause', target }),
  isolate: (target) => ({ kind: 'partition', shape: 'isolate', target, cut: 'black-hole' }),
  remove: (target) => ({ kind: 'membership', change: 'remove', target }),
  /** The cluster has one spare, which is the node that is meant. */
  add: () => ({ kind: 'membership', change: 'add', target: 'spare' }),
} satisfies Record<string, (target: NodeId) => Fault>;

const ends = {
  start: ({ kind }) => kind === 'kill' || kind === 'power-cut',
  resume: ({ kind }) => kind === 'pause',
  rejoin: (fault) => fault.kind === 'partition' && fault.others === undefined,
  /** A voter that was removed comes back; a spare that was added leaves. */
  return: (fault) => fault.kind === 'membership' && fault.change === 'remove',
  dismiss: (fault) => fault.kind === 'membership' && fault.change === 'add',
} satisfies Record<string, (fault: Fault) => boolean>;

const onLink = {
  cut: (target, others) => ({ kind: 'partition', shape: 'isolate', target, others, cut: 'black-hole' }),
  slow: (target, others) => ({ kind: 'latency', target, others, latencyMs: 150, jitterMs: 0 }),
} satisfies Record<string, (one: NodeId, other: NodeId) => Fault>;

const node = z.string();
const link = z.tuple([node, node]);
export const actSchema = z.union([
  z.strictObject({ do: z.enum(namesOf(begins)), node }),
  z.strictObject({ do: z.enum(namesOf(ends)), node }),
  z.strictObject({ do: z.enum(namesOf(onLink)), link }),
  z.strictObject({ do: z.literal('heal'), link }),
]);
export type ButtonAct = z.infer<typeof actSchema>;

/** The fault that an act begins; undefined if it ends one. */
export function begunBy(act: ButtonAct): Fault | undefined {
  if ('link' in act) return act.do === 'heal' ? undefined : onLink[act.do](...act.link);
  return act.do in begins ? begins[act.do as keyof typeof begins](act.node) : undefined;
}

/** Whether an act ends this fault. */
export function isEndedBy(act: ButtonAct, { fault, nodes }: ActiveFault): boolean {
  if ('link' in act) {
    const ends = 'others' in fault ? [fault.target, fault.others] : [];
    return act.do === 'heal' && act.link.every((end) => ends.includes(end));
  }
  return act.do in ends && nodes.includes(act.node) && ends[act.do as keyof typeof ends](fault);
}

/** Whether a fault is over as soon as it was asked for. */
export function isMomentary({ kind }: Fault): boolean {
  return kind === 'burst' || kind === 'transfer' || kind === 'snapshot';
}

function namesOf<Name extends string>(table: Readonly<Record<Name, unknown>>): Name[] {
  return Object.keys(table) as Name[];
}
