/** Tracks the progress of a run from its events, for live display. */
import { OutageTracker } from '../check/facts/outage.ts';
import type { HistoryEvent, NemesisEvent, Phase, ScenarioProgress } from '../formats/history/history.ts';
import { describeFault } from '../formats/plan/describe-fault.ts';

/** The display name of each phase. */
export const phaseLabels: Readonly<Record<Phase, string>> = {
  start: 'starting nodes',
  faults: 'running clients and faults',
  heal: 'healing',
  recover: 'waiting for recovery',
  'final-reads': 'final reads through each voter',
  stop: 'stopping',
};

/** The window over which the displayed throughput is averaged. */
const rateWindowNs = 2e9;

export class Progress {
  phase: Phase = 'start';
  phaseBeganNs = 0;
  /** Whether the user has interrupted the run. */
  isInterrupted = false;
  /** Whether the run continues until the user stops it. */
  isOpenEnded = false;
  readonly counts = { ok: 0, fail: 0, info: 0 };
  leader: string | undefined;
  /** Zero if the nodes report no term. */
  term = 0;
  /** False if the nodes have no status. */
  knowsLeader = true;
  /** Descriptions of the active faults, by step id. */
  readonly faults = new Map<string, string>();
  /** For each plan step that has started: how far it has progressed, and a description of its fault. */
  readonly steps = new Map<
    string,
    { readonly stage: NemesisEvent['value']['stage']; readonly what: string }
  >();
  /**
   * Messages about events that are certain to fail the run, such as a node crash. They are shown immediately.
   */
  readonly alarms: string[] = [];
  /** The latest progress of a scenario, and its time. */
  scenario: (ScenarioProgress & { readonly timeNs: number }) | undefined;
  /** The names of the scenarios that were left out so far. */
  readonly leftOut = new Set<string>();
  readonly outage = new OutageTracker();
  readonly #okTimesNs: number[] = [];

  see(event: HistoryEvent): void {
    this.outage.see(event);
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

  /** The words that follow the leader's name, such as " in term 3". */
  get inTerm(): string {
    return this.term === 0 ? '' : ` in term ${this.term}`;
  }

  /** Returns the successful operations per second during the two seconds before `nowNs`. */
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
      case 'scenario':
        if (event.value.stage === 'skipped') this.leftOut.add(event.value.name);
        else this.scenario = { ...event.value, timeNs: event.time };
        return;
      case 'status': {
        const { role, term } = event.value.status;
        if (role === 'leader' && term >= this.term) {
          this.leader = event.node;
          this.term = term;
        } else if (this.leader === event.node && role !== 'leader') this.leader = undefined;
        return;
      }
      case 'partial-status': {
        const { leader, hasStatus = true } = event.value.status;
        this.knowsLeader = hasStatus;
        if (leader === event.node) this.leader = leader;
        else if (this.leader === event.node) this.leader = undefined;
        return;
      }
      case 'life':
        if (event.value.state === 'down' && this.leader === event.node) this.leader = undefined;
        return;
      case 'exit':
        this.alarms.push(
          `${event.node} exited unexpectedly (${event.value.signal ?? `exit code ${event.value.code ?? 'unknown'}`})`,
        );
        return;
      case 'start-failed':
        this.alarms.push(`${event.node} did not start: ${event.value.message}`);
        return;
      case 'lab-failure':
      case 'limit':
        this.alarms.push(event.value.message);
        return;
      case 'progress-check':
      case 'read-again':
      case 'replication':
      case 'setup':
      case 'bad-status':
      case 'bad-answer':
      case 'lag':
      case 'violation':
      case 'client-stall':
      case 'shortage':
      case 'processor-wait':
      case 'emptied':
      case 'snapshot-install':
      case 'damaged':
      case 'stays-down':
      case 'excused-exit':
      case 'digest':
      case 'read-back':
      case 'workload-check':
      case 'workload-data':
      case 'network':
      case 'cut-off':
      case 'usage':
    }
  }
}
