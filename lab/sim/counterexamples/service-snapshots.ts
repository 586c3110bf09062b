/** Finds out when a key-value service takes its snapshots, and makes a scenario long enough for one. */
import type { ClockedRun } from '../clocked/run-clocked.ts';
import type { ClockedSimulator } from '../simulator/simulator.ts';
import { scenarioFrom } from '../../scenario/parse-scenario.ts';
import { type Scenario, linesOf } from '../../scenario/scenario.ts';

/** A longer log than the course's tests allow. */
const probeEntries = 200;

/**
 * A service may count its entries, or check its size only now and then, so that a scenario is too short for a snapshot.
 * Such a scenario runs again on a log that is almost long enough.
 */
export async function runWithSnapshot(simulator: ClockedSimulator, scenario: Scenario): Promise<ClockedRun> {
  const run = await simulator.runClocked(scenario);
  const { actions, compactEvery } = scenario;
  const firstCall = actions.findIndex(({ kind }) => kind === 'call');
  if (compactEvery === undefined || firstCall < 0 || run.hasCompacted || hasEndedEarly(run)) return run;
  const needed = (await entriesUntilSnapshot(simulator, compactEvery)) ?? Infinity;
  if (needed <= 2 * compactEvery || needed === Infinity) return run;
  // A stall concerns the line after it.
  const at = actions.slice(0, firstCall).findLastIndex(({ kind }) => kind !== 'stall') + 1;
  const lines = linesOf(scenario).toSpliced(at, 0, `try fill ${needed - compactEvery} entries`);
  const again = await simulator.runClocked(scenarioFrom(scenario, lines));
  return { ...again, work: run.work + again.work };
}

const hasEndedEarly = ({ harm, limit, unsupported }: ClockedRun): boolean =>
  (harm ?? limit ?? unsupported) !== undefined;

const probes = new WeakMap<ClockedSimulator, Map<number, Promise<number | undefined>>>();

/** Resolves with `Infinity` if a service takes no snapshot, and with undefined if it fails before one. */
export function entriesUntilSnapshot(
  simulator: ClockedSimulator,
  compactEvery: number,
): Promise<number | undefined> {
  const known = probes.get(simulator) ?? new Map<number, Promise<number | undefined>>();
  const entries = known.get(compactEvery) ?? probe(simulator, compactEvery);
  probes.set(simulator, known.set(compactEvery, entries));
  return entries;
}

async function probe(simulator: ClockedSimulator, compactEvery: number): Promise<number | undefined> {
  const run = await simulator.runClocked(
    scenarioFrom({ clocks: 'separate', clerks: 1, compactEvery }, [`fill ${probeEntries} entries`]),
  );
  if (run.hasCompacted) return run.calls.length;
  return hasEndedEarly(run) || run.performed[0]?.hasSucceeded !== true ? undefined : Infinity;
}
