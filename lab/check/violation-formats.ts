/** What a violation adds to a piece of evidence, and to the cause of a run: the node, and what it did. */
import type { NodeId } from '../formats/history/history.ts';
import type { Operation } from '../formats/history/operations.ts';
import type { TraceLine } from '../formats/history/trace.ts';
import { describeRule, type RaftRuleName } from './rules/rules.ts';
import type { Violation } from './invariants/violation.ts';

/** Limits the trace lines that a report quotes as proof. */
const proofLinesMax = 4;

/** The node that violated a rule, and what it did. */
export interface ViolationDetails {
  readonly node: NodeId;
  readonly atNs?: number;
  /** What the node did, as a sentence. */
  readonly says: string;
  /** The client operation whose response was the violation. */
  readonly operation?: Operation | undefined;
  /** The trace line that shows the node violating the rule. */
  readonly line?: TraceLine;
  /** The log entries that the proof is about. */
  readonly indexes?: readonly number[];
  /** If `line` is a vote, the other vote that it conflicts with. */
  readonly vote?: { readonly node: NodeId; readonly atNs: number; readonly line: TraceLine };
}

/** The part of a piece of evidence, or of a cause, that `withDetails` writes and `detailsOf` reads. */
export interface HasDetails {
  /** The node that violated the rule, and what it did. */
  readonly deed?: ViolationDetails;
}

export function withDetails(details: ViolationDetails | undefined): HasDetails {
  return details === undefined ? {} : { deed: details };
}

export function detailsOf(source: HasDetails | undefined): ViolationDetails | undefined {
  return source?.deed;
}

/** The value of `Judgement.cause`. */
export interface Cause extends HasDetails {
  readonly rule: RaftRuleName;
  /**
   * A description of the rule, with its citation. If traces show the violation, the text starts with what the
   * node did.
   */
  readonly says: string;
  /** The trace lines that show the violation. */
  readonly proof: readonly string[];
}

/** If the proof consists of trace lines, `atNs` and `line` come from the violating node's last line in it. */
export function formatDetails({ node, message, atNs, operation, proof }: Violation): ViolationDetails {
  const indexes = proof?.flatMap(({ event: { line } }) => ('index' in line ? line.index : [])) ?? [];
  const details = {
    node,
    ...(atNs !== undefined && { atNs }),
    says: `${message}.`,
    ...(operation && { operation }),
    ...(indexes.length > 0 && { indexes }),
  };
  const last = proof?.findLast((shown) => shown.node === node)?.event;
  if (last === undefined) return details;
  const vote = proof?.find(({ event }) => event !== last && event.line.raft === 'vote');
  return {
    ...details,
    atNs: last.timeNs,
    line: last.line,
    ...(last.line.raft === 'vote' &&
      vote && { vote: { node: vote.node, atNs: vote.event.timeNs, line: vote.event.line } }),
  };
}

/** Returns the value of `Judgement.cause` for a violation whose evidence does not come from the traces. */
export function formatCause(rule: RaftRuleName, details?: ViolationDetails): Cause {
  return { rule, says: describeRule(rule), proof: [], ...withDetails(details) };
}

/** Returns the value of `Judgement.cause` for a violation found in the traces. */
export function formatTracedCause(violation: Violation): Cause {
  const { rule, message, proof = [] } = violation;
  return {
    rule,
    says: `${message}. ${describeRule(rule)}`,
    proof: proof
      .slice(0, proofLinesMax)
      .map(({ node, event: { at, line } }) => `${node}, line ${at}: ${JSON.stringify(line)}`),
    ...withDetails(formatDetails(violation)),
  };
}
