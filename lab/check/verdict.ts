/** Checks all properties of a run, and derives the overall verdict and the exit code. */
import { nothingToFix } from '../support/check-outcome.ts';
import { skippedCheck, type CheckResult } from './check-result.ts';
import { applyDoubts, doubts } from './doubts.ts';
import type { Evidence } from './evidence.ts';
import { alive } from './properties/alive.ts';
import { allData } from './properties/all-data.ts';
import { workload } from './properties/workload.ts';
import { responseFormat } from './properties/response-format.ts';
import { available } from './properties/available.ts';
import { budget } from './properties/budget.ts';
import { bypassed, findBypass } from './bypass.ts';
import { causeOfSimViolation, resultOfSimViolation } from './sim-violation.ts';
import type { Cause } from './violation-formats.ts';
import { damageBefore, withDamage } from './damage.ts';
import { causeOf } from './diagnosis/cause.ts';
import { withRepeatedAppend } from './diagnosis/repeated-append.ts';
import { asCutShort, hasStoppedAtFailure, withoutAdvice } from './early-stop.ts';
import { compaction } from './properties/compaction.ts';
import { checksConvergence, converges } from './properties/converges.ts';
import { coverage, coverageCounts, skippedRequirements, type CoverageCount } from './properties/coverage.ts';
import { everyVoterCounts } from './properties/every-voter-counts.ts';
import { optionalProperties, selectResults } from './judged-by.ts';
import { labFailure } from './properties/lab-failure.ts';
import { linearizable } from './properties/linearizable.ts';
import { messages } from './properties/messages.ts';
import { membership } from './properties/membership/membership.ts';
import { exitCodeOfChecks, verdictOfExitCode, type ExitCode } from './exit-code.ts';
import type { Comparison } from './expected/expected-failures.ts';
import { factsOf, type Facts, type Run } from './facts/facts.ts';
import type { Property, PropertyResult } from './property.ts';
import { quorum } from './properties/quorum.ts';
import { recovers } from './properties/recovers.ts';
import { statusInvariantsIfReported } from './properties/status/status-invariants.ts';
import { orRecorded } from './recorded-result.ts';
import { withSavedFailure } from './saved-failure.ts';
import { worstFailures } from './severity.ts';

export type OverallVerdict = 'pass' | 'fail' | 'undecided' | 'error';

export type { ExitCode };

export interface Judgement {
  /** The data derived from the run. The properties are checked against it, and the reports reuse it. */
  readonly facts: Facts;
  readonly verdict: OverallVerdict;
  readonly exitCode: ExitCode;
  /** The results of the properties that were checked, in the order in which reports show them. */
  readonly properties: readonly PropertyResult[];
  /** The skipped properties, with the reasons. */
  readonly notJudged: readonly CheckResult<'skipped'>[];
  /** The violations that do not count, because the plan's `judgedBy` leaves their properties out. */
  readonly ignored: readonly PropertyResult[];
  /** Everything that was not checked: the properties in `notJudged`, sub-checks, and faults. */
  readonly skipped: readonly CheckResult<'skipped'>[];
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
  quorum: [quorum, 'A write or a membership change succeeds only if a quorum can have received it.'],
  messages: [
    messages,
    'The messages between the nodes follow the Raft rules. For example, a node votes once per term, and elections and commits need a quorum.',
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
  recovers: [recovers, 'After the last fault is healed, there is a leader and a write succeeds.'],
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

/** The properties that only some workloads have. `propertyNames`, the default list of a rubric, omits them. */
const workloadProperties: Readonly<
  Record<string, readonly [Property, description: string, applies: (facts: Facts) => boolean]>
> = {
  'all-data': [
    allData,
    'At the end, all keys of the workload are read through every voter.',
    ({ plan, guarantees }) => plan.workload.name !== 'registers' || guarantees.localReads !== 'none',
  ],
  workload: [
    workload,
    'The check of a custom workload finds no violation.',
    ({ history }) => history.some(({ f }) => f === 'workload-check'),
  ],
};

export const workloadPropertyNames: readonly string[] = Object.keys(workloadProperties);
export const propertyNames: readonly string[] = Object.keys(properties);

export function describeProperty(name: string): string {
  return (properties[name] ?? workloadProperties[name])?.[1] ?? optionalProperties[name] ?? '';
}

function propertiesOf(facts: Facts): Property[] {
  return [
    ...Object.values(properties),
    ...Object.values(workloadProperties).filter(([, , applies]) => applies(facts)),
  ]
    .map(([property]) => property)
    .filter((property) => property !== converges || checksConvergence(facts));
}

/** Checks a run. This is a pure function: the same run always gets the same judgement. */
export function judge(run: Run): Judgement {
  const facts = factsOf(run);
  const { simViolation } = run;
  const bypass = findBypass(facts);
  const doubted = doubts(facts, bypass);
  const all = propertiesOf(facts).map((property) => {
    const result = orRecorded(withRepeatedAppend(facts, property(facts)), facts);
    return withDamage(facts, applyDoubts(doubted, result));
  });
  const { results: selected, ignored } = selectResults(facts, all, bypass);
  const results =
    simViolation === undefined
      ? withSavedFailure(facts, selected)
      : [resultOfSimViolation(simViolation, run.history), ...selected];
  const unselected = all.filter((result) => result.outcome !== 'skipped' && !selected.includes(result));
  const counts = coverageCounts(facts);
  const hasStopped = hasStoppedAtFailure(facts, results);
  const judged = results
    .filter((result) => result.outcome !== 'skipped')
    .map((result) => (hasStopped ? asCutShort(result) : result));
  const notJudged = results.filter((result) => result.outcome === 'skipped');
  return {
    facts,
    ...overall(judged),
    properties: judged,
    notJudged,
    ignored,
    skipped: [
      ...skippedRequirements(facts, counts).map((skip) => skippedCheck(skip.name, 'no-evidence', skip)),
      ...notJudged,
      ...unselected.map(({ name }) => skippedCheck(name, 'not-applicable', notSelected)),
      ...judged.flatMap(({ skipped = [] }) => skipped),
    ].map((skip) => (hasStopped ? withoutAdvice(skip) : skip)),
    coverage:
      bypass === undefined
        ? counts
        : counts.map((count) => ({ ...count, notJudged: bypassed.reason, remedy: bypassed.remedy })),
    ...(bypass && { bypass }),
    cause: (simViolation && causeOfSimViolation(simViolation)) ?? selectedCause(facts, judged, ignored),
  };
}

const notSelected = { reason: 'not required in this test', remedy: nothingToFix };

/** The captured messages may explain a failure even if they do not count. An unfinished node violates rules anyway. */
function selectedCause(
  facts: Facts,
  judged: readonly PropertyResult[],
  ignored: readonly PropertyResult[],
): Cause | undefined {
  const [failed] = worstFailures(judged);
  if ((facts.plan.judgedBy !== undefined || facts.damaged.size > 0) && failed === undefined) return undefined;
  if (damageBefore(failed?.evidence[0], facts).length > 0) return undefined;
  // The cause is that of the first failure in the list.
  const ranked = judged.toSorted((a, b) => Number(b === failed) - Number(a === failed));
  return causeOf(facts, [...ranked, ...ignored.filter(({ name }) => name === 'messages')]);
}

/** Returns the verdict and exit code of the most severe result. */
export function overall(results: readonly CheckResult[]): Pick<Judgement, 'verdict' | 'exitCode'> {
  const exitCode = exitCodeOfChecks(results);
  return { verdict: verdictOfExitCode(exitCode), exitCode };
}
