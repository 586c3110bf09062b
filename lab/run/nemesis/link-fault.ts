import type { Random } from '@raft-lab/workloads';
import type { Flow, LinkEffect } from '../../network/links.ts';
import type { LinkRule, NodeId } from '../../formats/history/history.ts';
import type { Fault } from '../../formats/plan/plan.ts';
import type { Context, Nemesis, Onset, ResolvedFault, FaultSkip, NemesisView } from './nemesis.ts';

interface LinkFaultRules<F extends Fault> {
  /**
   * Returns the target nodes and the directed links (`flows`) to disrupt, or the reason to skip the fault.
   */
  resolve(
    fault: F,
    view: NemesisView,
    random: Random,
  ): { nodes: readonly NodeId[]; flows: readonly Flow[] } | FaultSkip;
  effect(fault: F): LinkEffect;
}

/**
 * Returns a nemesis that affects only network links. The link rules are registered under the id of the plan
 * step. Healing the fault removes the rules with that id.
 */
export function linkFault<F extends Fault>(rules: LinkFaultRules<F>): Nemesis<F> {
  return {
    resolve(fault, view, random) {
      const found = rules.resolve(fault, view, random);
      if ('reason' in found) return found;
      const effect = rules.effect(fault);
      return { kind: 'resolved', nodes: found.nodes, rules: found.flows.map((flow) => ({ flow, effect })) };
    },
    async begin({ step, rules: imposed }, { links, view }) {
      const { memberLimits } = view();
      // Each link takes time to change, and a node that cannot rejoin has been stopped for good.
      const isLive = ({ flow }: LinkRule): boolean =>
        memberLimits === undefined || (memberLimits.mayJoin(flow.from) && memberLimits.mayJoin(flow.to));
      await links.impose(step, imposed.filter(isLive));
      return undefined;
    },
    end: ({ step }, { links }) => links.lift(step),
  };
}

/** Below the default heartbeat interval, so that the wait ends soon after the message that it waits for. */
const pollIntervalMs = 20;

/** Waits until a fault on single messages or connections has hit one, and otherwise gives up with the reason. */
export async function untilMet(
  { step, nodes }: ResolvedFault,
  { links, sleep }: Context,
  withinMs: number,
  reason: string,
): Promise<Onset | undefined> {
  for (let waitedMs = 0; waitedMs < withinMs; waitedMs += pollIntervalMs) {
    if ((await links.hasMet?.(step)) === true) return undefined;
    await sleep(pollIntervalMs);
  }
  return { nodes, givenUp: `${reason} within ${withinMs / 1_000} s` };
}
