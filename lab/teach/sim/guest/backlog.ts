/**
 * Stops a guest that computes for longer than its events are apart. The lab cannot count a guest's instructions, so
 * this limit is on CPU time. Waiting for a CPU does not count wherever the lab can measure that.
 */
import { LimitExceeded } from '../../../sim/cluster/limits.ts';
import type { CpuMeter, Guest } from './guest.ts';

/** Six times what one event can add, so that a single pause, as for garbage collection, never stops a guest. */
const backlogMsMax = 3_000;
/** Reading the CPU time of a process is slow, so it begins only at this backlog. No event adds more. */
const meteredFromMs = 500;

export class Backlog {
  readonly #guest: Pick<Guest, 'cpuMeter'>;
  readonly #allowedMs: number;
  #ms = 0;
  #meter: CpuMeter | undefined;

  /** @param allowedMs the average time of an event that adds no backlog */
  constructor(guest: Pick<Guest, 'cpuMeter'>, allowedMs: number) {
    this.#guest = guest;
    this.#allowedMs = allowedMs;
  }

  /** @throws LimitExceeded */
  add(event: string, elapsedMs: number): void {
    const chargedMs = Math.min(elapsedMs, meteredFromMs, this.#meter?.() ?? Infinity);
    this.#ms = Math.max(0, this.#ms + chargedMs - this.#allowedMs);
    if (this.#ms > backlogMsMax)
      throw new LimitExceeded(
        'slow',
        `kept computing for more than ${this.#allowedMs} ms per event, last for a "${event}" event`,
      );
    this.#meter =
      this.#ms < meteredFromMs ? undefined : (this.#meter ?? this.#guest.cpuMeter?.() ?? ownCpuMeter());
  }
}

/** For a guest in the lab's own process. */
function ownCpuMeter(): CpuMeter {
  if (!('process' in globalThis)) return () => undefined;
  let last = process.cpuUsage();
  return () => {
    const { user, system } = process.cpuUsage(last);
    last = process.cpuUsage();
    return (user + system) / 1_000;
  };
}
