/**
 * Formats a run's skipped checks and the name of its network proxy, so that all reports use the same wording.
 */
import { describeSkip, nothingToFix, type Skip } from '../../support/check-outcome.ts';
import type { RunSetup } from '../../formats/history/setup.ts';
import type { SkippedCheck } from '../../check/property.ts';
import { titleOfCheck } from './check-titles.ts';

interface SkipGroup {
  /** The titles and names of the skipped checks. */
  readonly names: string;
  /** Why the checks were skipped, and how to enable them. */
  readonly why: string;
}

/** Groups the checks that were skipped for the same reason. */
export function groupSkips(skipped: readonly SkippedCheck[]): SkipGroup[] {
  return [...Map.groupBy(skipped, describeSkip)].map(([why, checks]) => ({
    names: checks.map(({ name }) => titleOfCheck(name)).join(', '),
    why,
  }));
}

export function hasRemedy({ remedy }: Skip): boolean {
  return remedy !== nothingToFix;
}

/** Returns one line per skip reason. */
export function skipLines(skipped: readonly SkippedCheck[]): string[] {
  return groupSkips(skipped).map(({ names, why }) => `skipped ${names}: ${why}`);
}

export function describeProxy({ name, version, image, reason }: NonNullable<RunSetup['proxy']>): string {
  return [
    [name, version].filter((word) => word !== undefined).join(' '),
    ...(image === undefined ? [] : [` (${image})`]),
    ...(reason === undefined ? [] : [`, because ${reason}`]),
  ].join('');
}
