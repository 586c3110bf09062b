/**
 * Helpers for the files of this folder, which hold one function for each invariant. Such a function takes facts,
 * decides whether they violate the invariant, and words the violation. If sources of evidence observe different facts
 * about an invariant, its function takes a union with one `kind` for each.
 */
import type { NodeId } from '../../../formats/history/history.ts';
import type { RaftRuleName } from '../catalogue.ts';
import type { Violation } from '../violation.ts';

/** @param action continues a sentence that starts with the node's name: "led term 3 without entry 2 of term 1" */
export function violated(rule: RaftRuleName, node: NodeId, action: string): Violation {
  return { rule, node, message: `${node} ${action}` };
}

/** A log position whose term may be unknown. */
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
