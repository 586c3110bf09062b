/** A change that is asked for again and again while nothing stands in its way comes about. */
import { conclude } from '../../../support/check-outcome.ts';
import { graceNs } from '../../facts/calm.ts';
import type { Goal } from '../../facts/changes.ts';
import type { Facts } from '../../facts/facts.ts';
import type { Span } from '../../facts/periods.ts';
import { hasWritten } from '../../../formats/history/operations.ts';
import { late, type Check, type Evidence } from '../../property.ts';
import { withoutChange } from '../skips.ts';
import { counted, listed, nsPerMs, seconds } from '../../words.ts';

/** How long the contract gives a new voter to catch up. */
const catchUpMs = 30_000;

export function neverGranted(facts: Facts): Check {
  const pending = facts.goals.filter(
    ({ tries }) => !tries.some(({ completion }) => completion?.type === 'ok'),
  );
  // A new voter may also still be catching up for a change that was asked for before, and hold up those after
  // it.
  const neededNs = Math.max(graceNs(facts), pending.some(addsVoters) ? catchUpMs * nsPerMs : 0);
  const findings = pending.flatMap((goal) => {
    const { fromNs, toNs } = spanOf(goal);
    return facts.calm
      .map((calm) => ({ fromNs: Math.max(calm.fromNs, fromNs), toNs: Math.min(calm.toNs, toNs) }))
      .filter((calm) => calm.toNs - calm.fromNs >= neededNs)
      .map((calm) => late(facts, calm, neededNs, evidenceOf(goal, calm, facts)));
  });
  const changes = facts.goals.length - pending.length;
  return { findings, ...conclude({ changes }, withoutChange(facts, 'no membership change was granted')) };
}

/** From the first request to the last answer. A request that is open when the history ends proves nothing. */
function spanOf({ tries }: Goal): Span {
  const last = tries.findLast(({ completion }) => completion !== undefined)?.completion;
  return { fromNs: tries[0]?.invoke.time ?? 0, toNs: last?.time ?? 0 };
}

function addsVoters({ tries }: Goal): boolean {
  return tries.some(({ invoke: { value } }) =>
    value.to.voters.some((node) => !value.from.voters.includes(node)),
  );
}

function evidenceOf({ step, tries }: Goal, { fromNs, toNs }: Span, { operations }: Facts): Evidence {
  // The change before it is said to be under way still, although entries are committed.
  const isHeldUp = tries.every(
    ({ completion }) => completion?.error?.includes('change-in-progress') === true,
  );
  const isServing = operations.some(
    ({ completion, endNs }) => hasWritten(completion) && endNs > fromNs && endNs < toNs,
  );
  const voters = listed(tries[0]?.invoke.value.to.voters ?? []);
  return {
    summary:
      `Expected the change to voters ${voters} (${step}) to be committed, since from ${seconds(fromNs)} to ${seconds(toNs)} ` +
      `nothing stood in its way, but of ${tries.length} requests none was granted.`,
    ...(isHeldUp && isServing ? { rule: 'joint-ends' } : {}),
    events: tries.slice(-3).map(({ invoke, completion }) => completion?.index ?? invoke.index),
    details: counted(
      tries.map(({ completion }) => `${completion?.node ?? '?'}: ${completion?.error ?? 'no answer'}`),
    ),
  };
}
