/** Notices a run that waits at one line for longer than it takes to confirm a stall. */
import type { HistoryEvent } from '../../formats/history/history.ts';
import { adapterLimitMs } from '../../formats/history/limits.ts';
import type { Plan } from '../../formats/plan/plan.ts';

/** A wait that the lab has given up. It says nothing against the node. */
export interface AbandonedWait {
  readonly ms: number;
  /** Whether a progress check was still open, so that the nodes may have stalled. */
  readonly isSuspect: boolean;
}

/** As multiples of the longest limit for a stall. */
const timeouts = { slow: 1 / 3, line: 1.5, check: 1.25 };
/** The other phases have their own limits, and take long on a store with much data. */
const timedPhases: readonly string[] = ['faults', 'heal', 'recover'];
/** A progress check counts elections instead of timing them, and needs a little less than this many terms. */
const termsMax = 50;

/** Returns the longest time that the lab takes to confirm a stall on an idle machine. */
export function stallLimitOf({ recoverWithinMs }: Plan): number {
  return Math.max(adapterLimitMs, recoverWithinMs);
}

export class LineTimer {
  readonly #limitMs: number;
  /** When the current line began. Undefined in a phase that is not timed. */
  #lineMs: number | undefined;
  /** When the line's first progress check began, or last saw a new term. */
  #checkMs: number | undefined;
  #isChecking = false;
  #term = 0;
  #termsInCheck = 0;

  constructor(limitMs: number) {
    this.#limitMs = limitMs;
  }

  see({ f, value }: HistoryEvent, nowMs: number): void {
    if (f === 'phase') this.#restart(timedPhases.includes(value) ? nowMs : undefined);
    else if (f === 'scenario') this.#restart(nowMs);
    else if (f === 'progress-check') {
      this.#isChecking = value.stage !== 'ends';
      if (this.#isChecking) this.#checkMs ??= nowMs;
    } else if (f === 'status' && value.status.term > this.#term) {
      this.#term = value.status.term;
      if (this.#isChecking && (this.#termsInCheck += 1) <= termsMax) this.#checkMs = nowMs;
    }
  }

  /** Whether the run has waited for so long that it is hardly any load on the machine. */
  isSlow(nowMs: number): boolean {
    return nowMs - (this.#lineMs ?? Infinity) > timeouts.slow * this.#limitMs;
  }

  /** Returns undefined while the wait may still end, or show a stall. */
  overdue(nowMs: number): AbandonedWait | undefined {
    const ms = nowMs - (this.#lineMs ?? Infinity);
    const mayConfirm = this.#isChecking && nowMs - (this.#checkMs ?? nowMs) <= timeouts.check * this.#limitMs;
    return ms > timeouts.line * this.#limitMs && !mayConfirm
      ? { ms, isSuspect: this.#isChecking }
      : undefined;
  }

  #restart(lineMs: number | undefined): void {
    this.#lineMs = lineMs;
    this.#checkMs = undefined;
    this.#termsInCheck = 0;
  }
}
