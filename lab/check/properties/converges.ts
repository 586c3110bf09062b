/** Checks that a connected majority without load catches up and, in a quiet phase, keeps its leader. */
import { quietPhaseName } from '../../formats/plan/scenario/planned-scenario.ts';
import { conclude, type Skip } from '../../support/check-outcome.ts';
import type { Facts } from '../facts/facts.ts';
import { viewOf } from '../progress/check-view.ts';
import { needlessPreVotes } from '../progress/explain-elections.ts';
import { checksFor, stallsOf } from '../progress/stalls.ts';
import { property } from '../property.ts';
import { runToTheEnd } from './skips.ts';

export const withoutTerms: Skip = {
  reason: 'the nodes report no role and term, so the quiet phases checked only a write',
  remedy: 'Report both in the status.',
};

/** A run has this property only if it has a quiet phase or plans one, or if a member lagged. */
export function checksConvergence(facts: Facts): boolean {
  const { schedule, scenarios = [] } = facts.plan;
  const isPlanned =
    scenarios.some(({ name }) => name === quietPhaseName) ||
    [...schedule, ...facts.steps].some(({ fault }) => fault.kind === 'quiet');
  return isPlanned || stallsOf(facts, 'converges').length > 0;
}

export const converges = property('converges', 'liveness', (facts) => {
  const checks = checksFor(facts, 'converges').filter(({ stableMs }) => stableMs > 0);
  const met = checks.filter(({ outcome }) => outcome === 'met');
  const skips = facts.steps.flatMap(({ step: name, fault, times: [fromNs, , toNs], last: { value } }) => {
    if (fault.kind !== 'quiet') return [];
    if (value.stage === 'skipped')
      return { name, reason: value.reason ?? '', remedy: 'Remove that cause, and run again.' };
    const isChecked = checks.some(
      ({ start, outcome }) => start.time >= fromNs && start.time <= toNs && outcome !== 'void',
    );
    const reason = 'a fault, an exit or a membership change affected the majority during the quiet phase';
    return isChecked ? [] : { name, reason, remedy: 'Run again with another seed.' };
  });
  const hasTerms = checks.some(({ leaders }) => leaders.size > 0);
  const unreached = { reason: 'the run ended before its first quiet phase', remedy: runToTheEnd };
  return {
    ...conclude({ 'quiet phases': met.length }, skips[0] ?? unreached),
    findings: [
      ...stallsOf(facts, 'converges'),
      ...met.flatMap((check) => needlessPreVotes(viewOf(facts, check)) ?? []),
    ],
    skippedChecks: [...skips, ...(hasTerms || met.length === 0 ? [] : [{ name: 'leader', ...withoutTerms }])],
    holds: `In ${met.length === 1 ? 'one quiet phase' : `${met.length} quiet phases`}, a majority accepted a write${hasTerms ? ' and kept its leader' : ''}.`,
  };
});
