/**
 * Picks the violation that matches the evidence of a failure, so that the report is about one write
 * throughout.
 */
import { valueToWrite } from '../../formats/history/operations.ts';
import type { TraceLine } from '../../formats/history/trace.ts';
import type { Facts } from '../facts/facts.ts';
import type { Violation } from '../invariants/violation.ts';
import { lastWord } from '../invariants/traces/applied-writes.ts';

/**
 * Prefers a violation by an operation in the evidence, then one whose proof contains an entry that those
 * operations wrote, and then the last one in a term of those entries. Returns undefined if none is related,
 * or there is nothing to choose.
 * @param lines the indexes of the history events that are the evidence
 */
export function findRelatedViolation(
  violations: readonly Violation[],
  lines: readonly number[],
  { operations, traces = new Map() }: Facts,
): Violation | undefined {
  if (violations.length < 2) return undefined;
  const values = new Set(
    operations
      .filter(({ invoke }) => lines.includes(invoke.index))
      .flatMap((operation) => valueToWrite(operation) ?? []),
  );
  const entries = [...traces.values()].flatMap((trace) =>
    trace.flatMap(({ line }) => (line.raft === 'append' && values.has(lastWord(line.command)) ? [line] : [])),
  );
  const isEntry = (index: number, term?: number): boolean =>
    entries.some((entry) => entry.index === index && (term ?? entry.term) === entry.term);
  const isAbout = (line: TraceLine): boolean => {
    switch (line.raft) {
      case 'append':
        return isEntry(line.index, line.term);
      case 'commit':
        return isEntry(line.index, line.entryTerm);
      case 'apply':
        return values.has(lastWord(line.command));
      case 'ack':
        return isEntry(line.index);
      default:
        return false;
    }
  };
  const hasRelatedProof = ({ node, proof = [] }: Violation, byViolator: boolean): boolean =>
    proof.some((shown) => (!byViolator || shown.node === node) && isAbout(shown.event.line));
  return (
    violations.find(({ operation }) => operation !== undefined && lines.includes(operation.invoke.index)) ??
    violations.find((violation) => hasRelatedProof(violation, true)) ??
    violations.find((violation) => hasRelatedProof(violation, false)) ??
    violations.findLast(({ term }) => entries.some((entry) => entry.term === term))
  );
}
