/**
 * Checks that every voter catches up after the last fault is healed. It must apply the log up to the highest
 * commit index that any node reported before the final reads.
 */
import { conclude } from '../../../support/check-outcome.ts';
import type { Facts } from '../../facts/facts.ts';
import { inconclusive } from '../../finding.ts';
import type { Check } from '../../property.ts';
import { runToTheEnd, withoutStatusFields } from '../skips.ts';
import { seconds } from '../../format.ts';
import { stallsOf } from '../../progress/stalls.ts';
import type { Poll } from '../../facts/polls.ts';

export function behindCommit(facts: Facts): Check {
  const stalls = facts.phases.has('recover') ? stallsOf(facts, 'status-promises') : [];
  const check = laggingVoters(facts);
  return stalls.length > 0 ? { ...check, findings: stalls } : check;
}

function laggingVoters(facts: Facts): Check {
  const { polls, pollsByNode, phases, finalVoters } = facts;
  const recover = phases.get('recover');
  if (recover === undefined)
    return {
      findings: [],
      skipped: { reason: 'the run ended before the cluster was healed', remedy: runToTheEnd },
    };
  const commitOf = ({ status }: Poll): number => status.commitIndex ?? -1;
  const [highest] = polls
    .filter(({ answeredNs }) => answeredNs <= recover.toNs)
    .toSorted((a, b) => commitOf(b) - commitOf(a));
  const unreported = withoutStatusFields('commitIndex with appliedIndex', facts);
  if (highest?.status.commitIndex === undefined) return { findings: [], skipped: unreported };
  const { commitIndex } = highest.status;
  const reached = new Set<string>();
  const findings = finalVoters.flatMap((voter) => {
    const nodePolls = (pollsByNode.get(voter) ?? []).filter(({ askedNs }) => askedNs >= recover.fromNs);
    const last = nodePolls.at(-1);
    if (last?.status.appliedIndex === undefined || facts.damaged.has(voter)) return [];
    if (nodePolls.some(({ status }) => (status.appliedIndex ?? 0) >= commitIndex)) {
      reached.add(voter);
      return [];
    }
    const events = [highest.index, last.index].toSorted((a, b) => a - b);
    const description = `${voter} had applied only up to index ${last.status.appliedIndex} at ${seconds(last.answeredNs)}, while ${highest.node} had reported commitIndex ${commitIndex} at ${seconds(highest.answeredNs)}`;
    return [inconclusive('liveness', `${description}, but the lab could not confirm a stall.`, events)];
  });
  const uncompared = polls.some(({ status }) => status.appliedIndex !== undefined)
    ? {
        reason: 'nothing was committed, or no voter responded to GET /status after the heal',
        remedy: runToTheEnd,
      }
    : unreported;
  return {
    findings,
    ...conclude({ voters: commitIndex > 0 ? reached.size : 0 }, uncompared),
  };
}
