/** Finds the log entry of each write in the traces of the nodes. */
import { valueToWrite, type Operation } from '../history/operations.ts';
import type { Traces, Told } from '../history/trace.ts';
import { packed, type Packed } from './packed-rows.ts';

export interface WrittenEntry {
  /** The place of the write among the operations. */
  readonly operation: number;
  readonly index: number;
  readonly term: number;
}

interface Proposal {
  readonly index: number;
  readonly term: number;
  readonly command: string;
  readonly timeNs: number;
}

/**
 * Every value is written once to a key: the first command that a leader took with the value in it is the
 * write's. Later ones compare with it.
 */
export function writtenEntries(operations: readonly Operation[], traces: Traces): Packed<WrittenEntry> {
  const proposals = [...traces.values()].flatMap(proposalsOf).toSorted((a, b) => a.timeNs - b.timeNs);
  const byWord = new Map<string, Proposal>();
  for (const proposal of proposals)
    for (const word of proposal.command.match(/[\w-]+/g) ?? [])
      if (!byWord.has(word)) byWord.set(word, proposal);
  const written = operations.flatMap((operation, at): WrittenEntry[] => {
    const proposal = byWord.get(valueToWrite(operation) ?? '');
    return proposal === undefined ? [] : [{ operation: at, index: proposal.index, term: proposal.term }];
  });
  return packed(written);
}

/** The entries that the node appended as the leader. */
function proposalsOf(told: readonly Told[]): Proposal[] {
  let ledTerm = 0;
  return told.flatMap(({ line, timeNs }) => {
    if (line.raft === 'leader') ledTerm = line.term;
    if (line.raft === 'start' || line.raft === 'vote') ledTerm = 0;
    return line.raft === 'append' && line.term === ledTerm ? [{ ...line, timeNs }] : [];
  });
}
