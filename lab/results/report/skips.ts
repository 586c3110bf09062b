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
 * @param isBrief whether to leave out the remedies, and only count the further sub-checks of a group
 */
export function groupSkips(skipped: readonly SkippedCheck[], isBrief = false): SkipGroup[] {
  return [...Map.groupBy(skipped, (skip) => (isBrief ? skip.reason : describeSkip(skip)))].map(
    ([why, checks]) => {
      const named = checks.filter((check, at) => !isBrief || at === 0 || !isSubCheck(check));
      const more = named.length < checks.length ? ` and ${checks.length - named.length} more` : '';
      return { names: named.map(({ name }) => titleOfCheck(name)).join(', ') + more, why };
    },
  );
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
