/**
 * Checks the traces of the nodes against the invariants. Traces are self-reported, so they explain a failure but never
 * change a verdict.
 */
import type { CommitRule } from '../../../formats/history/configurations.ts';
import { contractGuarantees } from '../../../formats/history/guarantees.ts';
import type { Operation } from '../../../formats/history/operations.ts';
import type { Traces } from '../../../formats/history/trace.ts';
import { raftRuleNames } from '../../rules/rules.ts';
import type { VoterConfig } from '../quorums.ts';
import { TracedNode } from './traced-node.ts';
import type { Violation } from '../violation.ts';
import { checkElections, withoutVotesForWinners } from './check-elections.ts';
import { checkLine } from './check-node.ts';
import { checkReplication } from './check-replication.ts';
import { checkResponses } from './check-responses.ts';
import type { ReportTraceViolation } from './report.ts';
import { TracedCluster } from './traced-cluster.ts';

/**
 * Returns the violations with the root cause first. The nodes share no clock, so violations are sorted by
 * term. Within a term they follow the order of `catalogue.ts`, which lists causes before their consequences.
 */
export function checkTraces(
  traces: Traces,
  initialConfig: VoterConfig,
  operations: readonly Operation[],
  commitRule: CommitRule = contractGuarantees,
): readonly Violation[] {
  const violations: (Violation & { readonly term: number })[] = [];
  const report: ReportTraceViolation = (violation, { term, operation }, proof) => {
    if (violation !== undefined) violations.push({ ...violation, term, operation, proof });
  };
  const cluster = new TracedCluster();
  for (const [node, trace] of traces) {
    const traced = new TracedNode(node, initialConfig);
    for (const event of trace) {
      checkLine(traced, event, report);
      traced.take(event);
      cluster.add(traced, event);
    }
  }
  checkElections(cluster, report);
  checkReplication(cluster, commitRule, report);
  checkResponses(operations, traces, cluster, report);
  return withoutVotesForWinners(violations, cluster).toSorted((a, b) => a.term - b.term || rank(a) - rank(b));
}

function rank({ rule }: Violation): number {
  return raftRuleNames.indexOf(rule);
}
