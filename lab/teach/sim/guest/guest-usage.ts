/** Charges what one incarnation of a guest does to its cluster's limits, and says what it kept doing if one is exceeded. */
import { LimitExceeded, workOf, type Usage } from '../../../sim/cluster/limits.ts';
import type { Effect } from './protocol.ts';

/** Of an event or a response. At this rate, long messages take the lab as long per unit as many short ones. */
const charactersPerWork = 2;

export class GuestUsage {
  readonly #usage: Usage;
  /** By what the node did, as in "sending AppendEntries". */
  readonly #activities = new Map<string, { count: number; work: number }>();

  constructor(usage: Usage) {
    this.#usage = usage;
  }

  /**
   * @param characters the length of the event and of its response. Prints are free, so that adding one changes no result.
   * @throws LimitExceeded
   */
  addEvent(effects: readonly Effect[], characters: number): void {
    const work = Math.ceil(characters / charactersPerWork) + workOf.step * effects.length;
    for (const effect of effects) this.#note(activityOf(effect), work / effects.length);
    this.#usage.beginStep();
    this.#usage.addWork(work);
  }

  /** Adds the node's most costly activity to a limit that it has reached bit by bit. */
  explain(error: unknown): unknown {
    if (!(error instanceof LimitExceeded) || !['run-work', 'messages'].includes(error.kind)) return error;
    const [most] = [...this.#activities].toSorted(([, a], [, b]) => b.work - a.work);
    if (most === undefined) return error;
    const [activity, { count }] = most;
    const times = count === 1 ? 'once' : `${count.toLocaleString('en-US')} times`;
    return new LimitExceeded(error.kind, `used up the test's budget, mostly by ${activity} (${times})`);
  }

  #note(activity: string, work: number): void {
    const before = this.#activities.get(activity) ?? { count: 0, work: 0 };
    this.#activities.set(activity, { count: before.count + 1, work: before.work + work });
  }
}

function activityOf(effect: Effect): string {
  switch (effect.effect) {
    case 'send': {
      const type = effect.message.type;
      return `sending ${typeof type === 'string' && /^\w{1,30}$/.test(type) ? type : 'requests'}`;
    }
    case 'respond':
      return 'responding to its peers';
    case 'reply':
      return 'responding to clients';
    case 'append':
    case 'rewrite':
    case 'flush':
      return 'writing to its disk';
  }
}
