/** Finds the writes of clients in the traced log, by the value that each one wrote. */
import { isUnusualValue } from '@raft-lab/workloads';
import { valueToWrite, type Operation } from '../../../formats/history/operations.ts';
import type { AppliedCommand, TracedCluster } from './traced-cluster.ts';

export interface AppliedWrite extends AppliedCommand {
  /** The index of the last copy of the command. A retried command may be in the log twice, but takes effect once. */
  lastIndex: number;
}

/** The applied writes, keyed by the value that each one wrote. */
export type AppliedWrites = ReadonlyMap<string, AppliedWrite>;

export function appliedWritesIn({ applied }: TracedCluster): AppliedWrites {
  const writes = new Map<string, AppliedWrite>();
  // The map is not in log order, because a node's trace may start at a snapshot.
  for (const [index, entry] of [...applied].toSorted(([a], [b]) => a - b)) {
    const value = lastWord(entry.command);
    const first = writes.get(value);
    if (first === undefined) writes.set(value, { ...entry, lastIndex: index });
    else first.lastIndex = index;
  }
  return writes;
}

export function lastWord(command: string): string {
  return command.slice(command.lastIndexOf(' ') + 1);
}

export function appliedWriteOf(operation: Operation, writes: AppliedWrites): AppliedWrite | undefined {
  const value = valueToWrite(operation);
  const write = isPlain(value) ? writes.get(value) : undefined;
  return write?.command.split(' ').includes(operation.key) === true ? write : undefined;
}

/**
 * Returns whether a value is a short single word, and so can be found in a traced command. Nodes do not print
 * empty or long values verbatim. A word such as `null` also occurs in other commands.
 */
export function isPlain(value: string | null | undefined): value is string {
  return typeof value === 'string' && /^[\w-]{3,40}$/.test(value) && !isUnusualValue(value);
}
