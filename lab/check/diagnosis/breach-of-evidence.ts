/** Chooses the breach that the evidence is about, so that the report explains one write and not two. */
import { valueToWrite } from '../../formats/history/operations.ts';
import type { TraceLine } from '../../formats/history/trace.ts';
import type { Facts } from '../facts/facts.ts';
import type { Breach } from '../invariants/breach.ts';
import { lastWord } from '../invariants/places.ts';

/**
 * A breach by an answer of the evidence, or one whose proof has an entry of the evidence; else the last one in the terms of these entries.
 * @param lines of the history that are the evidence
 * @returns undefined if the evidence touches no breach
 */
export function breachOfEvidence(
  breaches: readonly Breach[],
  lines: readonly number[],
  { operations, traces = new Map() }: Facts,
): Breach | undefined {
  if (breaches.length < 2) return undefined;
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
  const isProved = ({ node, proof }: Breach, isOwn: boolean): boolean =>
    proof.some((witness) => (!isOwn || witness.node === node) && isAbout(witness.event.line));
  return (
    breaches.find(({ operation }) => operation !== undefined && lines.includes(operation.invoke.index)) ??
    breaches.find((breach) => isProved(breach, true)) ??
    breaches.find((breach) => isProved(breach, false)) ??
    breaches.findLast(({ term }) => entries.some((entry) => entry.term === term))
  );
}
