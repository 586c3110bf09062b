/**
 * Checks that every voter catches up after the last fault is healed. It must apply the log up to the highest
 * commit index that any node reported before the final reads.
 */
import { conclude } from '../../support/check-outcome.ts';
import type { Facts } from '../../check/facts/facts.ts';
import { inconclusive, type Check } from '../../check/property.ts';
import { runToTheEnd, withoutStatusFields } from '../../check/properties/skips.ts';
import { nsPerMs, seconds } from '../../check/format.ts';
import { lateUnlessProgressing, recoveryLimitMs } from './slow-progress.ts';

export function behindCommit(facts: Facts): Check {
  const { polls, pollsByNode, phases, finalVoters, tries } = facts;
  const recover = phases.get('recover');
  if (recover === undefined)
    return {
      findings: [],
      skipped: { reason: 'the run ended before the cluster was healed', remedy: runToTheEnd },
    };
  const commitOf = ({ status }: (typeof polls)[number]): number => status.commitIndex ?? -1;
  const [highest] = polls
    .filter(({ answeredNs }) => answeredNs <= recover.toNs)
    .toSorted((a, b) => commitOf(b) - commitOf(a));
  const unreported = withoutStatusFields('commitIndex with appliedIndex', facts);
  if (highest?.status.commitIndex === undefined) return { findings: [], skipped: unreported };
  const { commitIndex } = highest.status;
  // A voter may have been added by the last membership change. So its time to catch up does not start before
  // that change.
  const changedNs = Math.max(0, ...tries.map(({ invoke, completion }) => (completion ?? invoke).time));
  const fromNs = Math.max(recover.fromNs, highest.answeredNs, changedNs);
  const reached = new Set<string>();
  const findings = finalVoters.flatMap((voter) => {
    const nodePolls = (pollsByNode.get(voter) ?? []).filter(({ askedNs }) => askedNs >= recover.fromNs);
    const last = nodePolls.at(-1);
    if (last?.status.appliedIndex === undefined || facts.damaged.has(voter)) return [];
    if (nodePolls.some(({ status }) => (status.appliedIndex ?? 0) >= commitIndex)) {
      reached.add(voter);
      return [];
    }
    const elapsedNs = last.askedNs - fromNs;
    const events = [highest.index, last.index].toSorted((a, b) => a - b);
    const lag = `${voter} had applied only up to index ${last.status.appliedIndex} at ${seconds(last.answeredNs)}, while ${highest.node} had reported commitIndex ${commitIndex} at ${seconds(highest.answeredNs)}`;
    const limitNs = recoveryLimitMs(facts) * nsPerMs;
    if (elapsedNs < limitNs)
      return [
        inconclusive(
          'liveness',
          `${lag}; the run ended ${seconds(Math.max(0, elapsedNs))} later, too early to tell whether ${voter} catches up. Run longer.`,
          events,
        ),
      ];
    const summary = `Expected every voter to apply all committed entries within ${seconds(limitNs)} of the heal, but ${lag}.`;
    return [
      lateUnlessProgressing(facts, [voter], { fromNs, toNs: last.answeredNs }, limitNs, { summary, events }),
    ];
  });
  const uncompared = polls.some(({ status }) => status.appliedIndex !== undefined)
    ? {
        reason: 'nothing was committed, or no voter responded to GET /status after the heal',
        remedy: runToTheEnd,
      }
    : unreported;
  return { findings, ...conclude({ voters: commitIndex > 0 ? reached.size : 0 }, uncompared) };
}
