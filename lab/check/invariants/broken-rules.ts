/** Compares the nodes' lines with the rules of Raft. Terms order the lines, since no clock is shared. */
import type { Operation } from '../../formats/history/operations.ts';
import type { Traces } from '../../formats/history/trace.ts';
import { lookAtAnswers } from './answers.ts';
import { TracedNode } from './traced-node.ts';
import type { Breach, Report } from './breach.ts';
import { lookAtElections } from './elections.ts';
import { lookAt } from './own-rules.ts';
import type { VoterConfig } from './quorums.ts';
import { raftRuleNames } from './catalogue.ts';
import { lookAtReplication } from './replication.ts';
import { TracedCluster } from './traced-cluster.ts';

/**
 * The broken rules, the first cause first: the lowest term, and within a term a cause before its
 * consequences.
 * @param first the configuration that the cluster began with
 * @param operations the requests of clients with their answers
 */
export function brokenRules(
  traces: Traces,
  first: VoterConfig,
  operations: readonly Operation[],
): readonly Breach[] {
  const breaches: Breach[] = [];
  const report: Report = (broken, { node, term, operation }, proof) => {
    if (broken !== undefined)
      breaches.push({ rule: broken.rule, node, operation, term, says: `${node} ${broken.says}.`, proof });
  };
  const cluster = new TracedCluster();
  for (const [node, trace] of traces) {
    const traced = new TracedNode(node, first);
    for (const traceLine of trace) {
      lookAt(traced, traceLine, report);
      traced.take(traceLine);
      cluster.hear(traced, traceLine);
    }
  }
  lookAtElections(cluster, report);
  lookAtReplication(cluster, report);
  lookAtAnswers(operations, traces, cluster, report);
  return breaches.toSorted((a, b) => a.term - b.term || rank(a) - rank(b));
}

function rank({ rule }: Breach): number {
  return raftRuleNames.indexOf(rule);
}
