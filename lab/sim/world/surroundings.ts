import type { Counts } from '../counters.ts';
import type { Conditions } from './conditions.ts';
import type { VirtualTime } from './virtual-time.ts';
import type { WorldEvent } from './world-event.ts';

/** All parts of a simulated cluster share these: links, network, disks and nodes. */
export interface Surroundings {
  readonly seed: number;
  readonly time: VirtualTime;
  readonly conditions: Conditions;
  readonly counts: Counts;
  /** Tells the listeners an event that happens now. */
  readonly tell: (event: WorldEvent) => void;
}
