/**
 * What the lab or the machine did to a run, and which results that puts in doubt. A doubt never turns a result into a
 * pass, nor into a failure of the node.
 *
 * A time limit is not among the doubts: it allows for the machine's load while it runs (`time-limit.ts`).
 */
import type { Skip } from '../support/check-outcome.ts';
import { bypassed } from './bypass.ts';
import { isFailure, skippedCheck, type SkipCause } from './check-result.ts';
import type { Evidence } from './evidence.ts';
import type { Facts } from './facts/facts.ts';
import { unmetResult, type PropertyOrSkip } from './property.ts';

interface Doubt {
  readonly touches: (result: PropertyOrSkip) => boolean;
  readonly effect:
    /** The result proves nothing, and is skipped. */
    | { readonly skip: Skip; readonly cause?: SkipCause }
    /** The result is inconclusive, and gives this reason before its own evidence. */
    | { readonly reason: Evidence; readonly isLabFailure?: true };
}

/** The properties that assume that a node is fast and loses no messages whenever the plan has no fault. */
const boundsTimesOrData = named('budget', 'compaction', 'coverage');

/** These bounds hold for a whole run, but not at every moment of it. */
const boundsWholeRun = named('budget', 'compaction');

/** The properties that are only valid if all traffic between the nodes goes through the lab's proxies. */
const needsLinks = named(
  'quorum',
  'messages',
  'converges',
  'available',
  'membership',
  'every-voter-counts',
  'budget',
  'coverage',
);

const stoppedByViolation: Skip = {
  reason: 'the run was stopped at a violation of another property',
  remedy: 'Fix that first, or pass --keep-going.',
};

const stoppedByLimit: Skip = {
  reason: 'the lab stopped the run when a node reached one of its limits',
  remedy: 'Fix the cause of that first.',
};

const stoppedBySimulator: Skip = {
  reason: 'the simulator stopped a node that violated an invariant',
  remedy: 'Fix that violation first.',
};

/**
 * Returns the doubts about a run, in the order in which they apply.
 * @param bypass the proof that the nodes bypassed the lab's links, if they did
 */
export function doubts(facts: Facts, bypass?: Evidence): Doubt[] {
  const { timingSkipped, stoppedAt, simViolation, history } = facts;
  const clientStall = history.find((event) => event.f === 'client-stall');
  const limit = history.find((event) => event.f === 'limit');
  const shortage = history.find((event) => event.f === 'shortage');
  const all: (Doubt | undefined)[] = [
    // The simulator made the nodes slow, or lost their messages, without a fault in the plan.
    timingSkipped && { touches: boundsTimesOrData, effect: { skip: timingSkipped, cause: 'not-applicable' } },
    // The lab ended the run at a violation.
    stoppedAt && {
      touches: (result) => isLate(result) || (result.outcome === 'failed' && boundsWholeRun(result)),
      effect: { skip: stoppedByViolation },
    },
    // The adapter's client program was late.
    clientStall && {
      touches: isLate,
      effect: { reason: { summary: clientStall.value.message, events: [clientStall.index] } },
    },
    // The lab ended the run at one of its limits.
    limit && { touches: isLate, effect: { skip: stoppedByLimit } },
    // The machine ran out of a resource, which excuses no safety violation.
    shortage && {
      touches: (result) =>
        (isLate(result) || result.outcome === 'inconclusive') &&
        result.evidence?.[0]?.summary.includes(shortage.value.message) !== true,
      effect: { reason: { summary: shortage.value.message, events: [shortage.index], overloaded: true } },
    },
    // The network faults had no effect.
    bypass && { touches: needsLinks, effect: { skip: bypassed } },
    bypass && { touches: named('lab'), effect: { reason: bypass, isLabFailure: true } },
    // The simulator killed the node that violated an invariant.
    simViolation && {
      touches: (result) => isLate(result) || (result.name === 'alive' && result.outcome !== 'skipped'),
      effect: { skip: stoppedBySimulator },
    },
  ];
  return all.filter((doubt) => doubt !== undefined);
}

/** Applies the doubts that touch a result. Each sees the result as the earlier ones have left it. */
export function applyDoubts(all: readonly Doubt[], original: PropertyOrSkip): PropertyOrSkip {
  return all.reduce((result, { touches, effect }) => {
    if (!touches(result)) return result;
    if ('skip' in effect) return skippedCheck(result.name, effect.cause ?? 'no-evidence', effect.skip);
    const { name, outcome, evidence = [] } = result;
    const reasons = [effect.reason, ...(outcome === 'passed' ? [] : evidence)];
    if (effect.isLabFailure === true || (outcome === 'inconclusive' && isFailure(result)))
      return unmetResult({ name, concern: 'lab' }, 'fail', reasons);
    return outcome === 'skipped' ? result : unmetResult(result, 'undecided', reasons);
  }, original);
}

function named(...names: readonly string[]): Doubt['touches'] {
  return ({ name }) => names.includes(name);
}

function isLate(result: PropertyOrSkip): boolean {
  return result.outcome === 'failed' && result.concern === 'liveness';
}
