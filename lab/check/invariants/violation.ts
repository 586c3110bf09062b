/** The type that describes a violated invariant. Traces, captured messages and the simulator all use it. */
import type { NodeId } from '../../formats/history/history.ts';
import type { Operation } from '../../formats/history/operations.ts';
import type { TraceEvent } from '../../formats/history/trace.ts';
import type { Impact } from '../rules/impacts.ts';
import { type RaftRuleName, raftRuleNames } from '../rules/rules.ts';

/** A trace line together with the node that printed it. */
export interface NodeTraceEvent {
  readonly node: NodeId;
  readonly event: TraceEvent;
}

/** A node violated an invariant. Each source of evidence fills in the optional fields that it can observe. */
export interface Violation<Rule = RaftRuleName> {
  readonly rule: Rule;
  readonly node: NodeId;
  /** What the node did, without a final period: "n1 voted for both n2 and n3 in term 4". */
  readonly message: string;
  /** What a correct node would have done, as a noun phrase: "one vote in term 4". */
  readonly expected?: string;
  /** When the violation was observed, on the clock of the run. */
  readonly atNs?: number;
  /**
   * The term in which the violation occurred. Violations found in traces are ordered by term, because the
   * nodes' traces have no common clock.
   */
  readonly term?: number;
  /** The client operation whose response was the violation. */
  readonly operation?: Operation | undefined;
  /** The trace lines that prove the violation. */
  readonly proof?: readonly NodeTraceEvent[];
  /**
   * True if the evidence does not depend on the order in which the messages were observed. Such a violation
   * is valid even on an overloaded machine.
   */
  readonly isTimingIndependent?: boolean;
  /** In a test case: the rule whose violation the observation shows. `rule` is then only the name under which it is filed. */
  readonly proves?: RaftRuleName | undefined;
  /** Set if the node refused a vote that it had to grant, which endangers no data. */
  readonly isRefusedVote?: true;
  /** Set if the evidence shows another impact than is usual for the rule. */
  readonly impact?: Impact;
}

/** What the simulator can report: a Raft rule, or `core` for a failed assertion in the node itself. */
export type InvariantName = RaftRuleName | 'core';

/**
 * What a `ViolationError` can name: a Raft rule, or a check outside the catalogue.
 * - `answers`: the responses to clients fit no sequential execution.
 * - `messages`: the default for a scenario of steps, if the failure names no other check.
 * - `runs-on`: the node crashed.
 * - undefined: the rule of the running test case, which the test runner fills in.
 */
export type ViolatedCheck = RaftRuleName | 'answers' | 'messages' | 'runs-on' | undefined;

/** Thrown at a violation, to abort the test case or the simulated node. */
export class ViolationError extends Error {
  override readonly name = 'ViolationError';
  readonly violation: Violation<ViolatedCheck>;

  constructor(violation: Violation<ViolatedCheck>) {
    const { expected, message } = violation;
    super(expected === undefined ? `${message}.` : `expected ${expected}, saw ${message}`);
    this.violation = violation;
  }
}

/** A violation at which the simulator stopped a node. */
export interface SimViolation {
  readonly invariant: InvariantName;
  readonly node: NodeId;
  /** A complete sentence. */
  readonly message: string;
  readonly atNs: number;
}

export const checkNames: readonly NonNullable<ViolatedCheck>[] = [
  'answers',
  'runs-on',
  'messages',
  ...raftRuleNames,
];
