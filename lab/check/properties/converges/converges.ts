/**
 * Checks the quiet phases of a run. In each, a connected majority must agree on a leader and an applied index, do so
 * again after a single write, and keep that leader.
 */
import { QuietPhases, type Convergence } from '../../../formats/history/convergence.ts';
import { wasOverloadedByOthers } from '../../../formats/history/delays.ts';
import { conclude, type Skip } from '../../../support/check-outcome.ts';
import { recoveryLimitMs, type Facts } from '../../facts/facts.ts';
import { servingMajority } from '../../facts/majorities.ts';
import { nsPerMs, seconds } from '../../format.ts';
import { lateUnlessOverloaded, overloaded, property, type Finding } from '../../property.ts';
import { runToTheEnd } from '../skips.ts';
import { explainNoLeader, needlessPreVotes, unstableLeader } from './elections.ts';
import { evidenceOf, viewOf, type PhaseView } from './phase-view.ts';
import { explainStall, isRepairing } from './replication.ts';

const withoutTerms: Skip = {
  reason: 'the nodes report no role and term, so the quiet phases checked only a write',
  remedy: 'Report both in the status.',
};

/** A run without a quiet step does not have this property at all, so older runs keep their results. */
export function hasQuietSteps({ plan, steps }: Facts): boolean {
  return [...plan.schedule, ...steps].some(({ fault }) => fault.kind === 'quiet');
}

export const converges = property('converges', 'liveness', (facts) => {
  const phases = phasesIn(facts);
  const results = phases.map((phase) => ({ phase, result: checkPhase(viewOf(facts, phase)) }));
  const passed = results.filter(({ result }) => result === undefined).length;
  const skips = [
    ...results.flatMap(({ phase, result }) =>
      result !== undefined && 'reason' in result ? [{ name: phase.start.value.step, ...result }] : [],
    ),
    ...facts.steps.flatMap(({ step: name, fault, last: { value } }) =>
      fault.kind === 'quiet' && value.stage === 'skipped'
        ? [{ name, reason: value.reason ?? '', remedy: 'Remove that cause, and run again.' }]
        : [],
    ),
  ];
  const hasTerms = phases.some((phase) => phase.hasTerms);
  const unreached = { reason: 'the run ended before its first quiet phase', remedy: runToTheEnd };
  return {
    ...conclude({ 'quiet phases': passed }, skips[0] ?? unreached),
    findings: results.flatMap(({ result }) => (result !== undefined && 'verdict' in result ? [result] : [])),
    skippedChecks: [...skips, ...(hasTerms ? [] : [{ name: 'leader', ...withoutTerms }])],
    holds: `In ${passed === 1 ? 'one quiet phase' : `${passed} quiet phases`}, a majority accepted a write${hasTerms ? ' and kept its leader' : ''}.`,
  };
});

function phasesIn({ plan, history }: Facts): Convergence[] {
  const tracker = new QuietPhases(plan);
  const phases: Convergence[] = [];
  for (const event of history) {
    tracker.take(event);
    if (tracker.latest?.start === event) phases.push(tracker.latest);
  }
  return phases;
}

/** Returns undefined if the phase passed. */
function checkPhase(view: PhaseView): Finding | Skip | undefined {
  const { facts, phase, span } = view;
  const periods = facts.periods.filter(({ fromNs, toNs }) => toNs > span.fromNs && fromNs < span.toNs);
  const nodes = phase.start.value.nodes.toSorted().join();
  const isQuiet = periods.every((period) => servingMajority(period)?.nodes.join() === nodes);
  // While a change has an unknown outcome, a connected node may have been removed, and may disrupt the others.
  const isCertain = periods.every(({ possible, requests }) => possible.length === 1 && requests.size === 0);
  if (phase.goal === 'done') return isQuiet && isCertain ? needlessPreVotes(view) : undefined;
  if (!isQuiet || (phase.isUnstable && !isCertain) || view.hasOtherVoters)
    return {
      reason: 'a fault, an exit or a membership change affected the majority during the quiet phase',
      remedy: 'Run again with another seed.',
    };
  const waited = { fromNs: phase.sinceNs, toNs: span.toNs };
  // The extra time for a backlog is unnecessary if the messages show whether the leader is working on it.
  const showsRepair = phase.leader !== undefined && phase.goal !== 'stability' && view.exchanges().length > 0;
  const limitNs = (showsRepair ? recoveryLimitMs(facts) : phase.limitMs(recoveryLimitMs(facts))) * nsPerMs;
  if (waited.toNs - waited.fromNs < limitNs || (!phase.isUnstable && isRepairing(view)))
    return unfinished(view);
  if (phase.isUnstable) return unstableLeader(view, limitNs);
  const explanation = phase.goal === 'leader' ? explainNoLeader(view) : explainStall(view);
  return lateUnlessOverloaded(facts, waited, limitNs, evidenceOf(view, explanation));
}

/** Raft sets no limit for slow progress. */
function unfinished({ facts, span }: PhaseView): Finding | Skip {
  const lengthNs = span.toNs - span.fromNs;
  const reason = `the majority may still have been making progress when the quiet phase ended after ${seconds(lengthNs)}`;
  return lengthNs >= recoveryLimitMs(facts) * nsPerMs && wasOverloadedByOthers(facts, span)
    ? overloaded('liveness', `The machine was overloaded, and ${reason}. Run again with less load on it.`)
    : { reason, remedy: "Let the run finish, or raise the plan's recoverWithinMs." };
}
