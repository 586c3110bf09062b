import type { RunContext } from '../run-context.ts';

/** How often a condition is checked if nothing is recorded. */
const idleMs = 250;

/** Waits for conditions, and checks them at every recorded event, so that the next fault follows without delay. */
export class Watch {
  readonly #context: RunContext;
  readonly #checks = new Set<() => void>();

  constructor(context: RunContext) {
    this.#context = context;
    context.recorder.onEvent(() => this.notify());
  }

  /** Call this after a change that the history does not record. */
  notify(): void {
    for (const check of this.#checks) check();
  }

  /** Returns whether the condition held within `withinMs`, and before the run stopped. */
  async until(holds: () => boolean, withinMs: number): Promise<boolean> {
    const { clock, observer, signal } = this.#context;
    // Most conditions hold at once, and the signals below are expensive.
    if (observer.evaluate(holds)) return true;
    const untilMs = clock.nowNs() / 1e6 + withinMs;
    const met = new AbortController();
    const woken = AbortSignal.any([signal, met.signal]);
    const check = (): void => {
      if (observer.evaluate(holds)) met.abort('met');
    };
    this.#checks.add(check);
    for (let leftMs = withinMs; leftMs >= 1 && !woken.aborted; leftMs = untilMs - clock.nowNs() / 1e6) {
      await this.#context.sleep(Math.min(leftMs, idleMs), woken);
      check();
    }
    this.#checks.delete(check);
    return met.signal.aborted;
  }
}
