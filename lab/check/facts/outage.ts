/** Measures for how long a cluster has not served its clients. A fault may be the cause, so this decides no verdict. */
import type { HistoryEvent } from '../../formats/history/history.ts';
import { isClientEvent } from '../../formats/history/operations.ts';

export interface Outage {
  readonly kind: 'read' | 'write';
  readonly seconds: number;
}

/** An ordinary election can take this long. */
const secondsMin = 5;

export class OutageTracker {
  /** For each kind, when it was first tried after its latest success. */
  readonly #sinceNs = new Map<Outage['kind'], number>();

  see(event: HistoryEvent): void {
    if (event.f === 'phase' && event.value === 'final-reads') this.#sinceNs.clear();
    if (!isClientEvent(event)) return;
    const kind = event.f === 'read' ? 'read' : 'write';
    if (event.type === 'ok') this.#sinceNs.delete(kind);
    else if (!this.#sinceNs.has(kind)) this.#sinceNs.set(kind, event.time);
  }

  at(nowNs: number): Outage | undefined {
    return (['write', 'read'] as const)
      .map((kind) => ({ kind, seconds: Math.floor((nowNs - (this.#sinceNs.get(kind) ?? nowNs)) / 1e9) }))
      .find(({ seconds }) => seconds >= secondsMin);
  }
}

/** Returns the outage in which a run ended, if any. */
export function finalOutage(history: readonly HistoryEvent[]): Outage | undefined {
  const tracker = new OutageTracker();
  const end = history.findLast(({ f, value }) => f === 'phase' && value === 'stop') ?? history.at(-1);
  for (const event of history) tracker.see(event);
  return end && tracker.at(end.time);
}

/** Describes the longest of the outages in which clusters ended. Empty if there was none. */
export function describeOutages(outages: readonly (Outage | undefined)[]): string {
  const all = outages.filter((outage) => outage !== undefined);
  const [longest] = all.toSorted((a, b) => b.seconds - a.seconds);
  if (longest === undefined) return '';
  const { kind, seconds } = longest;
  const { length } = all.filter((outage) => outage.kind === kind);
  return length === 1
    ? `${outages.length === 1 ? 'The' : 'One'} cluster had served no ${kind} for ${seconds} s.`
    : `${length} clusters had served no ${kind} for up to ${seconds} s.`;
}
