/** A test case is a function of a `Harness`, plus the metadata that the runner and the reports need. */
import type { RaftRuleName } from '../../check/invariants/catalogue.ts';
import type { Feature } from '../../formats/history/features.ts';
import type { Harness } from './harness.ts';
import type { CheckName } from './outcome.ts';
import type { ProfileRequest } from './profile.ts';
import type { HarnessSettings } from './settings.ts';

/**
 * Handwritten test cases check one Raft rule. Those made from steps (`stepsCase`) are `TestCase<CheckName>`.
 */
export interface TestCase<Rule extends CheckName = RaftRuleName> {
  /** Selects the test case: `raft-lab rules --only NAME`. */
  readonly name: string;
  /** The rule that is reported for a violation that does not name a Raft rule itself. */
  readonly rule: Rule;
  /**
   * Checks outside the catalogue, such as a crash, that are reported under their own name instead of `rule`.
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
   * True for a recommendation that the paper does not require. A violation gives a hint instead of a failure.
   */
  readonly isAdvice?: true;
  /** True if the test case can run on a node that holds elections but cannot commit writes yet. */
  readonly withoutWrites?: true;
  /** Overrides of the default cluster settings. */
  readonly cluster?: Partial<HarnessSettings>;
  /**
   * True if the disk must stall or reject writes. Unlike a power cut, these faults cannot be replaced by a
   * kill.
   */
  readonly failsDisk?: true;
  /** What the harness must learn about the node beforehand, if the standard writes are not enough. */
  readonly profile?: ProfileRequest;
  /** True if `run` ends with its own final checks, which replace those of the runner. */
  readonly hasOwnFinalChecks?: true;
  /**
   * Throws `ViolationError` if the node violates a rule, `Inconclusive` if a precondition is not met, or
   * `Skipped`.
   */
  readonly run: (harness: Harness) => Promise<void>;
  /**
   * Runs on an empty disk after a violation of `rule`, and returns whether a cluster of such nodes would be
   * unsafe. If not, or if that cannot be determined, the node gets a hint instead of a failure.
   */
  readonly doesHarm?: (harness: Harness) => Promise<boolean>;
}

/**
 * Returns whether the test case is skipped on a machine that cannot inject disk faults.
 * @param labSyncsWrites see `SingleNode`
 */
export function needsDiskFaults({ cluster, failsDisk }: TestCase, labSyncsWrites = false): boolean {
  return failsDisk === true || (cluster?.powerCuts === true && !labSyncsWrites);
}

/** Test cases by name. `source` defaults to the source of the rule. */
export type CaseDefinitions = Readonly<
  Record<string, Omit<TestCase, 'name' | 'source'> & Partial<Pick<TestCase, 'source'>>>
>;

/** Adds `features` to the required features of every test case. */
export function requiringFeatures(features: readonly Feature[], cases: CaseDefinitions): CaseDefinitions {
  const entries = Object.entries(cases).map(([name, testCase]) => {
    const needs = [...features, ...(testCase.needs ?? [])];
    return [name, { ...testCase, needs }] as const;
  });
  return Object.fromEntries(entries);
}
