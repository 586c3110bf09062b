/** Decides whether a reproducer shows the same bug as a failed run. */
import { isFailure } from '../../check/check-result.ts';
import { isLinearizability, linearizableWrites } from '../../check/properties/linearizable-writes.ts';
import { configurations, stateMachineSafety } from '../../check/rules/causes.ts';
import { causesOf, type RaftRuleName } from '../../check/rules/rules.ts';
import type { Judgement } from '../../check/verdict.ts';
import type { CheckName } from '../harness/outcome.ts';

type Rules = readonly RaftRuleName[];

const clients: Rules = [
  'retries-once',
  'reads-need-round',
  'reads-wait-for-applying',
  'reads-need-own-term',
  'no-means-never',
];
const progress: Rules = [
  'leader-serves',
  'voters-campaign',
  'votes-answered',
  'vote-repeated',
  'time-outs-drawn',
  'candidates-follow',
  'takes-entries',
  'goes-back-to-agreement',
  'commits-what-quorum-holds',
  'tells-commits',
  'retries-calls',
  'dials-again',
  'snapshot-sent',
  'joint-ends',
];

const causesOfWrongResponses: Rules = [...clients, 'answered-when-committed', ...stateMachineSafety];

/**
 * For each property that a cluster run can fail, the equivalent checks on a single node. A reproducer of that
 * failure must fail one of these checks. Properties that are not listed have no equivalent.
 */
const violationsOfProperty: Readonly<Record<string, readonly CheckName[]>> = {
  linearizable: ['answers'],
  [linearizableWrites]: ['answers'],
  alive: ['runs-on'],
  quorum: ['answered-when-committed'],
  'status-promises': ['committed-never-changes'],
  converges: progress,
  recovers: progress,
  available: progress,
  'every-voter-counts': progress,
  membership: [...configurations, 'joint-ends', 'promotes-caught-up', 'waits-to-be-added', 'leader-serves'],
};

/** No sequence of steps checks the election timer. */
const needsCluster: CheckName = 'election-timer-reset';

/**
 * Returns the rules that count as the same bug as a failed run. A scenario reproduces the run if the node
 * violates any one of them. The best match comes first:
 * 1. The main rule: the diagnosed cause of the failure or, without a diagnosis, the first reported rule.
 * 2. The other violated rules. If a failed property names no rule, `violationsOfProperty` supplies them.
 * 3. The possible root causes of the main rule's violation.
 *
 * The list is empty if a single node cannot reproduce the run's failure.
 */
export function sameViolations(judgement: Pick<Judgement, 'cause' | 'properties'>): readonly CheckName[] {
  const observed = observedViolations(judgement).filter((name) => name !== needsCluster);
  const [main] = observed;
  return main === undefined ? [] : [...new Set([...observed, ...withCauses(main)])];
}

/** Returns the violations that the run itself shows: items 1 and 2 of `sameViolations`. */
export function observedViolations({
  cause,
  properties,
}: Pick<Judgement, 'cause' | 'properties'>): readonly CheckName[] {
  const failed = properties.filter(isFailure);
  const rules = failed.flatMap(({ evidence }) => evidence.flatMap(({ rule }) => rule ?? []));
  // A failed property is used only if its evidence names no rule. The exception is `linearizable`, which is
  // always used: non-linearizable responses reproduce the failure, whatever their cause.
  const unexplained = failed.filter(
    ({ name, evidence }) => isLinearizability(name) || evidence.every(({ rule }) => rule === undefined),
  );
  return [
    ...(cause === undefined ? [] : [cause.rule]),
    ...rules,
    ...unexplained.flatMap(({ name }) => violationsOfProperty[name] ?? []),
  ];
}

/** Returns the failed check, followed by its possible root causes. */
function withCauses(violation: CheckName): readonly CheckName[] {
  return [
    ...new Set([violation, ...(violation === 'answers' ? causesOfWrongResponses : causesOf(violation))]),
  ];
}

/**
 * Returns whether one bug is likely to explain both violations: one is a possible cause of the other, or both
 * stand for the same property of a run.
 */
export function areRelated(one: CheckName, other: CheckName): boolean {
  return (
    withCauses(one).includes(other) ||
    withCauses(other).includes(one) ||
    Object.values(violationsOfProperty).some((checks) => checks.includes(one) && checks.includes(other))
  );
}
