/** Which rule the nodes' own lines show broken, if they can be relied on. */
import type { NodeId } from '../../formats/history/history.ts';
import type { TraceEvent } from '../../formats/history/trace.ts';
import type { Facts } from '../facts/facts.ts';
import type { Breach } from '../invariants/breach.ts';
import { brokenRules } from '../invariants/broken-rules.ts';

/** The rules that the lines show broken; undefined without lines, or if one node's are unreliable. */
export function brokenByTraces(facts: Facts): readonly Breach[] | undefined {
  const { traces, plan, operations } = facts;
  if (traces === undefined || traces.size === 0 || lateNode(facts) !== undefined) return undefined;
  return brokenRules(traces, { voters: plan.voters, outgoing: [] }, operations);
}

/** A node whose lines come too late to prove anything. */
export function lateNode({ traces = new Map(), pollsByNode }: Facts): NodeId | undefined {
  for (const [node, trace] of traces) if (isLate(trace, pollsByNode.get(node) ?? [])) return node;
  return undefined;
}

/** A line needs a moment from the node to the lab, and more on a busy machine. */
const heardWithinNs = 2e9;

/** Whether the lines told of a commit later than a status: buffered lines die with the process. */
function isLate(trace: readonly TraceEvent[], polls: Facts['polls']): boolean {
  let next = 0;
  let commit = 0;
  for (const { answeredNs, status } of polls) {
    for (let traceLine = trace[next]; traceLine !== undefined; traceLine = trace[next]) {
      if (traceLine.timeNs > answeredNs + heardWithinNs) break;
      const { line } = traceLine;
      if (line.raft === 'commit' || line.raft === 'install') commit = Math.max(commit, line.index);
      if (line.raft === 'start') commit = Math.max(commit, line.snapshot);
      next += 1;
    }
    if ((status.commitIndex ?? 0) > commit) return true;
  }
  return false;
}
