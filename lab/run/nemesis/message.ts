import type { Fault } from '../../formats/plan/plan.ts';
import { linkFault, untilMet } from './link-fault.ts';
import { noOtherSide, type Nemesis } from './nemesis.ts';
import { between } from './partition.ts';
import { missingFeature, resolveEnds } from './targets.ts';

type Message = Extract<Fault, { kind: 'message' }>;

/** How long to wait for a matching message. This allows for an election, which may have to happen first. */
const messageTimeoutMs = 10_000;

const onMessage = linkFault<Message>({
  resolve(fault, view, random) {
    // A triggered step cannot wait for the first status of a node that has just restarted.
    const mayWait = view.event === undefined && fault.upTo === undefined;
    const known = view.running.filter((node) => mayWait || view.status(node) !== undefined);
    const ends = missingFeature(view, known, 'rpc') ?? resolveEnds(fault, view, random);
    if ('reason' in ends) return ends;
    const { nodes, others } = ends;
    const flows = between(nodes, others).filter(({ from, to }) => from !== to);
    return flows.length === 0 ? noOtherSide : { nodes, flows };
  },
  effect: ({ target: _, others: __, ...effect }) => effect,
});

/**
 * Drops, delays or duplicates one message between nodes. A delayed message or a duplicate is delivered when
 * the plan step ends. The fault counts as active once a matching message has been sent.
 */
export const message: Nemesis<Message> = {
  ...onMessage,
  async begin(resolved, context) {
    await onMessage.begin(resolved, context);
    if (resolved.fault.upTo !== undefined) return undefined;
    return untilMet(resolved, context, messageTimeoutMs, 'no matching message was sent');
  },
};
