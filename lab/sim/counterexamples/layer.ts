/** Tells the bugs of a key-value service from those of the Raft below it. */
import type { ClockedSimulator } from '../simulator/simulator.ts';
import type { Scenario } from '../../scenario/scenario.ts';
import type { Harm } from '../clocked/harm.ts';

/** `unknown`: the service does not build on the lab's Raft, or fails there in another way. */
export const layers = ['service', 'raft', 'probably-raft', 'unknown'] as const;
export type Layer = (typeof layers)[number];

export function isOfRaft(layer: Layer | undefined): boolean {
  return layer === 'raft' || layer === 'probably-raft';
}

/** Another Raft has other timing, so one run without harm says little. */
const controlRuns = 3;

/** Reruns a harmful scenario on the lab's Raft. Returns undefined if the node is no service. */
export async function layerOf(
  { onLabRaft }: ClockedSimulator,
  scenario: Scenario,
  { kind, isInRaft }: Harm,
): Promise<Layer | undefined> {
  if (onLabRaft === undefined) return undefined;
  if (isInRaft === true) return 'raft';
  const control = await onLabRaft();
  if (control === undefined) return 'unknown';
  for (let run = 0; run < controlRuns; run += 1) {
    const { harm, limit, unsupported } = await control.runClocked({
      ...scenario,
      seed: (scenario.seed ?? 1) + run,
    });
    if (harm?.kind === kind) return 'service';
    if ((harm ?? limit ?? unsupported) !== undefined) return 'unknown';
  }
  return 'probably-raft';
}

export const faultOfLayer: Readonly<Record<Layer, string>> = {
  service: "the service or its clerk: the scenario also fails on the lab's Raft",
  raft: 'your Raft: the harm shows there, and in no code of the service',
  'probably-raft': `probably your Raft: on the lab's, the scenario passed ${controlRuns} times`,
  unknown: "the service or your Raft: on the lab's Raft, the service does not build, or fails in another way",
};
