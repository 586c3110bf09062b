/** Measures for how long a cluster has not served its clients. A fault may be the cause, so this decides no verdict. */
import type { HistoryEvent } from '../../formats/history/history.ts';
import { isClientEvent } from '../../formats/history/operations.ts';

export interface Outage {
  readonly kind: 'read' | 'write';
  readonly seconds: number;
  /** Whether the lab's faults can explain all of it. */
  readonly isUnderFaults: boolean;
}

/** An ordinary election can take this long. */
const secondsMin = 5;
const activeStages: readonly string[] = ['begins', 'in-force', 'ends'];

export class OutageTracker {
  /** For each kind, when it was first tried after its latest success. */
  readonly #sinceNs = new Map<Outage['kind'], number>();
  /** The kinds that have failed since then although the lab had left the cluster alone. */
  readonly #unexplained = new Set<Outage['kind']>();
  readonly #activeFaults = new Set<string>();
  /** The time of the latest event of a fault, a membership change or a transfer. */
  #lastFaultNs = -Infinity;

  see(event: HistoryEvent): void {
    if (event.f === 'phase' && event.value === 'final-reads') this.#sinceNs.clear();
    if (event.process === 'nemesis')
      this.#seeFault(event.value.step, activeStages.includes(event.value.stage), event.time);
    if (event.f === 'cut-off') this.#seeFault(event.f, event.value.cut.length > 0, event.time);
    if (event.process === 'operator') this.#lastFaultNs = event.time;
    if (!isClientEvent(event)) return;
    const kind = event.f === 'read' ? 'read' : 'write';
    if (event.type === 'ok') this.#sinceNs.delete(kind);
    else if (!this.#sinceNs.has(kind)) {
      this.#sinceNs.set(kind, event.time);
      this.#unexplained.delete(kind);
    } else if (event.type !== 'invoke' && this.#isCalmAt(event.time)) this.#unexplained.add(kind);
  }

  at(nowNs: number): Outage | undefined {
    return (['write', 'read'] as const)
      .map((kind) => {
        const sinceNs = this.#sinceNs.get(kind) ?? nowNs;
        const isUnderFaults = !this.#isCalmAt(sinceNs) && !this.#unexplained.has(kind);
        return { kind, seconds: Math.floor((nowNs - sinceNs) / 1e9), isUnderFaults };
      })
      .find(({ seconds }) => seconds >= secondsMin);
  }

  #seeFault(id: string, isActive: boolean, timeNs: number): void {
    if (isActive) this.#activeFaults.add(id);
    if (isActive || this.#activeFaults.delete(id)) this.#lastFaultNs = timeNs;
  }

  /** Whether the lab has left the cluster alone from `secondsMin` before that time until now. */
  #isCalmAt(timeNs: number): boolean {
    return this.#activeFaults.size === 0 && timeNs - this.#lastFaultNs >= secondsMin * 1e9;
  }
}

/** Returns the outage in which a run ended, if any. */
export function finalOutage(history: readonly HistoryEvent[]): Outage | undefined {
  const tracker = new OutageTracker();
  const end = history.findLast(({ f, value }) => f === 'phase' && value === 'stop') ?? history.at(-1);
  for (const event of history) tracker.see(event);
  return end && tracker.at(end.time);
}

/** Describes the longest of the outages in which clusters ended, and prefers those that no fault explains. */
export function describeOutages(outages: readonly (Outage | undefined)[]): string {
  const all = outages.filter((outage) => outage !== undefined);
  const [first] = all.toSorted(
    (a, b) => Number(a.isUnderFaults) - Number(b.isUnderFaults) || b.seconds - a.seconds,
  );
  if (first === undefined) return '';
  const { kind, seconds, isUnderFaults } = first;
  const { length } = all.filter((outage) => outage.kind === kind && outage.isUnderFaults === isUnderFaults);
  const cause = isUnderFaults ? ", which the lab's faults can cause" : ', even without faults';
  return length === 1
    ? `${outages.length === 1 ? 'The' : 'One'} cluster had served no ${kind} for ${seconds} s${cause}.`
    : `${length} clusters had served no ${kind} for up to ${seconds} s${cause}.`;
}
