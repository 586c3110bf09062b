/**
 * Helpers for the invariant checks in this folder. Each check is a function that takes observations of a
 * node, and returns a violation with a message if they break the invariant. Observations come from traces,
 * captured messages or the simulator. These sources see different things, so some checks take a union with
 * one `kind` per type of observation.
 */
import type { NodeId } from '../../../formats/history/history.ts';
import type { RaftRuleName } from '../../rules/rules.ts';
import type { Position } from '../term-log.ts';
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

/** An entry that never reached a node, and the terms of the entries that did reach it at that index. */
export interface UnknownEntry {
  readonly entry: Position;
  readonly receivedTerms: readonly number[];
}

export function describeUnknown({ entry, receivedTerms }: UnknownEntry): string {
  const received =
    receivedTerms.length === 0 ? 'no entry' : `only an entry of term ${receivedTerms.join(' or ')}`;
  return `${describeEntry(entry)}, although it had received ${received} at that index`;
}
