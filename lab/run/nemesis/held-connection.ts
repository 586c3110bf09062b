import type { Fault } from '../../formats/plan/plan.ts';
import { linkFault, untilMet } from './link-fault.ts';
import { noOtherSide, type Nemesis } from './nemesis.ts';
import { between } from './partition.ts';
import { resolveEnds } from './targets.ts';

type HeldConnection = Extract<Fault, { kind: 'held-connection' }>;

export const cannotHold = 'only the built-in proxy can hold a connection; use --cluster process';
/** A connection that is in use carries a heartbeat within this time. */
const bytesTimeoutMs = 2_000;

const onLinks = linkFault<HeldConnection>({
  resolve(fault, view, random) {
    const ends = resolveEnds(fault, view, random);
    if ('reason' in ends) return ends;
    const flows = between(ends.nodes, ends.others).filter(({ from, to }) => from !== to);
    return flows.length === 0 ? noOtherSide : { nodes: ends.nodes, flows };
  },
  effect: ({ target: _, others: __, ...effect }) => effect,
});

/** Delays the bytes of open connections until the step ends. The fault counts as active once it holds some. */
export const heldConnection: Nemesis<HeldConnection> = {
  ...onLinks,
  async begin(resolved, context) {
    if (context.links.holdsConnections !== true) return { nodes: resolved.nodes, givenUp: cannotHold };
    await onLinks.begin(resolved, context);
    return untilMet(resolved, context, bytesTimeoutMs, 'nothing was sent on an open connection');
  },
  async end(resolved, context) {
    if (context.links.holdsConnections === true) await onLinks.end(resolved, context);
  },
};
