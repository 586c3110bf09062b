/** From a run to its verdict: every property, then the one that decides, and the exit code. */
import { alive } from './properties/alive.ts';
import { answers } from './properties/answers.ts';
import { available } from './properties/available.ts';
import { budget } from './properties/budget.ts';
import { bypassed, findBypass, withBypass } from './bypass.ts';
import { causeByLaw, withLaw } from './broken-law.ts';
import { causeOf, type Cause } from './diagnosis/cause.ts';
import { compaction } from './properties/compaction.ts';
import { coverage, coverageCounts, skippedNeeds, type CoverageCount } from './properties/coverage.ts';
import { everyVoterCounts } from './properties/every-voter-counts.ts';
import { labFailure } from './lab-failure.ts';
import { linearizable } from './properties/linearizable.ts';
import { messages } from './properties/messages.ts';
import { membership } from './properties/membership/membership.ts';
import { factsOf, type Facts, type Run } from './facts/facts.ts';
import type { Evidence, UnjudgedProperty, Property, PropertyResult, SkippedCheck } from './property.ts';
import { quorum } from './properties/quorum.ts';
import { recovers } from './properties/recovers.ts';
import { statusPromises } from './properties/status/status-promises.ts';

export type OverallVerdict = 'pass' | 'fail' | 'undecided' | 'error';

/** 0 pass, 1 violation, 2 did not recover, 3 undecided, 4 the lab or its environment failed. */
export type ExitCode = 0 | 1 | 2 | 3 | 4;

export interface Judgement {
  /** The run as it was judged, for the reports. */
  readonly facts: Facts;
  readonly verdict: OverallVerdict;
  readonly exitCode: ExitCode;
  /** In the order in which a reader wants them. */
  readonly properties: readonly PropertyResult[];
  /** Properties for which the run gave no occasion, and why. */
  readonly notJudged: readonly UnjudgedProperty[];
  /** Everything that was not checked: the properties in `notJudged`, sub-checks, and faults. */
  readonly skipped: readonly SkippedCheck[];
  readonly coverage: readonly CoverageCount[];
  /** The proof that the nodes communicated without the lab's links, if there is one. */
  readonly bypass?: Evidence;
  /** Why, as far as that can be said. Also of a run that passed: then a rule was broken, and no harm was seen. */
  readonly cause: Cause | undefined;
}

/** The properties by name, each with its promise in a line for new readers. */
const properties: Readonly<Record<string, readonly [property: Property, promise: string]>> = {
  linearizable: [linearizable, 'The cluster behaves like one register a key: no answer contradicts another.'],
  quorum: [
    quorum,
    'A write is acknowledged, and a change granted, only where a majority can have heard of it.',
  ],
  messages: [
    messages,
    'No message between the nodes breaks a rule of Raft: one vote a term, and majorities that elect and commit.',
  ],
  alive: [alive, 'A node runs until it is told to stop, and comes up when it is started.'],
  answers: [answers, 'Every answer has the shape that the contract words.'],
  'status-promises': [
    statusPromises,
    'One leader a term, nothing goes back, equal hashes at equal indices, everything committed is applied.',
  ],
  recovers: [recovers, 'Soon after the last heal there is a leader, and a write is accepted.'],
  available: [
    available,
    'A majority that is connected and undisturbed serves, after the time an election may take.',
  ],
  membership: [
    membership,
    'A change is granted or refused cleanly, new voters serve, and nodes outside disturb no member.',
  ],
  'every-voter-counts': [everyVoterCounts, 'Each voter can be missing: all keys are read through the rest.'],
  compaction: [compaction, 'The log stays bounded.'],
  budget: [budget, 'No node sends its peers again and again what they already have.'],
  coverage: [coverage, 'The faults and changes that the plan promises were seen.'],
  lab: [labFailure, 'The lab itself did what it was told to do.'],
};

export const propertyNames: readonly string[] = Object.keys(properties);

export function promiseOf(name: string): string {
  return properties[name]?.[1] ?? '';
}

/** Pure: the same run gets the same judgement. */
export function judge(run: Run): Judgement {
  const facts = factsOf(run);
  const { brokenLaw, history } = run;
  const answers = Object.values(properties).map(([property]) => property(facts));
  const bypass = findBypass(facts);
  const linked = bypass === undefined ? answers : withBypass(bypass, answers);
  const results = brokenLaw === undefined ? linked : withLaw(brokenLaw, linked, history);
  const counts = coverageCounts(facts);
  const judged = results.filter((result) => 'verdict' in result);
  const notJudged = results.filter((result) => 'notJudged' in result);
  return {
    facts,
    ...overall(judged),
    properties: judged,
    notJudged,
    skipped: [
      ...skippedNeeds(facts, counts),
      ...notJudged.map(({ name, notJudged: reason, remedy }) => ({ name, reason, remedy })),
      ...judged.flatMap(({ skipped = [] }) => skipped),
    ],
    coverage:
      bypass === undefined
        ? counts
        : counts.map((count) => ({ ...count, notJudged: bypassed.reason, remedy: bypassed.remedy })),
    ...(bypass && { bypass }),
    cause: (brokenLaw && causeByLaw(brokenLaw)) ?? causeOf(facts, judged),
  };
}

/**
 * The first of these decides: a violation, which nothing can excuse; the lab's own failure, which may have
 * cost liveness; a failure of liveness; a doubt.
 */
export function overall(
  results: readonly Pick<PropertyResult, 'verdict' | 'concern'>[],
): Pick<Judgement, 'verdict' | 'exitCode'> {
  const failed = (concern: PropertyResult['concern']): boolean =>
    results.some((result) => result.verdict === 'fail' && result.concern === concern);
  if (failed('safety')) return { verdict: 'fail', exitCode: 1 };
  if (failed('lab')) return { verdict: 'error', exitCode: 4 };
  if (failed('liveness')) return { verdict: 'fail', exitCode: 2 };
  if (failed('coverage') || results.some((result) => result.verdict === 'undecided'))
    return { verdict: 'undecided', exitCode: 3 };
  return { verdict: 'pass', exitCode: 0 };
}
