/** One rule of Raft, and how to find out whether a node keeps it. */
import type { Feature } from '../../formats/history/features.ts';
import type { RaftRuleName } from '../../check/invariants/catalogue.ts';
import type { HarnessSettings } from './settings.ts';
import type { Harness } from './harness.ts';

export interface TestCase {
  /** By which it is asked alone: `raft-lab rules --only NAME`. */
  readonly name: string;
  /** The rule that a node breaks which fails here. */
  readonly rule: RaftRuleName;
  /** The place in the paper, as in "Raft §5.2". */
  readonly source: string;
  /** The behaviour of a right node, in one sentence. */
  readonly says: string;
  /** Public issues of other implementations that made this mistake, as in "etcd-io/etcd#13951, 2022". */
  readonly reports?: readonly string[];
  /** Only asked if the node lists these. */
  readonly needs?: readonly Feature[];
  /** Good advice, which the paper leaves open: it never fails a node. */
  readonly isAdvice?: true;
  /** Also asked of a node that elects leaders, and commits nothing yet. */
  readonly withoutWrites?: true;
  readonly cluster?: Partial<HarnessSettings>;
  /** Its disk has to stall or refuse writes, which no kill can replace. */
  readonly failsDisk?: true;
  /** Throws `RuleBreach` if the node breaks the rule, and `NotSetUp` if that cannot be told. */
  readonly ask: (harness: Harness) => Promise<void>;
  /**
   * Whether nodes that all break the rule like this one can harm each other. Played on an empty disk when the rule
   * was found broken. If they cannot, or if that is not known, the node gets a hint in place of a failure.
   */
  readonly doesHarm?: (harness: Harness) => Promise<boolean>;
}

/**
 * Whether the test case is skipped on a machine that cannot inject disk faults.
 * @param labSyncsWrites as in `LoneNode`
 */
export function needsDiskFaults({ cluster, failsDisk }: TestCase, labSyncsWrites = false): boolean {
  return failsDisk === true || (cluster?.powerCuts === true && !labSyncsWrites);
}

/** Questions by their names. One without a source has that of its rule. */
export type CaseDefinitions = Readonly<
  Record<string, Omit<TestCase, 'name' | 'source'> & Partial<Pick<TestCase, 'source'>>>
>;

/** Questions that are asked only if the node lists `features`, beside those that one of them needs itself. */
export function needing(features: readonly Feature[], questions: CaseDefinitions): CaseDefinitions {
  const needed = Object.entries(questions).map(([name, question]) => {
    const needs = [...features, ...(question.needs ?? [])];
    return [name, { ...question, needs }] as const;
  });
  return Object.fromEntries(needed);
}
