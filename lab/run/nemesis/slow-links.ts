import type { Fault } from '../../formats/plan/plan.ts';
import { linkFault } from './link-fault.ts';
import { between } from './partition.ts';
import { resolveEnds } from './targets.ts';

/**
 * Degrades the links of the target nodes. It adds latency, limits bandwidth, splits traffic into small chunks
 * (`slicer`), or resets connections.
 */
export const slowLinks = linkFault<Extract<Fault, { kind: 'latency' | 'bandwidth' | 'slicer' | 'reset' }>>({
  resolve(fault, view, random) {
    const ends = resolveEnds(fault, view, random);
    if ('reason' in ends) return ends;
    const { nodes, others } = ends;
    const direction = fault.kind === 'latency' ? fault.direction : undefined;
    const outbound = direction === 'inbound' ? [] : between(nodes, others);
    const inbound = direction === 'outbound' ? [] : between(others, nodes);
    // A link between two target nodes is both outbound and inbound. Remove such duplicates, so that no link
    // is slowed twice.
    const byEnds = new Map([...outbound, ...inbound].map((flow) => [`${flow.from} ${flow.to}`, flow]));
    return { nodes, flows: [...byEnds.values()].filter(({ from, to }) => from !== to) };
  },
  effect(fault) {
    if (fault.kind === 'latency') {
      const { kind, latencyMs, jitterMs } = fault;
      return { kind, latencyMs, jitterMs };
    }
    // The link effect consists of all fields of the fault except `target`.
    const { target: _, ...effect } = fault;
    return effect;
  },
});
