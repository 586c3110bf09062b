import type { Draft } from './draft.ts';

/** The accepted chance that all copies miss the bug. */
const missChance = 0.01;
/** The estimate rests on a few failures, and the replay may run on another machine. */
const safetyFactor = 2;
/** On a fixed node, all copies run. Two cores take a few minutes for this many, or for this many lines in all. */
const limits = { copies: 200, lines: 3_000 };

/** @param chance that of a failure in one run, or 0 if it is unknown */
export function copiesFor({ lines }: Draft, chance: number): number {
  const needed = Math.log(missChance) / Math.log(1 - chance / safetyFactor);
  return Math.ceil(Math.min(chance > 0 ? needed : Infinity, limits.copies, limits.lines / lines.length));
}
