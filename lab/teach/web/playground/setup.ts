/** What all experiments share. A page can import it without the simulator. */
import type { NodeId } from '../../../formats/history/history.ts';
import { nsPerMs } from '../../../sim/world/virtual-time.ts';
import type { Setup, TimedAction } from './actions.ts';

export const nodeNames: readonly NodeId[] = ['n1', 'n2', 'n3', 'n4', 'n5'];
export const defaultSetup: Setup = { seed: 1, rate: 0, voters: [...nodeNames] };

/** Converts milliseconds, which may be fractional, to whole nanoseconds. */
export function inNs(atMs: number): number {
  return Math.round(atMs * nsPerMs);
}

export function actsUpTo(acts: readonly TimedAction[], untilNs: number): TimedAction[] {
  return acts.filter(({ atMs }) => inNs(atMs) <= untilNs);
}
