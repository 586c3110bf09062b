/**
 * Formats a run's skipped checks and the name of its network proxy, so that all reports use the same wording.
 */
import { describeSkip } from '../../support/check-outcome.ts';
import type { RunSetup } from '../../formats/history/setup.ts';
import { isSubCheck, type SkippedCheck } from '../../check/property.ts';
import { titleOfCheck } from './check-titles.ts';

interface SkipGroup {
  /** The titles and names of the skipped checks. */
  readonly names: string;
  /** Why the checks were skipped, and how to enable them. */
  readonly why: string;
}

/**
 * Groups the checks that were skipped for the same reason.
 * @param titlesMax a larger group only counts its further sub-checks
 */
export function groupSkips(skipped: readonly SkippedCheck[], titlesMax = Infinity): SkipGroup[] {
  return [...Map.groupBy(skipped, describeSkip)].map(([why, checks]) => {
    const named = checks.filter((check, at) => at < titlesMax || !isSubCheck(check));
    const more = named.length < checks.length ? ` and ${checks.length - named.length} more` : '';
    return { names: named.map(({ name }) => titleOfCheck(name)).join(', ') + more, why };
  });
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
