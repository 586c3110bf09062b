/** The result of an API check or a test case, as the terminal, the page, JUnit and JSON show it. */
import type { CheckResult } from '../../check/check-result.ts';
import type { FailureScreen, Row } from '../../results/report/failure-screen.ts';
import type { Markup } from '../../support/escape.ts';

/** A part of the paper or of the contract. */
export interface Section {
  readonly name: string;
  /** The sources, as a reader would look them up. */
  readonly cites: string;
  /** The place in a list of sections. By default, they come in the order of their checks. */
  readonly rank?: number;
}

export type ReportedCheck = CheckResult & {
  /** The behaviour of a correct node, in one sentence. */
  readonly says: string;
  /** Where that is required. */
  readonly source: string;
  readonly section: Section;
  /** Explains a check that failed or was inconclusive, without regard to the other checks. */
  readonly screen?: FailureScreen | undefined;
  /** Set if the check has evidence that the page can show step by step. */
  readonly view?: CheckView | undefined;
  /** Evidence that is short enough for the page's list of all checks. */
  readonly listed?: Markup;
  /** What the JSON file has about this check besides the common fields. */
  readonly fields?: object;
};

export interface CheckView {
  readonly headline: string;
  readonly render: (heading: Markup, rows: readonly Row[]) => Markup;
}

/** How the reports of one kind of check are named. */
export interface ReportFormat {
  /** The name of the page and the JSON file, without the extension. */
  readonly file: string;
  readonly title: string;
  /** What the checks ran on. */
  readonly fixture: string;
  /** What no check of this kind tests. */
  readonly untested: string;
}

export interface ReportPlace {
  readonly stage: string;
  readonly folder: string;
  readonly format: ReportFormat;
  /** How long the checks took. */
  readonly ms: number;
  /** Further sentences for the page. */
  readonly remarks?: readonly string[];
}

/** In the order in which the page lists them. */
export const checkLabels = ['failed', 'inconclusive', 'advice', 'expected', 'skipped', 'passed'] as const;

export type CheckLabel = (typeof checkLabels)[number];

export function labelOf(check: CheckResult): CheckLabel {
  if (check.advice !== undefined) return 'advice';
  return check.outcome === 'failed' && check.isExpected === true ? 'expected' : check.outcome;
}

export function labelled(checks: readonly ReportedCheck[], label: CheckLabel): ReportedCheck[] {
  return checks.filter((check) => labelOf(check) === label);
}

export function bySection(
  checks: readonly ReportedCheck[],
): (Section & { readonly checks: readonly ReportedCheck[] })[] {
  return [...Map.groupBy(checks, ({ section }) => section.name).values()]
    .flatMap((own) => (own[0] === undefined ? [] : { ...own[0].section, checks: own }))
    .toSorted((a, b) => (a.rank ?? 0) - (b.rank ?? 0));
}
