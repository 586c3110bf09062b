/** Checks that a membership change eventually succeeds if it is retried while no fault is active. */
import { graceNs } from '../../check/facts/fault-free.ts';
import type { RequestedChange } from '../../check/facts/changes.ts';
import type { Facts } from '../../check/facts/facts.ts';
import type { Span } from '../../check/facts/periods.ts';
import { hasWritten } from '../../formats/history/operations.ts';
import { inconclusive, type Evidence, type PropertyFinding } from '../../check/property.ts';
import { counted, listed, nsPerMs, seconds } from '../../check/format.ts';
import { lateUnlessProgressing } from './slow-progress.ts';
import { catchUpMs } from '../../formats/history/limits.ts';
import { storeMayRefuse } from '../../check/progress/stalls.ts';

export function stuckChanges(facts: Facts): PropertyFinding[] {
  const pending = facts.goals.filter(
    ({ tries }) => !tries.some(({ completion }) => completion?.type === 'ok'),
  );
  // A new voter that is still catching up can block later membership changes. So if any unfinished change
  // adds a voter, all unfinished changes get the longer time limit, `catchUpMs`.
  const neededNs = Math.max(graceNs(facts), pending.some(addsVoters) ? catchUpMs * nsPerMs : 0);
  return pending.flatMap((goal) => {
    const { fromNs, toNs } = spanOf(goal);
    return facts.calm
      .map((interval) => ({ fromNs: Math.max(interval.fromNs, fromNs), toNs: Math.min(interval.toNs, toNs) }))
      .filter((interval) => interval.toNs - interval.fromNs >= neededNs)
      .map((interval) => {
        const evidence = evidenceOf(goal, interval, facts);
        if (facts.guarantees.completesAdminRequests)
          return lateUnlessProgressing(facts, facts.plan.nodes, interval, neededNs, evidence);
        return inconclusive('liveness', `${evidence.summary} ${storeMayRefuse}`, evidence.events);
      });
  });
}

/** Returns the time from the change's first request to its last response. Unfinished requests are ignored. */
function spanOf({ tries }: RequestedChange): Span {
  const last = tries.findLast(({ completion }) => completion !== undefined)?.completion;
  return { fromNs: tries[0]?.invoke.time ?? 0, toNs: last?.time ?? 0 };
}

function addsVoters({ tries }: RequestedChange): boolean {
  return tries.some(({ invoke: { value } }) =>
    value.to.voters.some((node) => !value.from.voters.includes(node)),
  );
}

function evidenceOf(
  { step, tries }: RequestedChange,
  { fromNs, toNs }: Span,
  { operations }: Facts,
): Evidence {
  // If every attempt is rejected with `change-in-progress` although writes are being committed, the cluster
  // is stuck in the previous membership change.
  const isBlocked = tries.every(
    ({ completion }) => completion?.error?.includes('change-in-progress') === true,
  );
  const isServing = operations.some(
    ({ completion, endNs }) => hasWritten(completion) && endNs > fromNs && endNs < toNs,
  );
  const voters = listed(tries[0]?.invoke.value.to.voters ?? []);
  return {
    summary:
      `Expected the change to voters ${voters} (${step}) to be committed, since no fault was active from ${seconds(fromNs)} to ${seconds(toNs)}, ` +
      `but none of its ${tries.length} requests succeeded.`,
    ...(isBlocked && isServing ? { rule: 'joint-ends' } : {}),
    events: tries.slice(-3).map(({ invoke, completion }) => completion?.index ?? invoke.index),
    details: counted(
      tries.map(({ completion }) => `${completion?.node ?? '?'}: ${completion?.error ?? 'no response'}`),
    ),
  };
}
