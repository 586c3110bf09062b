/** Soon after the last heal, when all nodes answer `/status` again, there is a leader and a write. */
import { conclude, describeSkip } from '../../support/check-outcome.ts';
import { hasWritten } from '../../formats/history/operations.ts';
import { disturbs } from '../../formats/plan/plan.ts';
import { describeResult, lastLineOf } from '../describe-operation.ts';
import { votersAt, type Facts } from '../facts/facts.ts';
import { inconclusive, late, requiredProperty, type PropertyOutcome } from '../property.ts';
import { counted, listed, nsPerMs, seconds } from '../words.ts';

export const recovers = requiredProperty('recovers', 'liveness', (facts) => {
  const recover = facts.phases.get('recover');
  if (recover !== undefined)
    return recoversFrom(facts, recover.fromNs, recover.index, facts.plan.recoverWithinMs);
  return [
    inconclusive(
      'liveness',
      'The run ended before everything was healed, so there was nothing to recover from. A whole run would decide it.',
    ),
  ];
});

/** @param healedNs the time, and `healed` the history line, at which nothing was wrong any more */
export function recoversFrom(
  facts: Facts,
  healedNs: number,
  healed: number,
  withinMs: number,
): PropertyOutcome {
  const withinNs = withinMs * nsPerMs;
  const limitNs = healedNs + withinNs;
  const writes = facts.operations.filter(({ f, endNs }) => f !== 'read' && endNs >= healedNs);
  const [accepted] = writes
    .filter(({ completion }) => hasWritten(completion))
    .toSorted((a, b) => a.endNs - b.endNs);
  if (accepted !== undefined) {
    if (accepted.endNs <= limitNs) return leaderSaid(facts, lastLineOf(accepted), accepted.endNs, healedNs);
    const evidence = {
      summary: `Expected an accepted write within ${seconds(withinNs)} of ${beginning(facts)}, but the first one took ${seconds(accepted.endNs - healedNs)}.`,
      events: [healed, lastLineOf(accepted)],
      details: roles(facts, limitNs),
    };
    return [late(facts, { fromNs: healedNs, toNs: accepted.endNs }, withinNs, evidence)];
  }
  const attempts = writes.filter(({ startNs }) => startNs <= limitNs);
  if (attempts.length === 0 || facts.endNs < limitNs)
    return [
      inconclusive(
        'liveness',
        `No write was accepted after ${beginning(facts)}, but the run ${attempts.length === 0 ? 'tried none' : 'ended'} within the ${seconds(withinNs)} that a cluster has. A whole run would decide it.`,
        [healed],
      ),
    ];
  // Writes go on for longer if the machine is busy, and an open one waits until the run ends.
  const untilNs = writes.reduce(
    (latest, { endNs }) => Math.max(latest, Math.min(endNs, facts.endNs)),
    limitNs,
  );
  return [
    late(facts, { fromNs: healedNs, toNs: untilNs }, withinNs, {
      summary: `Expected a leader and an accepted write within ${seconds(withinNs)} of ${beginning(facts)} at ${seconds(healedNs)}, but of ${writes.length} writes tried until ${seconds(untilNs)} none was accepted.`,
      events: [healed, ...writes.slice(-3).map(lastLineOf)],
      details: [...roles(facts, untilNs), ...counted(writes.map(describeResult))],
    }),
  ];
}

/** The moment from which on the cluster had to serve. Nothing is healed in a run without faults. */
function beginning({ steps }: Facts): string {
  return steps.some(({ fault, struck }) => disturbs(fault) && struck !== undefined)
    ? 'the last heal'
    : 'the end of the planned time';
}

/** A write was accepted in time; some node ought to say that it leads. */
function leaderSaid(facts: Facts, write: number, acceptedNs: number, healedNs: number): PropertyOutcome {
  const later = facts.polls.filter(({ answeredNs }) => answeredNs >= healedNs);
  const took = `A write was accepted ${seconds(acceptedNs - healedNs)} after ${beginning(facts)}`;
  const leading = later.filter(({ status }) => status.role === 'leader').length;
  const outcome = conclude(
    { 'leader statuses': leading },
    {
      reason: `${took}, but not every voter was asked afterwards whether it leads`,
      remedy: 'A longer run would decide it.',
    },
  );
  if ('examined' in outcome) return { ...outcome, holds: `${took}.`, events: [write] };
  const voters = votersAt(facts, acceptedNs);
  const isAsked = (voter: string): boolean =>
    later.some(({ node, askedNs }) => node === voter && askedNs >= acceptedNs);
  if (!voters.every(isAsked)) return [inconclusive('liveness', describeSkip(outcome.skipped), [write])];
  const summary = `${took}, but no node ever said that it leads: expected role "leader" in the status of one of ${listed(voters)}.`;
  return [{ verdict: 'fail', concern: 'liveness', evidence: { summary, events: [write] } }];
}

/** Each node's last status by then. */
function roles({ plan, pollsByNode }: Facts, untilNs: number): string[] {
  return plan.nodes.map((node) => {
    const last = pollsByNode.get(node)?.findLast(({ answeredNs }) => answeredNs <= untilNs);
    return last === undefined
      ? `${node} never answered /status`
      : `${node} said at ${seconds(last.answeredNs)}: ${last.status.role} in term ${last.status.term}, leader ${last.status.leader ?? 'unknown'}`;
  });
}
