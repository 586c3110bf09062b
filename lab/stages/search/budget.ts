/** Where a search starts, and how long it lasts. */
import type { StageContext } from '../stage.ts';

export interface SearchBudget {
  /** No run starts after this time. If it is given, Ctrl-C ends the search with the result of the runs so far. */
  readonly ms?: number | undefined;
  /** Each further run uses the next seed. By default, 1 in virtual time, and random on real clusters. */
  readonly firstSeed?: number | undefined;
}

export const defaultSearchMs = { virtual: 20_000, real: 60_000, thorough: 180_000 };

export function searchMs(
  clock: 'virtual' | 'real',
  { isThorough }: StageContext,
  { ms }: SearchBudget,
): number {
  return ms ?? defaultSearchMs[isThorough === true ? 'thorough' : clock];
}
