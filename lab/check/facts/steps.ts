/** Extracts the timing and the affected nodes of each step of the plan from the history. */
import type { HistoryEvent, LinkRule, NemesisEvent, NodeId } from '../../formats/history/history.ts';
import { killsNodes, affectsDisks, impairsNodes, type Fault } from '../../formats/plan/plan.ts';
import type { Span } from './periods.ts';

export interface StepTimes {
  readonly step: string;
  readonly fault: Fault;
  readonly nodes: readonly NodeId[];
  readonly rules: readonly LinkRule[];
  /**
   * Four times: the start and the end of injecting the fault, and the start and the end of healing it. If the
   * step never got that far, the time is the end of the run.
   */
  readonly times: readonly [beginsNs: number, activeNs: number, endsNs: number, overNs: number];
  /** The interval in which the fault had an effect. Undefined if it was never injected. */
  readonly struck: Span | undefined;
  /** The last nemesis event of the step. */
  readonly last: NemesisEvent;
}

/**
 * @param hasDiskFaults false if the cluster could not inject disk faults. Plan steps with a disk fault are
 * then left out, even if the history records the fault as injected.
 */
export function stepsOf(
  history: readonly HistoryEvent[],
  endNs: number,
  hasDiskFaults: boolean,
): StepTimes[] {
  const lines = history.filter((event) => event.process === 'nemesis');
  return [...Map.groupBy(lines, ({ value }) => value.step)].flatMap(([step, events]) => {
    const at = (stage: NemesisEvent['value']['stage']): NemesisEvent | undefined =>
      events.find(({ value }) => value.stage === stage);
    const [first, last, active] = [events[0], events.at(-1), at('in-force')];
    if (first === undefined || last === undefined) return [];
    const { fault, nodes, rules } = (active ?? last).value;
    if (!hasDiskFaults && affectsDisks(fault) && active !== undefined) return [];
    const timeOf = (event: NemesisEvent | undefined): number => event?.time ?? endNs;
    const endsNs = timeOf(at('ends'));
    // Normally a fault takes effect when the history records it as active. Two kinds take effect earlier, at
    // the first event of their plan step. A kill immediately aborts the operations in flight. A membership
    // change or leadership transfer is already complete when it is recorded as active.
    const effectiveFromNs = killsNodes(fault) || !impairsNodes(fault) ? first.time : timeOf(active);
    return {
      step,
      fault,
      nodes,
      rules,
      times: [first.time, timeOf(active), endsNs, timeOf(at('over') ?? at('skipped'))],
      struck: active && { fromNs: effectiveFromNs, toNs: endsNs },
      last,
    };
  });
}

/** Returns the steps whose fault was injected, each with the interval in which it had an effect. */
export function injectedSteps(steps: readonly StepTimes[]): (StepTimes & Span)[] {
  return steps.flatMap((step) => (step.struck === undefined ? [] : [{ ...step, ...step.struck }]));
}
