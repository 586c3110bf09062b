/**
 * Groups failed test cases into findings, so that one bug is reported once. Failures of the same rule form
 * one finding. A finding is then merged into another one if that other bug can explain each of its failures.
 */
import type { RaftRuleName } from '../../check/invariants/catalogue.ts';
import { impactOf, worstFirst, type Impact, type Setting } from './severity.ts';
import { failedCases } from './suite-result.ts';
import type { FailedResult, TestResult } from './test-result.ts';

/** Its impact is the worst that any of its failures shows. */
export interface SuiteFinding extends Impact {
  /** The test case that shows the bug most directly. Its rule is the rule of the finding. */
  readonly evidence: FailedResult;
  /** The other test cases that probably failed because of the same bug. */
  readonly others: readonly FailedResult[];
}

/** What a failure shows. A crash does not show which rule was violated. */
type Symptom = RaftRuleName | 'crash';

interface Explanation {
  readonly causes: readonly Symptom[];
  readonly effects: readonly Symptom[];
}

const snapshots: readonly Symptom[] = ['snapshots-are-whole', 'installs-news', 'snapshot-remembered'];
/** How a wrong state machine shows: as a wrong response to a client. */
const wrongState: readonly Symptom[] = [
  ...snapshots,
  'retries-once',
  'leader-completeness',
  'committed-never-changes',
  'leader-serves',
  'crash-consistency',
];
/** How a log with missing or wrong entries shows. */
const wrongLog: readonly Symptom[] = [
  ...wrongState,
  'log-matching',
  'tells-its-log',
  'votes-for-newer-logs',
  'takes-entries',
  'follower-commit',
  'acknowledges-the-leaders',
  'latest-configuration',
  'crash',
];
/** How a commit without a majority shows. */
const earlyCommit: readonly Symptom[] = [
  'committed-on-quorum',
  'answered-when-committed',
  'commits-own-term',
  'durable-before-said',
  'one-change-at-a-time',
  'changes-need-own-term',
  'done-when-said',
  'reads-need-own-term',
  'committed-never-changes',
  'leader-serves',
  'crash',
];

/**
 * Which bugs can cause which failures. If two bugs explain each other, the one in the earlier row is reported,
 * or else the one with more `incidentalFailures`, or else the one that comes first in the suite.
 */
const explanations: readonly Explanation[] = [
  { causes: ['terms-grow'], effects: ['term-remembered'] },
  { causes: ['one-vote-a-term', 'term-remembered'], effects: ['votes-remembered'] },
  {
    causes: ['term-remembered', 'votes-remembered', 'log-remembered'],
    effects: ['durable-before-said', 'crash-consistency'],
  },
  { causes: ['durable-before-said'], effects: ['crash-consistency'] },
  { causes: ['elected-by-quorum'], effects: ['one-leader-a-term'] },
  {
    causes: ['agrees-before-appending', 'truncates-conflicts-only'],
    effects: [...wrongLog, 'truncates-conflicts-only', 'log-remembered'],
  },
  { causes: ['log-remembered'], effects: wrongLog },
  {
    causes: ['goes-back-to-agreement'],
    effects: ['snapshot-sent', 'retries-calls', 'commits-what-quorum-holds', 'leader-serves'],
  },
  {
    causes: ['committed-on-quorum', 'answered-when-committed'],
    // A leader that overestimates a follower's log also stops sending it entries.
    effects: [...earlyCommit, 'retries-calls', 'transfer-to-whole-log'],
  },
  { causes: ['applied-in-order'], effects: wrongState },
  { causes: ['retries-once'], effects: ['snapshots-are-whole'] },
  {
    causes: ['reads-need-round', 'reads-wait-for-applying'],
    effects: ['reads-need-round', 'reads-wait-for-applying', 'reads-need-own-term'],
  },
  { causes: snapshots, effects: [...wrongLog, 'applied-in-order'] },
  { causes: ['log-matching'], effects: wrongLog },
  // The test case `heartbeats-keep-quiet` reports a missing timer reset under its own rule.
  { causes: ['leader-defended'], effects: ['election-timer-reset'] },
];

export function mayCause(cause: Symptom, effect: Symptom): boolean {
  return (
    cause === effect ||
    explanations.some(({ causes, effects }) => causes.includes(cause) && effects.includes(effect))
  );
}

/** Crashes in different functions are different bugs. */
function groupKeyOf(failure: FailedResult): string {
  return failure.isCrash === true ? `crash ${failure.location?.function ?? ''}` : failure.rule;
}

function symptomOf({ isCrash, rule }: FailedResult): Symptom {
  return isCrash === true ? 'crash' : rule;
}

/** The failures with one symptom, and the failures that were merged into them. */
interface Group {
  readonly symptom: Symptom;
  readonly own: readonly FailedResult[];
  readonly merged: FailedResult[];
}

/** Returns the findings, worst first. Those of one severity are in the order of the suite, with crashes last. */
export function findingsOf(
  results: readonly TestResult[],
  setting: Setting = 'general',
): readonly SuiteFinding[] {
  const failed = failedCases(results);
  const groups = new Set(
    [...Map.groupBy(failed, groupKeyOf).values()].flatMap((own): Group[] =>
      own.slice(0, 1).map((first) => ({ symptom: symptomOf(first), own, merged: [] })),
    ),
  );
  const likeliestCauseFirst = [...groups].toSorted(
    (a, b) => rankOf(a.symptom) - rankOf(b.symptom) || incidentalFailures(b) - incidentalFailures(a),
  );
  for (const group of likeliestCauseFirst.toReversed()) {
    const others = likeliestCauseFirst.filter((other) => other !== group && groups.has(other));
    const causeOf = (failure: FailedResult) => others.find((other) => explains(other, failure, setting));
    const [first] = group.own;
    const main = first && causeOf(first);
    if (main === undefined || !group.own.every(causeOf)) continue;
    for (const failure of [...group.own, ...group.merged]) (causeOf(failure) ?? main).merged.push(failure);
    groups.delete(group);
  }
  return [...groups]
    .toSorted((a, b) => Number(a.symptom === 'crash') - Number(b.symptom === 'crash'))
    .map(({ own, merged }) => {
      const compare = (a: FailedResult, b: FailedResult): number =>
        worstFirst(impactOf(a, setting), impactOf(b, setting));
      const evidence = own
        .filter((failure) => own.every((other) => compare(failure, other) <= 0))
        .reduce((best, failure) => (isClearer(failure, best) ? failure : best));
      const [worst = evidence] = [evidence, ...merged].toSorted(compare);
      const isOther = (failure: FailedResult): boolean =>
        failure !== evidence && (own.includes(failure) || merged.includes(failure));
      return { evidence, others: failed.filter(isOther), ...impactOf(worst, setting) };
    })
    .toSorted(worstFirst);
}

function rankOf(symptom: Symptom): number {
  const row = explanations.findIndex(({ causes }) => causes.includes(symptom));
  return row < 0 ? explanations.length : row;
}

/**
 * Counts the failures in test cases that target another rule. The invariants that all test cases share found
 * these, and such an invariant names a rule more precisely than a test case that fails under its own.
 */
function incidentalFailures({ own }: Group): number {
  return own.filter(({ rule, testCase }) => rule !== testCase.rule).length;
}

function explains({ symptom, own: all }: Group, failure: FailedResult, setting: Setting): boolean {
  const own = all.filter((cause) => impactOf(cause, setting).severity !== 'harmless');
  if (own.length === 0 || symptom === 'crash') return false;
  // A crash is reported under the rule of its test case, which is the best guess if that rule failed too.
  if (failure.isCrash === true && failure.rule === symptom) return true;
  const conditions = conditionsOf(failure);
  return (
    mayCause(symptom, symptomOf(failure)) &&
    own.some((cause) => conditionsOf(cause).every((condition) => conditions.includes(condition)))
  );
}

/**
 * Returns what a test case involves besides elections and replication. A bug that was seen only after a
 * restart, for example, does not explain a failure without a restart.
 */
function conditionsOf({ testCase, transcript, hasRestarted }: FailedResult): readonly string[] {
  const { needs = [], cluster, failsDisk } = testCase;
  const hasSnapshot = needs.includes('snapshot') || transcript.some(({ topic }) => topic === 'snapshot');
  return [
    ...needs,
    ...(hasSnapshot ? ['snapshot'] : []),
    ...(hasRestarted === true || failsDisk === true ? ['disk'] : []),
    ...(cluster?.voters === undefined ? [] : [`${cluster.voters} voters`]),
  ];
}

/**
 * Compares two failures as evidence. A test case that targets the violated rule is best. After that, the
 * fewer conditions and messages a test case involves, the better.
 */
function isClearer(failure: FailedResult, other: FailedResult): boolean {
  const costsOf = (each: FailedResult): number[] => [
    Number(each.rule !== each.testCase.rule),
    new Set(conditionsOf(each)).size,
    each.transcript.length,
  ];
  const otherCosts = costsOf(other);
  const differences = costsOf(failure).map((cost, at) => cost - (otherCosts[at] ?? 0));
  return (differences.find((difference) => difference !== 0) ?? 0) < 0;
}
