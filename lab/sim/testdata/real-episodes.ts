/** The episodes of the search of real nodes, on the reference node in virtual time. */
import type { Mutant } from '@raft-lab/node/mutants/mutant.ts';
import type { EpisodePlanLimits } from '../../formats/plan/generate/episode-plan.ts';
import { allAbilities } from '../../formats/plan/generate/scenarios/source.ts';
import { generatedKinds, type Plan } from '../../formats/plan/plan.ts';
import type { Flow, TrafficGoal } from '../../network/links.ts';
import type { SimCluster } from '../cluster/sim-cluster.ts';
import { simulateReference, type SimOutcome } from '../sim-run.ts';
import { realConditions } from '../world/conditions.ts';
import { asStore } from './as-store.ts';

/** The limits of a store with the default timeouts. The simulator skips the lines that hold a connection. */
export const realLimits: EpisodePlanLimits = {
  kinds: [...generatedKinds, 'held-connection'],
  abilities: { ...allAbilities, contract: false, capture: false },
  changesJointly: false,
  largeValues: false,
  latencyMsMax: 18,
};

/** @param isCaptured whether the lab treats it as a node of the contract and reads its messages, instead of as a store */
export function simulateRealEpisode(
  node: Mutant | undefined,
  plan: Plan,
  isCaptured = false,
): Promise<SimOutcome> {
  return simulateReference(
    node,
    { plan, conditions: realConditions, usesRpc: isCaptured },
    {
      stopsAtExit: true,
      onCluster(cluster) {
        reportTraffic(cluster);
        if (!isCaptured) asStore(cluster);
      },
    },
  );
}

/** Lets `wait traffic` work as with the built-in proxy. Each message counts as a chunk, whatever its size. */
function reportTraffic(cluster: SimCluster): void {
  const waits = new Set<(sent: Flow) => void>();
  cluster.onEvent((event) => {
    if (event.kind === 'sent') for (const see of waits) see(event);
  });
  function nextTraffic({ flows, chunks }: TrafficGoal, signal: AbortSignal): Promise<Flow | undefined> {
    const { promise, resolve } = Promise.withResolvers<Flow | undefined>();
    let left = chunks;
    const see = ({ from, to }: Flow): void => {
      const flow = flows.find((each) => each.from === from && each.to === to);
      if (flow !== undefined && (left -= 1) === 0) resolve(flow);
    };
    waits.add(see);
    signal.addEventListener('abort', () => resolve(undefined));
    return promise.finally(() => waits.delete(see));
  }
  Object.assign(cluster.links, { nextTraffic });
}
