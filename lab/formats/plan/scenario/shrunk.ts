/** A shrunk scenario says so in its first line, so that every run of the file is explained by all its faults. */
import type { Plan } from '../plan.ts';

export const shrunkHeader = '# Shrunk from a failed run';

export function isShrunkPlan({ scenarios = [] }: Plan): boolean {
  return scenarios.length === 1 && scenarios.every(({ text }) => text.startsWith(shrunkHeader));
}
