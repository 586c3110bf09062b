/** Checks that every node starts, and does not exit unless the lab stops it. */
import { parseExitOutput } from '../../formats/history/exit-output.ts';
import type { HistoryEvent, NodeId } from '../../formats/history/history.ts';
import { conclude } from '../../support/check-outcome.ts';
import { crashSignature } from '../expected/crash-signature.ts';
import { inconclusive, violation, type PropertyFinding } from '../finding.ts';
import { nsPerMs, seconds } from '../format.ts';
import { property } from '../property.ts';
import { late } from '../time-limit.ts';
import { runToTheEnd } from './skips.ts';

/** The contract's time limit for a started node to respond to `GET /status` with 200. */
const readyWithinMs = 10_000;

export const alive = property('alive', 'safety', (facts) => {
  const isBoundByContract = facts.progressWithinMs === undefined;
  const goingDown = new Set<NodeId>();
  /** The last time at which each node came up or went down. */
  const changedNs = new Map<NodeId, number>();
  // In the `stop` phase the lab shuts down all nodes, so later events are ignored.
  const findings = facts.history
    .slice(0, facts.phases.get('stop')?.index)
    .flatMap((event): PropertyFinding[] => {
      if (event.f === 'life') {
        if (event.value.state === 'down') goingDown.add(event.node);
        else goingDown.delete(event.node);
        changedNs.set(event.node, event.time);
      }
      // An exit is expected once the lab has recorded that it is stopping the node.
      if (event.f === 'exit' && !goingDown.has(event.node)) {
        const evidence = exitEvidence(event);
        if (isBoundByContract || event.value.limit === undefined)
          return [violation({ ...evidence, signature: crashSignature(event.value.output) })];
        return [
          inconclusive(
            'safety',
            `${evidence.summary} That is a limit of the lab, not a rule of Raft.`,
            evidence.events,
          ),
        ];
      }
      if (event.f !== 'start-failed') return [];
      const { node, time, index, value } = event;
      const { crash, lines } = parseExitOutput(value.output);
      const why = [value.message, crash].filter((reason) => reason !== undefined).join(' ');
      const evidence = {
        summary: `Expected ${node} to start, but at ${seconds(time)} it was not ready: ${why}`,
        events: [index],
        details: lines,
      };
      if (value.reason !== 'not-ready')
        return [violation({ ...evidence, signature: crashSignature(value.output) })];
      if (!isBoundByContract) {
        const summary = `${evidence.summary} Raft allows a node to wait for its peers first. Check its output and its client port.`;
        return [{ verdict: 'undecided', concern: 'liveness', evidence: { ...evidence, summary } }];
      }
      // The node was not ready in time. Time spent waiting for a CPU is no excuse here, because the lab has
      // already added that time to the limit. But if the lab itself stalled, the node may have had less than
      // the full limit, and the finding is then inconclusive.
      const limitNs = readyWithinMs * nsPerMs;
      const fromNs = Math.max(time - limitNs, changedNs.get(node) ?? 0);
      return [late({ ...facts, processorWaits: [] }, { fromNs, toNs: time }, limitNs, evidence)];
    });
  const starts = [...facts.lives.values()].flat().length;
  return { findings, ...conclude({ starts }, { reason: 'no node was started', remedy: runToTheEnd }) };
});

function exitEvidence({ node, time, index, value }: Extract<HistoryEvent, { f: 'exit' }>) {
  const { code, signal, limit, output } = value;
  const byItself = `it exited on its own, ${signal === null ? `with exit code ${code}` : `with signal ${signal}`}`;
  const how = limit === undefined ? byItself : `it was killed because ${limit}`;
  const { crash, lines } = parseExitOutput(output);
  return {
    summary: `Expected ${node} to run until the lab stops it, but at ${seconds(time)} ${how}${crash === undefined ? '.' : `: ${crash}`}`,
    events: [index],
    details: lines,
  };
}
