/**
 * Checks the quiet phases of a run. In each, a connected majority must agree on a leader and an applied index, do so
 * again after a single write, and keep that leader.
 */
import { QuietPhases, type Convergence } from './convergence.ts';
import { wasOverloadedByOthers, loadDuring } from '../../formats/history/delays.ts';
import { contractGuarantees } from '../../formats/history/guarantees.ts';
import { conclude, type Skip } from '../../support/check-outcome.ts';
import { type Facts, configurationsBetween } from '../../check/facts/facts.ts';
import { servingMajority } from '../../check/facts/majorities.ts';
import { nsPerMs, seconds } from '../../check/format.ts';
import { overloaded, property, type PropertyFinding, late } from '../../check/property.ts';
import { runToTheEnd } from '../../check/properties/skips.ts';
import {
  explainNoLeader,
  needlessPreVotes,
  excused,
  explainUnstableLeader,
  newTerms,
  wasPrompt,
} from '../../check/progress/explain-elections.ts';
import { viewOf, type CheckView } from '../../check/progress/check-view.ts';
import { evidenceOf } from '../../check/progress/stall-evidence.ts';
import {
  explainStall,
  acknowledged,
  endOf,
  highest,
  sentByLeader,
} from '../../check/progress/explain-replication.ts';

import { withoutTerms } from '../../check/properties/converges.ts';
import type { RpcExchange } from '../../check/invariants/messages/message-index.ts';
import { certainVoters } from '../../formats/history/configurations.ts';
import { hasBackedUp } from '../../check/facts/backlog.ts';
import { lateUnlessOverloaded, recoveryLimitMs } from './slow-progress.ts';
import { wasOverloaded } from '../../support/overload.ts';

export const converges = property('converges', 'liveness', (facts) => {
  const phases = phasesIn(facts);
  const results = phases.map((phase) => ({ phase, result: checkPhase(facts, phase) }));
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
function checkPhase(facts: Facts, phase: Convergence): PropertyFinding | Skip | undefined {
  const view = viewOf(facts, phase);
  const { span } = view;
  const voters = certainVoters(configurationsBetween(facts, span.fromNs, span.toNs - 1));
  const periods = facts.periods.filter(({ fromNs, toNs }) => toNs > span.fromNs && fromNs < span.toNs);
  const nodes = phase.start.value.nodes.toSorted().join();
  const isQuiet = periods.every(
    (period) => servingMajority(period, contractGuarantees)?.nodes.join() === nodes,
  );
  // While a change has an unknown outcome, a connected node may have been removed, and may disrupt the others.
  const isCertain = periods.every(({ possible, requests }) => possible.length === 1 && requests.size === 0);
  if (phase.goal === 'done') return isQuiet && isCertain ? needlessPreVotes(view) : undefined;
  if (!isQuiet || (phase.isUnstable && !isCertain) || phase.voters.some((node) => !voters.includes(node)))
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
function unfinished({ facts, span }: CheckView): PropertyFinding | Skip {
  const lengthNs = span.toNs - span.fromNs;
  const reason = `the majority may still have been making progress when the quiet phase ended after ${seconds(lengthNs)}`;
  return lengthNs >= recoveryLimitMs(facts) * nsPerMs && wasOverloadedByOthers(facts, span)
    ? overloaded('liveness', `The machine was overloaded, and ${reason}. Run again with less load on it.`)
    : { reason, remedy: "Let the run finish, or raise the plan's recoverWithinMs." };
}

function unstableLeader(view: CheckView, limitNs: number): PropertyFinding {
  const { facts, span } = view;
  const terms = newTerms(view);
  const evidence = evidenceOf(view, explainUnstableLeader(view));
  const prompt = terms.filter(([first]) => wasPrompt(view, first?.answeredNs ?? 0));
  return wasOverloaded(loadDuring(facts, span)) && 2 * prompt.length < terms.length
    ? excused(evidence)
    : late(facts, span, limitNs, evidence);
}

/** Returns whether the leader was still repairing a log in the second half of the wait. No status shows that. */
function isRepairing(view: CheckView): boolean {
  const { check: phase, span } = view;
  const middleNs = (phase.sinceNs + span.toNs) / 2;
  const sent = sentByLeader(view);
  const backlogEnd = highest(
    sent.filter(({ timeNs }) => timeNs <= phase.sinceNs),
    ({ request }) => endOf(request),
  );
  const measures: readonly ((exchange: RpcExchange) => number)[] = [
    (exchange) => Math.min(acknowledged(exchange), backlogEnd),
    ({ request }) => (request.type === 'InstallSnapshot' ? request.offset : -Infinity),
  ];
  return phase.voters.some((node) => {
    const all = sent.filter(({ to, timeNs }) => to === node && timeNs >= span.fromNs);
    const earlier = all.filter(({ timeNs }) => timeNs < middleNs);
    return (
      hasBackedUp(all, middleNs) ||
      measures.some((measure) => highest(all, measure) > highest(earlier, measure))
    );
  });
}
