/** Checks all properties of a run, and derives the overall verdict and the exit code. */
import { alive } from './properties/alive.ts';
import { responseFormat } from './properties/response-format.ts';
import { available } from './properties/available.ts';
import { budget } from './properties/budget.ts';
import { bypassed, findBypass, withBypass } from './bypass.ts';
import { causeOfSimViolation, withSimViolation } from './sim-violation.ts';
import { simViolationOf, type Cause } from './violation-formats.ts';
import { causeOf } from './diagnosis/cause.ts';
import { compaction } from './properties/compaction.ts';
import { converges, hasQuietSteps } from './properties/converges/converges.ts';
import { coverage, coverageCounts, skippedRequirements, type CoverageCount } from './properties/coverage.ts';
import { everyVoterCounts } from './properties/every-voter-counts.ts';
import { labFailure } from './properties/lab-failure.ts';
import { linearizable } from './properties/linearizable.ts';
import { messages } from './properties/messages.ts';
import { membership } from './properties/membership/membership.ts';
import type { Comparison } from './expected/expected-failures.ts';
import { factsOf, type Facts, type Run } from './facts/facts.ts';
import type { Evidence, UnjudgedProperty, Property, PropertyResult, SkippedCheck } from './property.ts';
import { quorum } from './properties/quorum.ts';
import { recovers } from './properties/recovers.ts';
import { statusInvariantsIfReported } from './properties/status/status-invariants.ts';
import { withoutUnfairTiming } from './unfair-timing.ts';

export type OverallVerdict = 'pass' | 'fail' | 'undecided' | 'error';

/**
 * The exit code of a run: 0 if it passed, 1 for a safety violation, 2 for a liveness failure, 3 if it is
 * inconclusive, and 4 for a failure of the lab or its environment.
 */
export type ExitCode = 0 | 1 | 2 | 3 | 4;

export interface Judgement {
  /** The data derived from the run. The properties are checked against it, and the reports reuse it. */
  readonly facts: Facts;
  readonly verdict: OverallVerdict;
  readonly exitCode: ExitCode;
  /** The results of the properties that were checked, in the order in which reports show them. */
  readonly properties: readonly PropertyResult[];
  /** The skipped properties, with the reasons. */
  readonly notJudged: readonly UnjudgedProperty[];
  /** Everything that was not checked: the properties in `notJudged`, sub-checks, and faults. */
  readonly skipped: readonly SkippedCheck[];
  readonly coverage: readonly CoverageCount[];
  /** The proof that the nodes communicated without going through the lab's proxies, if they did. */
  readonly bypass?: Evidence;
  /**
   * The likely root cause of a failure, if known. A run that passed can have a cause too, if its traces show
   * that a rule was violated without a visible effect.
   */
  readonly cause: Cause | undefined;
  /** Set if the user gave a file of expected failures. The other fields still include those failures. */
  readonly comparison?: Comparison;
  /** Set together with `comparison`: the judgement of the same run without the expected failures. */
  readonly remaining?: Judgement;
}

/** The properties by name, each with a one-line description for reports. */
const properties: Readonly<Record<string, readonly [property: Property, description: string]>> = {
  linearizable: [
    linearizable,
    'The cluster behaves like a single register for each key: no response contradicts another.',
  ],
  quorum: [quorum, 'A write or a membership change succeeds only if a majority can have received it.'],
  messages: [
    messages,
    'The messages between the nodes follow the Raft rules. For example, a node votes once per term, and elections and commits need a majority.',
  ],
  alive: [alive, 'A node starts successfully, and keeps running until it is stopped.'],
  answers: [responseFormat, 'Every response has the format that the node contract specifies.'],
  'status-promises': [
    statusInvariantsIfReported,
    'Status responses are consistent: each term has one leader, terms and indexes never decrease, state hashes match at the same applied index, and every committed entry is applied.',
  ],
  converges: [
    converges,
    'Without faults or load, a connected majority agrees on a leader, applies a write on all its voters, and keeps that leader.',
  ],
  recovers: [recovers, 'Soon after the last fault is healed, there is a leader and a write succeeds.'],
  available: [
    available,
    'A connected majority without active faults serves requests, once it has had time for an election.',
  ],
  membership: [
    membership,
    'A membership change either completes or has no effect, new voters catch up, and non-members do not disrupt the cluster.',
  ],
  'every-voter-counts': [
    everyVoterCounts,
    'The cluster tolerates the loss of any one voter: every key can be read from the remaining ones.',
  ],
  compaction: [compaction, 'The size of the log stays bounded.'],
  budget: [budget, 'No node keeps resending data that its peers already have.'],
  coverage: [coverage, 'The faults and membership changes that the plan requires did occur.'],
  lab: [labFailure, 'The lab itself carried out the plan without an error.'],
};

export const propertyNames: readonly string[] = Object.keys(properties);

export function describeProperty(name: string): string {
  return properties[name]?.[1] ?? '';
}

/** Checks a run. This is a pure function: the same run always gets the same judgement. */
export function judge(run: Run): Judgement {
  const facts = factsOf(run);
  const simViolation = simViolationOf(run);
  const checked = withoutUnfairTiming(
    facts,
    Object.values(properties)
      .filter(([property]) => property !== converges || hasQuietSteps(facts))
      .map(([property]) => property(facts)),
  );
  const bypass = findBypass(facts);
  const linked = bypass === undefined ? checked : withBypass(bypass, checked);
  const results = simViolation === undefined ? linked : withSimViolation(simViolation, linked, run.history);
  const counts = coverageCounts(facts);
  const judged = results.filter((result) => 'verdict' in result);
  const notJudged = results.filter((result) => 'notJudged' in result);
  return {
    facts,
    ...overall(judged),
    properties: judged,
    notJudged,
    skipped: [
      ...skippedRequirements(facts, counts),
      ...notJudged.map(({ name, notJudged: reason, remedy }) => ({ name, reason, remedy })),
      ...judged.flatMap(({ skipped = [] }) => skipped),
    ],
    coverage:
      bypass === undefined
        ? counts
        : counts.map((count) => ({ ...count, notJudged: bypassed.reason, remedy: bypassed.remedy })),
    ...(bypass && { bypass }),
    cause: (simViolation && causeOfSimViolation(simViolation)) ?? causeOf(facts, judged),
  };
}

/**
 * Returns the verdict and exit code of the most severe result. From most to least severe:
 * 1. a safety violation, which nothing excuses;
 * 2. a failure of the lab, which may have caused a liveness failure;
 * 3. a liveness failure;
 * 4. an inconclusive result.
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
