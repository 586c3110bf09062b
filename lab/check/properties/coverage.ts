/**
 * Checks that the faults had an effect. A run that misses a coverage requirement of its plan is inconclusive.
 *
 * | requirement | counts |
 * | --- | --- |
 * | `operations-ok` | successful operations |
 * | `scripted-writes` | successful writes that a user's test chose |
 * | `scenarios` | scenarios that were seen to reach their state |
 * | `elections` | leader changes (a leader in a higher term) observed while operations were in flight |
 * | `failovers` | voters that were away while the others accepted a write; replaces `elections` if the nodes report no terms |
 * | `deposed-leaders` | leaders that received a read of a key after their successor had acknowledged a write to it |
 * | `fault:<kind>` | steps of this kind whose fault was active while operations were open |
 * | `fault:partition:<cut>`, `fault:partition:<shape>` | partitions with this kind of cut, or this shape, that were active while operations were open |
 * | `change:<kind>` | membership changes of this kind (`facts/changes.ts`) that were committed while operations were open |
 * | `snapshot-installs`, `snapshot-installs:joiner` | installed snapshots, according to a node's status or trace; `joiner` counts only nodes that were not initial voters |
 *
 * A requirement is skipped if it needs a feature that no node lists, or disk faults that the cluster cannot
 * inject.
 */
import type { NodeId } from '../../formats/history/history.ts';
import { hasWritten, isScripted, type Operation } from '../../formats/history/operations.ts';
import { failoverFault } from '../../formats/plan/failover-fault.ts';
import { needsOfFault } from '../../formats/plan/needs-of-fault.ts';
import { faultTraits, type Fault } from '../../formats/plan/plan.ts';
import { conclude, describeSkip } from '../../support/check-outcome.ts';
import { firstIndex } from '../../support/first-index.ts';
import { connectivityOf, mayDeliver } from '../facts/connectivity.ts';
import { factsOf, lacksTerms, type Facts, type Run } from '../facts/facts.ts';
import { overlapsAny } from '../facts/overlaps.ts';
import type { Span } from '../facts/periods.ts';
import { describeOutcome, scenarioOutcomes, type ScenarioOutcome } from '../facts/scenarios.ts';
import { injectedSteps, type StepTimes } from '../facts/steps.ts';
import { inconclusive, type PropertyFinding } from '../finding.ts';
import { listed } from '../format.ts';
import { notApplicable, property, type SkippedCheck } from '../property.ts';
import {
  adviceOn,
  describeRequirement,
  skipOfRequirement,
  skippedDiskRequirements,
} from './coverage-requirements.ts';
import { sum } from '../../support/sum.ts';
import { starvation } from './starvation.ts';

export interface CoverageCount {
  readonly name: string;
  readonly needed: number;
  readonly seen: number;
  /** Why the requirement was skipped, for example because it needs a feature that the nodes do not have. */
  readonly notJudged?: string;
  /** What the user can do to get the requirement checked. Set whenever `notJudged` is set. */
  readonly remedy?: string;
}

export const coverage = property('coverage', 'coverage', (facts) => {
  const counts = coverageCounts(facts);
  const uninjected = uninjectedFaults(facts);
  if (counts.length === 0 && uninjected.length === 0)
    return notApplicable({
      reason: 'the plan has no coverage requirements',
      remedy: 'List requirements under "coverage" in the plan (docs/reference/plan.md).',
    });
  const unmet = counts.filter(isUnmet).map(({ name, needed, seen }) => {
    if (name === 'scenarios')
      return unreached(scenarioOutcomes(facts).filter(({ outcome }) => outcome !== 'reached'));
    const skipped = facts.steps
      .filter(({ fault, last }) => last.value.stage === 'skipped' && couldMeet(fault, name))
      .map(({ last }) => last);
    const because = skipped.map(
      ({ value }) => ` Step ${value.step} was skipped: ${value.reason ?? 'no reason given'}.`,
    );
    return inconclusive(
      'coverage',
      `Expected to see ${describeRequirement(name)} at least ${times(needed)}, but ${seen === 0 ? 'never saw it' : `saw it only ${times(seen)}`}.${because.join('')} ${adviceOn(name)}`,
      skipped.map(({ index }) => index),
    );
  });
  const unmeetable = {
    reason: 'none of the requirements of the plan can be met here',
    remedy: 'Use a plan whose faults these nodes and this machine support.',
  };
  const findings = [
    ...uninjected,
    ...[starvation(facts) ?? []].flat(),
    ...unmet,
    ...(counts.some(({ name }) => name === 'scenarios') ? [] : abandonedScenarios(facts)),
  ];
  const requirements = counts.filter(({ notJudged }) => notJudged === undefined).length;
  return { findings, ...conclude({ requirements }, unmeetable) };
});

/** A default run may miss the states of some scenarios, but it must try them all, and get through half of them. */
function abandonedScenarios(facts: Facts): PropertyFinding[] {
  const excused = new Set(facts.plan.scenarios?.flatMap(({ name, mayMiss }) => (mayMiss ? name : [])));
  const tried = scenarioOutcomes(facts).filter(({ outcome }) => outcome !== 'skipped');
  const open = tried.filter(
    ({ name, outcome }) => (outcome === 'missed' && !excused.has(name)) || outcome === 'unfinished',
  );
  return 2 * open.length > tried.length || open.some(({ outcome }) => outcome === 'unfinished')
    ? [unreached(open)]
    : [];
}

function unreached(open: readonly ScenarioOutcome[]): PropertyFinding {
  const subject =
    open.length === 1
      ? 'A scenario was not seen to reach its state'
      : `${open.length} scenarios were not seen to reach their states`;
  const remedy = open.some(({ outcome }) => outcome === 'unconfirmed')
    ? ['Let the nodes report that, or begin the line with "try", so that a pass does not depend on it']
    : [];
  return inconclusive(
    'coverage',
    `${[subject, ...open.slice(0, 2).map(describeOutcome), ...remedy].join('. ')}.`,
  );
}

/**
 * Returns an inconclusive finding if the user explicitly requested disk faults and they could not be
 * injected.
 */
function uninjectedFaults(facts: Facts): PropertyFinding[] {
  const { skippedDiskFaults } = facts;
  if (skippedDiskFaults?.required !== true) return [];
  const names = listed(skippedDiskRequirements(facts).map(({ name }) => name));
  return [inconclusive('coverage', `The plan requires ${names}, but ${describeSkip(skippedDiskFaults)}`)];
}

/** Returns the faults and requirements of the plan that this machine or these nodes do not support. */
export function skippedRequirements(facts: Facts, counts: readonly CoverageCount[]): SkippedCheck[] {
  const needs = counts.flatMap(({ name, notJudged: reason, remedy = '' }) =>
    reason === undefined ? [] : [{ name, reason, remedy }],
  );
  return [
    ...new Map([...skippedDiskRequirements(facts), ...needs].map((need) => [need.name, need])).values(),
  ];
}

export function isUnmet({ needed, seen, notJudged }: CoverageCount): boolean {
  return notJudged === undefined && seen < needed;
}

/** Returns the names of the plan's requirements that the history does not meet. */
export function unmetRequirements(run: Run): string[] {
  return coverageCounts(factsOf(run))
    .filter(isUnmet)
    .map(({ name }) => name);
}

/** Returns whether a skipped fault could have met the coverage requirement `need` if it had been injected. */
function couldMeet(fault: Fault, need: string): boolean {
  if (need.startsWith('change:')) return fault.kind === 'membership';
  if (need.startsWith('snapshot-installs'))
    return fault.kind === 'membership' || fault.kind === 'fall-behind';
  return needsOfFault(fault).includes(need);
}

/** Returns the required and the observed count for each requirement of the plan. */
export function coverageCounts(facts: Facts): CoverageCount[] {
  if (facts.plan.coverage.length === 0) return [];
  const counts = seenCounts(facts);
  const planned = facts.plan.coverage.map(({ name, atLeast }) => {
    const count = { name, needed: atLeast, seen: counts.get(name) ?? 0 };
    const skip = isUnmet(count) ? skipOfRequirement(facts, name) : undefined;
    return skip === undefined ? count : { ...count, notJudged: skip.reason, remedy: skip.remedy };
  });
  const needsFailovers =
    lacksTerms(facts) && facts.damaged.size === 0 && failoverFault(facts.plan, 'leader') !== undefined;
  return needsFailovers ? [...planned, failovers(facts)] : planned;
}

/** If the cluster has accepted a write without each of its voters, then its leader must have changed. */
export function failovers(facts: Facts): CoverageCount {
  const { finalVoters, operations } = facts;
  const intervals = connectivityOf(facts, []);
  const writes = operations.filter(({ completion }) => hasWritten(completion));
  const dispensable = finalVoters.filter((voter) =>
    intervals
      .filter((interval) =>
        interval.nodes.every((node) => node === voter || !mayDeliver(interval, voter, node)),
      )
      .some(({ fromNs, toNs }) =>
        writes.some(
          ({ invoke, startNs, endNs }) => invoke.node !== voter && startNs >= fromNs && endNs <= toNs,
        ),
      ),
  );
  return { name: 'failovers', needed: finalVoters.length, seen: dispensable.length };
}

/** Returns the observed counts by requirement name, including those that the plan does not require. */
export function seenCounts(facts: Facts): ReadonlyMap<string, number> {
  const { plan, operations, committed, steps } = facts;
  const hasLoad = openDuring(operations);
  const hasLoadAt = new Map(
    [...Map.groupBy(operations, ({ invoke }) => invoke.node)].map(([node, own]) => [node, openDuring(own)]),
  );
  // For a fault on client links, only operations that were sent to an affected node count.
  const affectsOperation = (step: StepTimes & Span): boolean =>
    faultTraits[step.fault.kind].affects === 'client-links'
      ? step.nodes.some((node) => hasLoadAt.get(node)?.(step) === true)
      : hasLoad(step);
  const installs = snapshotInstalls(facts);
  const ofJoiners = installs.filter(({ node }) => !plan.voters.includes(node));
  const counts = new Map<string, number>([
    ['operations-ok', operations.filter(({ outcome }) => outcome === 'ok').length],
    [
      'scripted-writes',
      operations.filter(({ invoke, completion }) => isScripted(invoke) && hasWritten(completion)).length,
    ],
    ['scenarios', scenarioOutcomes(facts).filter(({ outcome }) => outcome === 'reached').length],
    ['elections', electionsUnderLoad(facts, hasLoad)],
    ['deposed-leaders', deposedLeaders(facts)],
    ['snapshot-installs', sum(installs.map(({ count }) => count))],
    ['snapshot-installs:joiner', sum(ofJoiners.map(({ count }) => count))],
  ]);
  const occurrences = [
    ...committed.filter(hasLoad).flatMap(({ kinds }) => kinds.map((kind) => `change:${kind}`)),
    ...injectedSteps(steps)
      .filter(affectsOperation)
      .flatMap(({ fault }) => needsOfFault(fault).filter((name) => name.startsWith('fault:'))),
  ];
  for (const name of occurrences) counts.set(name, (counts.get(name) ?? 0) + 1);
  return counts;
}

function times(count: number): string {
  return count === 1 ? 'once' : `${count} times`;
}

/** Returns a test of whether any of the operations was in flight during a span. */
function openDuring(operations: readonly Operation[]): (span: Span) => boolean {
  return overlapsAny(operations.map(({ startNs, endNs }) => ({ fromNs: startNs, toNs: endNs })));
}

function electionsUnderLoad({ polls }: Facts, hasLoad: (span: Span) => boolean): number {
  let changes = 0;
  let lastLeader: { readonly term: number; readonly seenNs: number } | undefined;
  for (const { status, answeredNs } of polls) {
    const { role, term } = status;
    if (role !== 'leader' || (lastLeader !== undefined && term < lastLeader.term)) continue;
    const since = lastLeader !== undefined && term > lastLeader.term ? lastLeader.seenNs : undefined;
    if (since !== undefined && hasLoad({ fromNs: since, toNs: answeredNs })) changes += 1;
    lastLeader = { term, seenNs: answeredNs };
  }
  return changes;
}

function deposedLeaders({ polls, operations }: Facts): number {
  const leaders = polls.filter(({ status }) => status.role === 'leader');
  let highest = 0;
  const highestTerms = leaders.map(({ status }) => (highest = Math.max(highest, status.term)));
  const unaware = leaders.filter(({ node, askedNs, status }) => {
    const successor = leaders[firstIndex(highestTerms, (term) => term > status.term)];
    if (successor === undefined || successor.answeredNs > askedNs) return false;
    const meanwhile = operations.slice(
      firstIndex(operations, ({ startNs }) => startNs > successor.answeredNs),
      firstIndex(operations, ({ startNs }) => startNs >= askedNs),
    );
    const writes = meanwhile.filter(({ completion }) => hasWritten(completion));
    return meanwhile.some(
      ({ f, key, invoke, startNs }) =>
        f === 'read' &&
        invoke.node === node &&
        writes.some((write) => write.key === key && write.endNs < startNs),
    );
  });
  return new Set(unaware.map(({ status }) => status.term)).size;
}

/**
 * Counts the snapshots that each node installed. The count comes from the node's statuses or from its output,
 * whichever shows more. Statuses can miss a snapshot if the node goes down before the next poll.
 */
function snapshotInstalls({
  history,
  traces = new Map(),
}: Facts): { readonly node: NodeId; readonly count: number }[] {
  // A node's counter restarts at zero in each incarnation.
  const most = new Map<string, Map<number, number>>();
  const logged = new Map<NodeId, number>();
  for (const event of history) {
    if (event.f === 'snapshot-install') logged.set(event.node, (logged.get(event.node) ?? 0) + 1);
    if (event.f !== 'status' && event.f !== 'partial-status') continue;
    const { life, status } = event.value;
    const ofNode = most.get(event.node) ?? new Map<number, number>();
    most.set(event.node, ofNode.set(life, Math.max(ofNode.get(life) ?? 0, status.snapshotsInstalled ?? 0)));
  }
  return [...most].map(([node, lives]) => {
    const installLines = traces.get(node)?.filter(({ line }) => line.raft === 'install').length ?? 0;
    return { node, count: Math.max(installLines, logged.get(node) ?? 0, sum([...lives.values()])) };
  });
}
