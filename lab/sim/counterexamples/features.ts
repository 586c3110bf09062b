/** Finds out which optional features a node has. */
import type { ClockedSimulator } from '../simulator/simulator.ts';
import { scenarioFrom } from '../../scenario/parse-scenario.ts';
import { entriesUntilSnapshot } from './service-snapshots.ts';

export const takesNoSnapshots = {
  reason: 'the service took no snapshot, although its log grew far beyond maxraftstate',
  remedy: 'They are the last part of the lab.',
};

/** A node lists them in its status. A key-value service has snapshots, unless a long log causes none. */
export async function featuresOf(simulator: ClockedSimulator): Promise<readonly string[]> {
  if (simulator.onLabRaft === undefined)
    return (await simulator.runClocked(scenarioFrom({ clocks: 'separate' }, ['wait leader']))).features;
  return (await entriesUntilSnapshot(simulator, 5)) === Infinity ? [] : ['snapshot'];
}
