/** Finds the writes of clients in the log, by the value that each wrote. */
import { valueToWrite, type Operation } from '../../formats/history/operations.ts';
import type { AppliedCommand, TracedCluster } from './traced-cluster.ts';

export interface ValuePlace extends AppliedCommand {
  readonly index: number;
  /** A command that was sent again may stand there twice, and take effect once. */
  last: number;
}
/** By the value that was written. */
export type ValuePlaces = ReadonlyMap<string, ValuePlace>;

export function placesOf({ applied }: TracedCluster): ValuePlaces {
  const places = new Map<string, ValuePlace>();
  // Nodes tell of entries in orders of their own: one may begin with a snapshot.
  for (const [index, one] of [...applied].toSorted(([a], [b]) => a - b)) {
    const value = lastWord(one.command);
    const earlierPlace = places.get(value);
    if (earlierPlace === undefined) places.set(value, { ...one, index, last: index });
    else earlierPlace.last = index;
  }
  return places;
}

export function lastWord(command: string): string {
  return command.slice(command.lastIndexOf(' ') + 1);
}

export function placeOf(operation: Operation, places: ValuePlaces): ValuePlace | undefined {
  const value = valueToWrite(operation);
  const place = isPlain(value) ? places.get(value) : undefined;
  return place?.command.split(' ').includes(operation.key) === true ? place : undefined;
}

/** Whether a command can be expected to name it as a word: the empty value and the long ones are told otherwise. */
export function isPlain(value: string | null | undefined): value is string {
  return typeof value === 'string' && /^[\w-]{3,40}$/.test(value);
}
