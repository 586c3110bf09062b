/** Finds out which optional features a node has. */
import type { ClockedSimulator } from '../simulator/simulator.ts';
import { scenarioFrom } from '../../scenario/parse-scenario.ts';

/** Rounds of five entries. The larger number gives a longer log than the course's tests allow. */
const probeRounds = [3, 40];

export const takesNoSnapshots = {
  reason: 'the service took no snapshot, although its log grew far beyond maxraftstate',
  remedy: 'They are the last part of the lab.',
};

/** A node lists them in its status. A key-value service has snapshots, unless a long log causes none. */
export async function featuresOf(simulator: ClockedSimulator): Promise<readonly string[]> {
  if (simulator.onLabRaft === undefined)
    return (await simulator.runClocked(scenarioFrom({ clocks: 'separate' }, ['wait leader']))).features;
  const round = [...[1, 2, 3, 4].map((clerk) => `call c${clerk} put x at leader`), 'converge'];
  for (const length of probeRounds) {
    const lines = Array.from({ length }, () => round).flat();
    const { hasCompacted, harm, limit, unsupported } = await simulator.runClocked(
      scenarioFrom({ clocks: 'separate', clerks: 4, compactEvery: 5 }, lines),
    );
    if (hasCompacted || (harm ?? limit ?? unsupported) !== undefined) return ['snapshot'];
  }
  return [];
}
