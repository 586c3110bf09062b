/** Checks the traces of a run, provided that they are reliable. */
import type { NodeId } from '../../formats/history/history.ts';
import type { TraceEvent } from '../../formats/history/trace.ts';
import type { Facts } from '../facts/facts.ts';
import { checkTraces } from '../invariants/traces/check-traces.ts';
import type { Violation } from '../invariants/violation.ts';

/** Returns undefined if there are no traces, or if the trace of any node is unreliable. */
export function violationsInTraces(facts: Facts): readonly Violation[] | undefined {
  const { traces, plan, operations, guarantees } = facts;
  if (traces === undefined || traces.size === 0 || lateNode(facts) !== undefined) return undefined;
  return checkTraces(traces, { voters: plan.voters, outgoing: [] }, operations, guarantees);
}

/** Returns a node whose trace lines arrive too late to prove anything. */
export function lateNode({ traces = new Map(), pollsByNode }: Facts): NodeId | undefined {
  for (const [node, trace] of traces) if (isLate(trace, pollsByNode.get(node) ?? [])) return node;
  return undefined;
}

/** Maximum delay between a node printing a trace line and the lab timestamping it. */
const traceDelayNsMax = 2e9;

/**
 * Returns whether the trace reports a commit much later than `/status` does. Such a node buffers its output,
 * so it loses trace lines when it crashes.
 */
function isLate(trace: readonly TraceEvent[], polls: Facts['polls']): boolean {
  let next = 0;
  let commit = 0;
  for (const { answeredNs, status } of polls) {
    for (let traceLine = trace[next]; traceLine !== undefined; traceLine = trace[next]) {
      if (traceLine.timeNs > answeredNs + traceDelayNsMax) break;
      const { line } = traceLine;
      if (line.raft === 'commit' || line.raft === 'install') commit = Math.max(commit, line.index);
      if (line.raft === 'start') commit = Math.max(commit, line.snapshot);
      next += 1;
    }
    if ((status.commitIndex ?? 0) > commit) return true;
  }
  return false;
}
