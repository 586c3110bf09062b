import type { Counts } from './counters.ts';
import type { SimulatedConditions } from './conditions.ts';
import type { Scheduler } from './virtual-time.ts';
import type { WorldEvent } from './world-event.ts';

/** The context that the links, network, disks and nodes of a simulated cluster share. */
export interface SimContext {
  readonly seed: number;
  readonly time: Scheduler;
  readonly conditions: SimulatedConditions;
  readonly counts: Counts;
  /** Whether the simulator's own random faults happen, such as lost messages, slow flushes and stalls. */
  readonly faults: { areOn: boolean };
  /** Emits an event to the listeners, at the current virtual time. */
  readonly emit: (event: WorldEvent) => void;
}
