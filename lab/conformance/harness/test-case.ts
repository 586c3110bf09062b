/** A test case is a function of a `Harness`, plus the metadata that the fixture and the reports need. */
import type { Impact } from '../../check/rules/impacts.ts';
import type { RaftRuleName } from '../../check/rules/rules.ts';
import type { InputKind } from '../../cluster/cluster.ts';
import type { Feature } from '../../formats/plan/features.ts';
import type { CrashPlan } from './crash-plan.ts';
import type { Harness } from './harness.ts';
import type { CheckName } from './outcome.ts';
import type { ProfileRequest } from './profile.ts';
import type { HarnessSettings } from './settings.ts';

/**
 * A test case. A handwritten one checks one Raft rule. One that is built from a scenario (`stepsCase`) has
 * the type `TestCase<CheckName>`, because it also makes checks that are not Raft rules.
 */
export interface TestCase<Rule extends CheckName = RaftRuleName> {
  /** Selects the test case: `raft-lab verify --only NAME`. */
  readonly name: string;
  /**
   * The rule that this test case checks. A failure is filed under this rule, unless the violation names
   * another Raft rule. That does not mean that the failure proves it (`Claim`).
   */
  readonly rule: Rule;
  /** Set if a violation of `rule` has other consequences in this test case than usual. */
  readonly impact?: Impact;
  /** Replaces the impact in the setting of MIT's course, unless the node crashes or makes no progress. */
  readonly impactInCourse?: Impact;
  /**
   * Checks that are not Raft rules, such as "the node does not crash". If one of them fails, the failure is
   * reported under the name of that check instead of `rule`.
   */
  readonly otherChecks?: readonly Rule[];
  /** The section of the paper or thesis: "Raft §5.2". */
  readonly source: string;
  /** The behaviour of a correct node, in one sentence. */
  readonly says: string;
  /** Public bug reports of implementations that had this bug: "etcd-io/etcd#13951, 2022". */
  readonly reports?: readonly string[];
  /** The test case is skipped unless the node lists all of these features. */
  readonly needs?: readonly Feature[];
  /**
   * True for a recommendation that the paper does not require. A node that misses the test case's own expectation
   * gets advice. A crash, or a violation of another rule or of an invariant, still fails it.
   */
  readonly isAdvice?: true;
  /** With `isAdvice`: true if a correct node may exit when it does not follow the recommendation. */
  readonly excusesExit?: true;
  /** True if the test case can run on a node that holds elections but cannot commit writes yet. */
  readonly withoutWrites?: true;
  /** With the feature `snapshot`: true if no fake leader sends one, so that the lab need not record one first. */
  readonly sendsNoSnapshot?: true;
  /**
   * The inputs that wait for the node at the same time, after a pause, a stalled flush or a restart. Where the lab
   * decides their order, the test case also runs once with each order.
   */
  readonly races?: readonly InputKind[];
  /** Overrides of the default cluster settings. */
  readonly cluster?: Partial<HarnessSettings>;
  /**
   * True if the test case stalls the disk or makes the disk reject writes. Unlike a power cut, these faults
   * cannot be replaced by killing the node.
   */
  readonly failsDisk?: true;
  /**
   * The log entries that the harness must record from the node before the test case runs. Needed only if the
   * default ones (`standardWrites`) are not enough.
   */
  readonly profile?: ProfileRequest;
  /**
   * Set for a crash-point test case, which the fixture runs in several parts (`fixture/run-crash-case.ts`). Its
   * `run` starts the node itself.
   */
  readonly crashPlan?: CrashPlan;
  /** True if `run` ends with its own final checks, which replace those of the fixture. */
  readonly hasOwnFinalChecks?: true;
  /**
   * Runs the test case. Throws `ViolationError` if the node violates a rule, `Inconclusive` if a precondition
   * is not met, and `Skipped` if the test case cannot run.
   */
  readonly run: (harness: Harness) => Promise<void>;
  /**
   * A follow-up test that runs on a fresh node after a violation. Returns whether the violation
   * would make a cluster of such nodes unsafe. If the follow-up test returns false or is inconclusive, the
   * violation is reported as advice instead of a failure.
   */
  readonly doesHarm?: (harness: Harness) => Promise<boolean>;
}

/**
 * Returns whether the test case must be skipped on a machine that cannot inject disk faults.
 * @param labSyncsWrites true if the lab's own code flushes every write of the node, so that a kill loses the
 * same data as a power cut
 */
export function needsDiskFaults({ cluster, failsDisk }: TestCase, labSyncsWrites = false): boolean {
  return failsDisk === true || (cluster?.powerCuts === true && !labSyncsWrites);
}

/** The parts of the tutorial, in the order in which they are taught. */
export const courseParts = [
  'election',
  'replication',
  'persistence',
  'reads',
  'exactly-once',
  'snapshots',
  'membership',
] as const;
export type CoursePart = (typeof courseParts)[number];

export interface HandwrittenCase extends TestCase {
  /** The latest part of the tutorial that a node needs to pass. The built-in rubrics grade the test case there. */
  readonly part: CoursePart;
}

/** Test cases by name. `source` defaults to the source of the rule. */
export type CaseDefinitions = Readonly<
  Record<string, Omit<HandwrittenCase, 'name' | 'source'> & Partial<Pick<TestCase, 'source'>>>
>;

/** Adds `features` to the required features of every test case. */
export function requiringFeatures(features: readonly Feature[], cases: CaseDefinitions): CaseDefinitions {
  const entries = Object.entries(cases).map(([name, testCase]) => {
    const needs = [...features, ...(testCase.needs ?? [])];
    return [name, { ...testCase, needs }] as const;
  });
  return Object.fromEntries(entries);
}
