/**
 * Chooses which violation to report as the cause of a failed property, if the nodes' traces show several. It
 * picks one that concerns the same write as the failure. Otherwise the report would show one write as the
 * symptom and another as the cause.
 */
import { valueToWrite } from '../../formats/history/operations.ts';
import type { TraceLine } from '../../formats/history/trace.ts';
import type { Facts } from '../facts/facts.ts';
import type { Violation } from '../invariants/violation.ts';
import { lastWord } from '../invariants/traces/applied-writes.ts';

/**
 * Returns the violation that best matches the client operations in the evidence. In order of preference:
 * 1. a violation committed by one of those operations;
 * 2. a violation whose proof contains a log entry that one of them wrote;
 * 3. the last violation in the term of such an entry.
 *
 * Returns undefined if none matches, or if there are fewer than two violations.
 * @param lines the evidence, as indexes of history events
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
