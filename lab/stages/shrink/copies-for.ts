/** Decides how many copies a saved scenario needs, so that a replay fails as long as the bug is there. */
import { chanceAtLeast } from '../../search/chance-bound.ts';
import type { Repeats } from '../../search/flaky-shrinker.ts';
import type { Draft } from './draft.ts';

/** The accepted chance that all copies miss the bug. */
const missChance = 0.01;
/** The confidence in the rate of failures that the copies are chosen for. */
const confidence = 0.95;
/** The replay may run on another machine, so the rate is also assumed to be this much below the one that was seen. */
const safetyFactor = 2;
/** On a fixed node, all copies run. Two cores take a few minutes for this many, or for this many lines in all. */
const limits = { copies: 200, lines: 3_000 };

export const neverRepeated: Repeats = { repeats: 0, attempts: 0 };

export function copiesFor(draft: Draft, seen: Repeats): number {
  return Math.min(neededCopies(seen), copiesMax(draft));
}

/** Whether the draft can have enough copies to make up for its rate of failures. */
export function isReliable(draft: Draft, seen: Repeats): boolean {
  return neededCopies(seen) <= copiesMax(draft);
}

function neededCopies({ repeats, attempts }: Repeats): number {
  if (repeats === 0) return Infinity;
  const chance = Math.min(chanceAtLeast(repeats, attempts, confidence), repeats / attempts / safetyFactor);
  return Math.ceil(Math.log(missChance) / Math.log(1 - chance));
}

function copiesMax({ lines }: Draft): number {
  return Math.ceil(Math.min(limits.copies, limits.lines / lines.length));
}
