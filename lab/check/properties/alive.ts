/** A node that ends without the lab's signal, or does not come up, has failed. */
import { conclude } from '../../support/check-outcome.ts';
import type { HistoryEvent, NodeId } from '../../formats/history/history.ts';
import { parseExitOutput } from './exit-output.ts';
import { late, property, violation, type Finding } from '../property.ts';
import { runToTheEnd } from './skips.ts';
import { nsPerMs, seconds } from '../words.ts';

/** How long the contract gives a node until `/status` answers 200. */
const readyWithinMs = 10_000;

export const alive = property('alive', 'safety', (facts) => {
  const goingDown = new Set<NodeId>();
  /** The last time at which each node came up or went down. */
  const changedNs = new Map<NodeId, number>();
  // From the last phase on the lab takes everything down.
  const findings = facts.history.slice(0, facts.phases.get('stop')?.index).flatMap((event): Finding[] => {
    if (event.f === 'life') {
      if (event.value.state === 'down') goingDown.add(event.node);
      else goingDown.delete(event.node);
      changedNs.set(event.node, event.time);
    }
    // Once the lab has announced that it ends a node, how that node ends is the lab's doing.
    if (event.f === 'exit' && !goingDown.has(event.node)) return [violation(exitEvidence(event))];
    if (event.f !== 'start-failed') return [];
    const { node, time, index, value } = event;
    const { crash, lines } = parseExitOutput(value.output);
    const why = [value.message, crash].filter((reason) => reason !== undefined).join(' ');
    const evidence = {
      summary: `Expected ${node} to come up, but at ${seconds(time)} it had not: ${why}`,
      events: [index],
      details: lines,
    };
    if (value.reason !== 'not-ready') return [violation(evidence)];
    // The lab has taken off waits for a processor before it gave the node up. A clock that stands still with
    // the lab shows less time than the node had.
    const limitNs = readyWithinMs * nsPerMs;
    const fromNs = Math.max(time - limitNs, changedNs.get(node) ?? 0);
    return [late({ ...facts, processorWaits: [] }, { fromNs, toNs: time }, limitNs, evidence)];
  });
  const starts = [...facts.lives.values()].flat().length;
  return { findings, ...conclude({ starts }, { reason: 'no node was started', remedy: runToTheEnd }) };
});

function exitEvidence({ node, time, index, value }: Extract<HistoryEvent, { f: 'exit' }>) {
  const { code, signal, limit, output } = value;
  const byItself = `it ended by itself, ${signal === null ? `with exit code ${code}` : `by signal ${signal}`}`;
  const how = limit === undefined ? byItself : `it was ended, since ${limit}`;
  const { crash, lines } = parseExitOutput(output);
  return {
    summary: `Expected ${node} to run until it is told to stop, but at ${seconds(time)} ${how}${crash === undefined ? '.' : `: ${crash}`}`,
    events: [index],
    details: lines,
  };
}
