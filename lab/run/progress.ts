/** A run's progress at one moment: a fold over its events. */
import type { HistoryEvent, NemesisEvent, Phase } from '../formats/history/history.ts';
import { describeFault } from '../formats/plan/describe-fault.ts';

/** The phases, in words. */
export const phaseWords: Readonly<Record<Phase, string>> = {
  start: 'starting nodes',
  faults: 'clients and faults at work',
  heal: 'healing',
  recover: 'waiting for recovery',
  'final-reads': 'final reads, each voter cut off in turn',
  stop: 'stopping',
};

/** The window for the rate shown. */
const rateWindowNs = 2e9;

export class Progress {
  phase: Phase = 'start';
  phaseBeganNs = 0;
  /** The user has asked the run to end. */
  isInterrupted = false;
  /** The run goes on until its user ends it. */
  isOpenEnded = false;
  readonly counts = { ok: 0, fail: 0, info: 0 };
  leader: string | undefined;
  term = 0;
  /** Faults in force by step, in words. */
  readonly faults = new Map<string, string>();
  /** The steps that have begun, each with its stage and its fault in words. */
  readonly steps = new Map<
    string,
    { readonly stage: NemesisEvent['value']['stage']; readonly what: string }
  >();
  /** Events for which the run will surely fail, shown as soon as they happen. */
  readonly alarms: string[] = [];
  readonly #okTimesNs: number[] = [];

  see(event: HistoryEvent): void {
    if (event.process === 'nemesis') {
      const { step, stage, fault, nodes } = event.value;
      this.steps.set(step, { stage, what: describeFault(fault, nodes) });
      if (stage === 'in-force') this.faults.set(step, describeFault(fault, nodes));
      if (stage === 'over' || stage === 'failed') this.faults.delete(step);
      return;
    }
    if (event.process === 'observer') {
      this.#seeObservation(event);
      return;
    }
    if (event.process === 'operator' || event.type === 'invoke') return;
    this.counts[event.type] += 1;
    if (event.type === 'ok') this.#okTimesNs.push(event.time);
  }

  /** Operations answered `ok` a second, over the last two seconds before `nowNs`. */
  okPerSecond(nowNs: number): number {
    const firstRecent = this.#okTimesNs.findIndex((time) => time > nowNs - rateWindowNs);
    this.#okTimesNs.splice(0, firstRecent === -1 ? this.#okTimesNs.length : firstRecent);
    return Math.round((this.#okTimesNs.length * 1e9) / rateWindowNs);
  }

  #seeObservation(event: Extract<HistoryEvent, { process: 'observer' }>): void {
    switch (event.f) {
      case 'phase':
        this.phase = event.value;
        this.phaseBeganNs = event.time;
        return;
      case 'status': {
        const { role, term } = event.value.status;
        if (role === 'leader' && term >= this.term) {
          this.leader = event.node;
          this.term = term;
        } else if (this.leader === event.node && role !== 'leader') this.leader = undefined;
        return;
      }
      case 'life':
        if (event.value.state === 'down' && this.leader === event.node) this.leader = undefined;
        return;
      case 'exit':
        this.alarms.push(
          `${event.node} ended by itself (${event.value.signal ?? `exit code ${event.value.code ?? 'unknown'}`})`,
        );
        return;
      case 'start-failed':
        this.alarms.push(`${event.node} did not start: ${event.value.message}`);
        return;
      case 'lab-failure':
        this.alarms.push(event.value.message);
        return;
      case 'setup':
      case 'bad-status':
      case 'bad-answer':
      case 'lag':
      case 'processor-wait':
      case 'emptied':
      case 'cut-off':
      case 'usage':
    }
  }
}
