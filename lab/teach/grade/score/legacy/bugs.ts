/**
 * Groups a submission's failures into the cheapest set of bugs that explains them all.
 *
 * The reports (`findingsOf`) let an observed bug absorb its likely effects. A grade cannot do that, because a new
 * bug that absorbed two others would raise it. Here the possible causes of a failure are fixed, whatever else fails,
 * so more failures never have a cheaper explanation.
 */
import type { RaftRuleName } from '../../../../check/rules/rules.ts';
import { allCases } from '../../../../conformance/cases/all-cases.ts';
import { needsDiskFaults } from '../../../../conformance/harness/test-case.ts';
import { severities, worstFirst, type Severity } from '../../../../check/rules/impacts.ts';
import { caseNamesOf, type Deductions, type Part } from '../../rubric/rubric.ts';
import { cheapestCover } from './cheapest-cover.ts';
import type { ItemScore } from '../item-score.ts';

export interface BugEvidence {
  readonly kind: 'case' | 'contract' | 'run';
  /** The name of the test case, check or property. */
  readonly name: string;
  readonly rule: string | undefined;
  readonly severity: Severity;
  readonly symptom?: 'crash' | 'timeout' | undefined;
  /** The position of the failure's part in the rubric. */
  readonly part: number;
  readonly score: ItemScore;
}

export interface Bug<F extends BugEvidence> {
  readonly severity: Severity;
  readonly failures: readonly F[];
}

/** A mechanism of Raft in which one bug can violate several rules. */
interface Mechanism {
  readonly rules: readonly RaftRuleName[];
  /** Test cases of other rules that rely on the mechanism. */
  readonly cases?: readonly string[];
  /** Whether the bug can make a node exit in any test case without snapshots. */
  readonly crashes?: true;
}

const snapshotCases = allCases.filter(({ needs }) => needs?.includes('snapshot')).map(({ name }) => name);
const diskCases = allCases.filter((testCase) => needsDiskFaults(testCase)).map(({ name }) => name);

export const mechanisms: Readonly<Record<string, Mechanism>> = {
  voting: { rules: ['one-vote-a-term', 'one-leader-a-term', 'votes-remembered'] },
  terms: { rules: ['terms-grow', 'term-remembered', 'earlier-terms-ignored'] },
  logPosition: { rules: ['votes-for-newer-logs', 'tells-its-log'] },
  storage: {
    rules: [
      'term-remembered',
      'votes-remembered',
      'log-remembered',
      'durable-before-said',
      'crash-consistency',
    ],
    cases: diskCases,
  },
  appending: {
    rules: [
      'agrees-before-appending',
      'truncates-conflicts-only',
      'log-matching',
      'takes-entries',
      'follower-commit',
      'acknowledges-the-leaders',
    ],
    cases: [
      ...[
        'candidate-tells-its-log',
        'follower-log-decides-vote',
        'works-after-lost-leadership',
        'works-after-it-was-learner',
      ],
      ...[
        'replaced-entries-stay-away',
        'replaced-entry-waits-for-disk',
        'crash-in-truncation',
        'cut-short-write-harms-nothing',
      ],
      ...[
        'kill-before-flush',
        'one-write-fails',
        'one-write-is-short',
        'one-write-fails-part-way',
        'one-flush-fails',
      ],
      ...[
        'replaced-configuration-not-in-force',
        'restart-commits-no-configuration',
        'works-after-broken-off-change',
      ],
    ],
    crashes: true,
  },
  committing: {
    rules: ['committed-on-quorum', 'answered-when-committed', 'committed-never-changes', 'done-when-said'],
    cases: [
      'own-copy-waits-for-disk',
      'late-commit-is-applied',
      'read-index-covers-later-commits',
      'one-change-at-a-time',
    ],
  },
  catchingUp: {
    rules: [
      'goes-back-to-agreement',
      'followers-catch-up',
      'snapshot-sent',
      'retries-calls',
      'commits-what-quorum-holds',
      'leader-serves',
    ],
  },
  applying: { rules: ['applied-in-order', 'leader-completeness', 'snapshot-remembered'] },
  reading: {
    rules: ['reads-need-round', 'reads-wait-for-applying'],
    cases: ['lone-voter-names-read-index', 'works-alone'],
  },
  sessions: {
    rules: ['retries-once'],
    cases: allCases.filter(({ needs }) => needs?.includes('idempotency')).map(({ name }) => name),
  },
  snapshots: { rules: ['snapshots-are-whole', 'installs-news', 'snapshot-remembered'], cases: snapshotCases },
};

function causesOf({
  name,
  rule,
  symptom,
}: Pick<BugEvidence, 'name' | 'rule' | 'symptom'>): readonly string[] {
  const isPlainCrash = symptom === 'crash' && !snapshotCases.includes(name);
  const shared = Object.entries(mechanisms).filter(
    ([, { rules, cases = [], crashes = false }]) =>
      rules.some((each) => each === rule) || cases.includes(name) || (crashes && isPlainCrash),
  );
  return [
    rule ?? name,
    ...shared.map(([mechanism]) => mechanism),
    ...(symptom === undefined ? [] : [symptom]),
  ];
}

const causesOfCases = new Map(allCases.map((testCase) => [testCase.name, causesOf(testCase)]));

/** Returns the position of the first part in which each cause can fail a test case. */
function firstParts(parts: readonly Part[]): ReadonlyMap<string, number> {
  const entries = parts.flatMap((part, at) =>
    caseNamesOf({ parts: [part] })
      .flatMap((name) => causesOfCases.get(name) ?? [])
      .map((cause) => [cause, at] as const),
  );
  return new Map(entries.toReversed());
}

/** The grades of a whole class are computed again after every job. */
const knownFirstParts = new WeakMap<readonly Part[], ReadonlyMap<string, number>>();

/** Returns the bugs, worst first. Each failure belongs to one of them. */
export function bugsOf<F extends BugEvidence>(
  failures: readonly F[],
  parts: readonly Part[],
  deductions: Deductions,
): readonly Bug<F>[] {
  if (failures.length === 0) return [];
  const first = knownFirstParts.get(parts) ?? firstParts(parts);
  knownFirstParts.set(parts, first);
  const causes = new Map(failures.map((failure) => [failure, causesOf(failure)]));
  // Any bug of the same part or an earlier one can fail a run.
  const explains = (cause: string, failure: F): boolean =>
    causes.get(failure)?.includes(cause) === true ||
    (failure.kind === 'run' && (first.get(cause) ?? 0) <= failure.part);
  const possible = [...new Set([...causes.values(), 'unknown'].flat())].flatMap((cause) =>
    severities.flatMap((severity) => {
      const covers = failures.filter(
        (failure) => worstFirst({ severity }, failure) <= 0 && explains(cause, failure),
      );
      return covers.some((failure) => failure.severity === severity)
        ? { cost: deductions[severity], covers }
        : [];
    }),
  );
  // An item cannot lose more than its points, however many bugs fail it.
  const wholeItems = [...Map.groupBy(failures, ({ score }) => score)].map(([{ item }, covers]) => ({
    cost: item.points,
    covers,
  }));
  const runsLast = failures.toSorted((a, b) => Number(a.kind === 'run') - Number(b.kind === 'run'));
  const charged = cheapestCover(runsLast, [...possible, ...wholeItems]).filter((choice) =>
    possible.includes(choice),
  );
  const others = runsLast.filter((failure) => !charged.some(({ covers }) => covers.includes(failure)));
  const capped = cheapestCover(others, possible);
  const groups = Map.groupBy(failures.toSorted(worstFirst), (failure) =>
    [...capped, ...charged].findLast(({ covers }) => covers.includes(failure)),
  );
  return [...groups.values()].map((group) => ({ severity: group[0]?.severity ?? 'data', failures: group }));
}
