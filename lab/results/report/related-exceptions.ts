/** Decides which of the exceptions in a run's logs can have to do with the failure on the screen. */
import { timesOf } from '../../check/diagnosis/can-explain.ts';
import type { Facts } from '../../check/facts/facts.ts';
import type { PropertyResult } from '../../check/property.ts';
import { diskFaultsIn } from '../story/story-events.ts';
import type { Story } from '../story/story.ts';
import type { NodeOutput } from './node-output.ts';

/** A line gets its time when the lab reads it, which can be this much later than the response that follows it. */
const outputLagNs = 250e6;

/**
 * An exception counts if a process printed it before the failure, and still ran then. For a safety violation, that
 * process must be part of the evidence. A disk error that the lab injected never counts.
 */
export function relatedTo(
  story: Story,
  { concern }: PropertyResult,
  facts: Facts,
): NonNullable<NodeOutput['isRelated']> {
  const events = story.evidence.events.flatMap((line) => facts.history[line] ?? []);
  const involved = new Set([
    story.node,
    ...events.map((event) => ('node' in event ? event.node : undefined)),
  ]);
  const failedNs = timesOf(story.evidence, facts).at(-1) ?? facts.endNs;
  const diskFaults = diskFaultsIn(facts);
  return (node, { seconds, isSecondary }) => {
    if (concern === 'safety' && (isSecondary || !involved.has(node))) return false;
    const lastEndNs = facts.lives.get(node)?.findLast(({ toNs }) => toNs < failedNs)?.toNs;
    if (seconds === undefined) return lastEndNs === undefined;
    const printedNs = seconds * 1e9;
    const isInjected = diskFaults.some(
      ({ change, nodes, atNs, untilNs }) =>
        change === 'disk-failed' && nodes.includes(node) && atNs <= printedNs && printedNs <= untilNs,
    );
    return !isInjected && printedNs > (lastEndNs ?? -Infinity) && printedNs <= failedNs + outputLagNs;
  };
}
