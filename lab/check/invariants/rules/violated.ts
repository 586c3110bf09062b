/**
 * Helpers for the files in this folder, which have one function for each invariant. Each function takes
 * observations of a node, decides whether they violate the invariant, and writes the message. Traces,
 * captured messages and the simulator observe different things, so some functions take a union with one
 * `kind` for each type of observation.
 */
import type { NodeId } from '../../../formats/history/history.ts';
import type { RaftRuleName } from '../catalogue.ts';
import type { Violation } from '../violation.ts';

/** @param action continues a sentence that starts with the node's name: "led term 3 without entry 2 of term 1" */
export function violated(rule: RaftRuleName, node: NodeId, action: string): Violation {
  return { rule, node, message: `${node} ${action}` };
}

/** A log index, and the term of the entry there if it is known. */
export interface PartialPosition {
  readonly index: number;
  readonly term?: number | undefined;
}

export function describeEntry({ index, term }: PartialPosition): string {
  if (index === 0) return 'no entry';
  return term === undefined ? `entry ${index}` : `entry ${index} of term ${term}`;
}

/** Returns "an empty log" or "a log that ends with entry 2 of term 1". */
export function describeLog(last: PartialPosition): string {
  return last.index === 0 ? 'an empty log' : `a log that ends with ${describeEntry(last)}`;
}
