/** Turns the progress checks of a run into the findings of the properties that they were made for. */
import type { ProgressDemand } from '../../formats/history/history.ts';
import type { Guarantees } from '../../formats/history/guarantees.ts';
import type { Evidence } from '../evidence.ts';
import type { Facts } from '../facts/facts.ts';
import { inconclusive, overloaded, type PropertyFinding } from '../finding.ts';
import { withSpinning } from '../time-limit.ts';
import { viewOf, type CheckView } from './check-view.ts';
import { evidenceOf, namedMajority, type Explanation } from './stall-evidence.ts';
import { explainNoLeader, explainUnstableLeader } from './explain-elections.ts';
import { explainStall } from './explain-replication.ts';
import { isUnmet, type ProgressCheck } from './progress-check.ts';
import { hasStalled } from './rule.ts';
import { ProgressTracker } from './progress-tracker.ts';
import { counted, listed, nsPerMs, seconds } from '../format.ts';
import { wasOverloaded } from '../../support/overload.ts';

const checksByRun = new WeakMap<Facts, readonly ProgressCheck[]>();

export function checksFor(facts: Facts, property: ProgressDemand['property']): ProgressCheck[] {
  const { plan, history } = facts;
  const last = history.findLastIndex(({ f }) => f === 'progress-check');
  if (!checksByRun.has(facts)) {
    const tracker = new ProgressTracker(plan);
    for (const event of history.slice(0, last + 1)) tracker.take(event);
    checksByRun.set(facts, tracker.checks);
  }
  return checksByRun.get(facts)?.filter(({ demand }) => demand.property === property) ?? [];
}

/** Returns a failure for each stall, and an inconclusive finding for each check that ended without a result. */
export function stallsOf(facts: Facts, property: ProgressDemand['property']): PropertyFinding[] {
  return checksFor(facts, property).flatMap((check): PropertyFinding | [] => {
    if (!isUnmet(check.outcome)) return [];
    const view = viewOf(facts, check);
    if (check.outcome === 'open') return unfinished(check, view);
    const evidence = withSpinning(facts, view.span, evidenceOf(view, explain(check, view)));
    return isViolation(check, facts.guarantees)
      ? { verdict: 'fail', concern: 'liveness', evidence: { ...evidence, signature: signatureOf(check) } }
      : inconclusive('liveness', `${evidence.summary} ${storeMayRefuse}`, evidence.events);
  });
}

/** Returns the stalls under a partial partition of nodes that do not claim to survive one. They decide nothing. */
export function adviceOf(facts: Facts): Evidence[] {
  return checksFor(facts, 'available')
    .filter((check) => check.outcome === 'advice' && hasStalled(check))
    .map((check) => {
      const view = viewOf(facts, check);
      const evidence = evidenceOf(view, explain(check, view));
      const remedy =
        facts.hasAdapter === true
          ? ' If the store has both, set survivesPartialPartitions in its adapter.'
          : '';
      return {
        ...evidence,
        summary: `${evidence.summary} That is allowed, but pre-vote and check-quorum prevent it.${remedy}`,
      };
    });
}

/** Only the node contract says which membership changes must succeed. */
export function isViolation({ outcome, goal }: ProgressCheck, guarantees: Guarantees): boolean {
  return outcome === 'stalled' && (goal !== 'change' || guarantees.completesAdminRequests);
}

const storeMayRefuse =
  'However, a store may reject a change, or the repetition of one. Give the adapter a member list, or let it accept that response.';

function explain({ timer, goal, leaders, leader, hasTerms }: ProgressCheck, view: CheckView): Explanation {
  if (timer.isUnstable && leaders.size > 1) return explainUnstableLeader(view);
  if (goal === 'leader' || (hasTerms && leader === undefined)) return explainNoLeader(view);
  return goal === 'change' ? explainChange(view) : explainStall(view);
}

function signatureOf({ timer, goal, leaders, leader, hasTerms }: ProgressCheck): string {
  if (timer.isUnstable && leaders.size > 1) return 'stall: no stability';
  if (goal === 'visibility') return 'stall: no catch-up';
  return `stall: no ${hasTerms && leader === undefined ? 'leader' : goal}`;
}

function explainChange({ facts, span }: CheckView): Explanation {
  const responses = facts.tries
    .flatMap(({ completion }) => completion ?? [])
    .filter(({ time }) => time >= span.fromNs && time <= span.toNs);
  // The check has committed a write, so the previous change could have been committed too.
  const isBlocked = responses.every(({ error }) => error?.includes('change-in-progress') === true);
  return {
    expected: `commit the change to voters ${listed(responses[0]?.value.to.voters ?? [])}`,
    actual: `none of its ${responses.length} requests succeeded`,
    details: counted(responses.map(({ node, error }) => `${node}: ${error}`)),
    ...(isBlocked && { rule: 'joint-ends' }),
  };
}

function unfinished({ start, uncountedMs }: ProgressCheck, view: CheckView): PropertyFinding {
  const lengthNs = view.span.toNs - view.span.fromNs;
  const seen = `After ${seconds(lengthNs)} without faults or load, ${namedMajority(view)} had neither recovered nor certainly stalled.`;
  return wasOverloaded({ ms: lengthNs / nsPerMs, cpuWaitMs: uncountedMs, stalledMs: 0 })
    ? overloaded('liveness', `${seen} The machine was overloaded. Run again with less load on it.`, [
        start.index,
      ])
    : inconclusive('liveness', `${seen} Let the run finish, or raise the plan's recoverWithinMs.`, [
        start.index,
      ]);
}
