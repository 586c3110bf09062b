/** The time limit of `assertRecoversWithin`. The user chooses it, so a late write fails without a progress check. */
import { inconclusive } from '../../check/finding.ts';
import { hasWritten } from '../../formats/history/operations.ts';
import { describeResult, lastLineOf } from '../../check/describe-operation.ts';
import { lostElections } from '../../check/diagnosis/lost-elections.ts';
import { lacksTerms, votersAt, type Facts } from '../../check/facts/facts.ts';
import type { PropertyOutcome } from '../../check/property.ts';
import { counted, nsPerMs, seconds } from '../../check/format.ts';
import { lateUnlessProgressing } from './slow-progress.ts';
import { checkLeaderReported, describeStart } from '../../check/properties/recovers.ts';

/**
 * Checks that the cluster recovers within `withinMs` of a heal.
 * @param healedNs the time at which the last fault was healed
 * @param healed the index of the history event at that time
 */
export function recoversFrom(
  facts: Facts,
  healedNs: number,
  healed: number,
  withinMs: number,
): PropertyOutcome {
  const withinNs = withinMs * nsPerMs;
  const limitNs = healedNs + withinNs;
  const voters = votersAt(facts, healedNs);
  const writes = facts.operations.filter(({ f, endNs }) => f !== 'read' && endNs >= healedNs);
  const [accepted] = writes
    .filter(({ completion }) => hasWritten(completion))
    .toSorted((a, b) => a.endNs - b.endNs);
  if (accepted !== undefined) {
    if (accepted.endNs <= limitNs)
      return checkLeaderReported(facts, lastLineOf(accepted), accepted.endNs, healedNs);
    const evidence = {
      summary: `Expected a successful write within ${seconds(withinNs)} of ${describeStart(facts)}, but the first one took ${seconds(accepted.endNs - healedNs)}.`,
      events: [healed, lastLineOf(accepted)],
      details: [
        ...roles(facts, limitNs),
        ...lostElections(facts, { fromNs: healedNs, toNs: accepted.endNs }),
      ],
    };
    return [
      lateUnlessProgressing(facts, voters, { fromNs: healedNs, toNs: accepted.endNs }, withinNs, evidence),
    ];
  }
  const attempts = writes.filter(({ startNs }) => startNs <= limitNs);
  if (attempts.length === 0 || facts.endNs < limitNs)
    return [
      inconclusive(
        'liveness',
        `No write succeeded after ${describeStart(facts)}, but the run ${attempts.length === 0 ? 'attempted none' : 'ended'} within the time limit of ${seconds(withinNs)}. Let the run finish to check recovery.`,
        [healed],
      ),
    ];
  // The measured interval lasts until the last write ended, because on an overloaded machine the lab keeps
  // writing after the time limit. A write without a response ends when the run does.
  const untilNs = writes.reduce(
    (latest, { endNs }) => Math.max(latest, Math.min(endNs, facts.endNs)),
    limitNs,
  );
  return [
    lateUnlessProgressing(facts, voters, { fromNs: healedNs, toNs: untilNs }, withinNs, {
      summary: `Expected a leader and a successful write within ${seconds(withinNs)} of ${describeStart(facts)} at ${seconds(healedNs)}, but none of the ${writes.length} writes attempted until ${seconds(untilNs)} succeeded.`,
      events: [healed, ...writes.slice(-3).map(lastLineOf)],
      details: [
        ...roles(facts, untilNs),
        ...counted(writes.map(describeResult)),
        ...lostElections(facts, { fromNs: healedNs, toNs: untilNs }),
      ],
    }),
  ];
}

/** Describes each node's last status up to `untilNs`. */
function roles(facts: Facts, untilNs: number): string[] {
  if (lacksTerms(facts)) return [];
  const { plan, pollsByNode } = facts;
  return plan.nodes.map((node) => {
    const last = pollsByNode.get(node)?.findLast(({ answeredNs }) => answeredNs <= untilNs);
    return last === undefined
      ? `${node} never responded to GET /status`
      : `${node} reported at ${seconds(last.answeredNs)}: ${last.status.role} in term ${last.status.term}, leader ${last.status.leader ?? 'unknown'}`;
  });
}
