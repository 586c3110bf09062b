/** Selects the faults that acted on a node while it violated a rule, or served the response that shows the failure. */
import { nodeOf } from '../../../check/describe-operation.ts';
import type { Facts } from '../../../check/facts/facts.ts';
import type { Span } from '../../../check/facts/periods.ts';
import { injectedSteps, type StepTimes } from '../../../check/facts/steps.ts';
import type { NodeId } from '../../../formats/history/history.ts';
import { faultTraits, pausesNodes } from '../../../formats/plan/plan.ts';
import { followsRestart } from './causing-faults.ts';
import { faultText } from '../fault-text.ts';
import type { LocatedViolation } from '../locate-violation.ts';
import type { Disruption, StoryEvent } from '../story-events.ts';

interface Action extends Span {
  readonly node: NodeId;
}

/** A node handles a held message, or its inputs from a pause, within this time after the fault's end. */
const afterEffectNs = 2e8;

/**
 * Returns the most important fault first.
 * @param shown the events that show the failure
 */
export function concurrentFaults(
  shown: readonly StoryEvent[],
  violation: LocatedViolation | undefined,
  disruptions: readonly Disruption[],
  { steps, plan }: Facts,
): StoryEvent[] {
  // The network has no part in what a node forgets.
  if (violation !== undefined && followsRestart(violation)) return [];
  const actions = shown.flatMap(({ mark, operation, atNs }): Action[] => {
    if (mark === undefined) return [];
    if (operation !== undefined) return [{ node: nodeOf(operation), fromNs: operation.startNs, toNs: atNs }];
    return mark === 'violation' && violation?.node !== undefined
      ? [{ node: violation.node, fromNs: atNs, toNs: atNs }]
      : [];
  });
  return injectedSteps(steps)
    .toSorted((a, b) => Number(actsLater(b)) - Number(actsLater(a)) || b.fromNs - a.fromNs)
    .flatMap((step): StoryEvent | StoryEvent[] => {
      const {
        fault,
        times: [beginsNs, activeNs],
      } = step;
      // A membership change is complete when it is recorded as active.
      const untilNs =
        fault.kind === 'membership' ? activeNs : step.toNs + (actsLater(step) ? afterEffectNs : 0);
      const action = actions.find(
        ({ node, fromNs, toNs }) =>
          step.fromNs < toNs && untilNs >= fromNs && actsOn(step, node, plan.voters),
      );
      if (action === undefined) return [];
      const { targets } = faultTraits[fault.kind];
      if (targets === 'paused' || targets === 'partitioned')
        return (
          disruptions.findLast(
            ({ change, nodes, atNs }) =>
              change === (targets === 'paused' ? 'paused' : 'cut') &&
              nodes.includes(action.node) &&
              atNs >= beginsNs &&
              atNs < action.toNs,
          ) ?? []
        );
      const sentence = faultText(step);
      return sentence === undefined ? [] : { atNs: step.fromNs, describe: () => ({ sentence }) };
    });
}

function actsLater({ fault }: StepTimes): boolean {
  return pausesNodes(fault) || (fault.kind === 'message' && fault.how !== 'lose');
}

function actsOn({ fault, nodes, rules }: StepTimes, node: NodeId, voters: readonly NodeId[]): boolean {
  if (fault.kind === 'membership') return true;
  // A duplicate concerns only its receiver.
  if (fault.kind === 'message')
    return rules.some(({ flow }) => flow.to === node || (flow.from === node && fault.how !== 'repeat'));
  const { affects, targets } = faultTraits[fault.kind];
  // A network that is equally slow for all nodes is only the background of a run.
  const isBackground = affects === 'peer-links' && targets === 'running' && nodes.length >= voters.length;
  return nodes.includes(node) && !isBackground;
}

/** Returns the ends of the pauses after which a node responds. Without them, a paused node would seem to respond. */
export function resumptions(
  shown: readonly StoryEvent[],
  faults: ReadonlySet<StoryEvent>,
  disruptions: readonly Disruption[],
): Disruption[] {
  const found = shown.flatMap(({ operation, atNs }) => {
    if (operation?.outcome !== 'ok') return [];
    const [pause, end] = disruptions
      .filter(
        (each) =>
          ['paused', 'resumed'].includes(each.change) &&
          each.nodes.includes(nodeOf(operation)) &&
          each.atNs < atNs,
      )
      .slice(-2);
    return pause !== undefined && faults.has(pause) && end?.change === 'resumed' ? end : [];
  });
  return [...new Set(found)];
}

/** Returns the request that made a node the leader between two times, if there was one. */
export function transferTo(node: NodeId, { fromNs, toNs }: Span, { steps }: Facts): StoryEvent | undefined {
  const step = steps.findLast(
    ({ fault, nodes, last, times: [beginsNs] }) =>
      fault.kind === 'transfer' &&
      last.value.stage !== 'skipped' &&
      nodes.includes(node) &&
      beginsNs > fromNs &&
      beginsNs < toNs,
  );
  const sentence = step && faultText(step);
  return step && sentence && { atNs: step.times[0], describe: () => ({ sentence }) };
}
