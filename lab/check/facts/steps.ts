/** The times and the nodes of each step of the plan. */
import type { HistoryEvent, LinkRule, NemesisEvent, NodeId } from '../../formats/history/history.ts';
import { concernsDisks, disturbs, type Fault } from '../../formats/plan/plan.ts';
import type { Span } from './periods.ts';

export interface StepTimes {
  readonly step: string;
  readonly fault: Fault;
  readonly nodes: readonly NodeId[];
  readonly rules: readonly LinkRule[];
  /**
   * When the lab began to put the fault in force, when it was in force, when the lab began to lift it, and
   * when it was lifted. The run's end stands for each time that did not come.
   */
  readonly times: readonly [beginsNs: number, inForceNs: number, endsNs: number, overNs: number];
  /** The time during which it struck; undefined if it never came in force. */
  readonly struck: Span | undefined;
  /** The last line that tells of it. */
  readonly last: NemesisEvent;
}

/** @param hasDiskFaults false if the cluster could not inject them, whatever the lines of their steps say */
export function stepsOf(
  history: readonly HistoryEvent[],
  endNs: number,
  hasDiskFaults: boolean,
): StepTimes[] {
  const lines = history.filter((event) => event.process === 'nemesis');
  return [...Map.groupBy(lines, ({ value }) => value.step)].flatMap(([step, events]) => {
    const at = (stage: NemesisEvent['value']['stage']): NemesisEvent | undefined =>
      events.find(({ value }) => value.stage === stage);
    const [first, last, inForce] = [events[0], events.at(-1), at('in-force')];
    if (first === undefined || last === undefined) return [];
    const { fault, nodes, rules } = (inForce ?? last).value;
    if (!hasDiskFaults && concernsDisks(fault) && inForce !== undefined) return [];
    const timeOf = (event: NemesisEvent | undefined): number => event?.time ?? endNs;
    const endsNs = timeOf(at('ends'));
    const isDeadly = fault.kind === 'kill' || fault.kind === 'power-cut';
    // A kill strikes before it is recorded as in force, and cuts open operations short: a dead node is asked
    // no more. A request to the cluster is done by the time it is recorded.
    const strikesNs = isDeadly || !disturbs(fault) ? first.time : timeOf(inForce);
    return {
      step,
      fault,
      nodes,
      rules,
      times: [first.time, timeOf(inForce), endsNs, timeOf(at('over') ?? at('skipped'))],
      struck: inForce && { fromNs: strikesNs, toNs: endsNs },
      last,
    };
  });
}

/** The steps that came in force, each with the time during which it struck. */
export function strikes(steps: readonly StepTimes[]): (StepTimes & Span)[] {
  return steps.flatMap((step) => (step.struck === undefined ? [] : [{ ...step, ...step.struck }]));
}
