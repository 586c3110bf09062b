/** Decides which of the exceptions in a run's logs can have to do with the failure on the screen. */
import { timesOf } from '../../check/diagnosis/can-explain.ts';
import type { Facts } from '../../check/facts/facts.ts';
import type { PropertyResult } from '../../check/property.ts';
import type { PrintedException } from '../../formats/history/find-exception.ts';
import type { NodeId } from '../../formats/history/history.ts';
import type { Story } from '../../explain/story/story.ts';
import { injectedSteps } from '../../check/facts/steps.ts';

export type IsRelated = (node: NodeId, exception: PrintedException) => boolean;

/** A line gets its time when the lab reads it, which can be this much later than the response that follows it. */
const outputLagNs = 250e6;

/**
 * An exception counts if a process printed it before the failure, and still ran then. For a safety violation, that
 * process must be part of the evidence, and print it during the evidence. A disk error that the lab injected never counts.
 */
export function relatedTo(story: Story, { concern }: PropertyResult, facts: Facts): IsRelated {
  const events = story.evidence.events.flatMap((line) => facts.history[line] ?? []);
  const involved = new Set([
    story.node,
    ...events.map((event) => ('node' in event ? event.node : undefined)),
  ]);
  const times = timesOf(story.evidence, facts);
  const failedNs = times.at(-1) ?? facts.endNs;
  const sinceNs = concern === 'safety' ? (times[0] ?? 0) - outputLagNs : -Infinity;
  const isOwn = notInjected(facts);
  return (node, exception) => {
    const { seconds, isSecondary } = exception;
    if (concern === 'safety' && (isSecondary || !involved.has(node))) return false;
    const lastEndNs = facts.lives.get(node)?.findLast(({ toNs }) => toNs < failedNs)?.toNs;
    if (seconds === undefined) return concern !== 'safety' && lastEndNs === undefined;
    const printedNs = seconds * 1e9;
    if (!isOwn(node, exception)) return false;
    return printedNs > Math.max(lastEndNs ?? -Infinity, sinceNs) && printedNs <= failedNs + outputLagNs;
  };
}

/** Rejects the exceptions that a node printed while the lab made its disk fail. */
export function notInjected(facts: Facts): IsRelated {
  const failures = injectedSteps(facts.steps).filter(({ fault }) => fault.kind === 'failing-disk');
  return (node, { seconds = -1 }) =>
    !failures.some(
      ({ nodes, times: [, atNs, , untilNs] }) =>
        nodes.includes(node) && atNs <= seconds * 1e9 && seconds * 1e9 <= untilNs,
    );
}
