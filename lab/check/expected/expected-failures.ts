/**
 * Expected failures are known failures that a user has accepted (docs/reference/expected-failures.md). This file
 * compares them with the failures of a run, of the API checks or of the conformance tests.
 */
import type { CheckResult, Failure } from '../check-result.ts';
import type { HarmName } from '../harms/harm.ts';
import type { ViolatedCheck } from '../invariants/violation.ts';

/** Identifies a failure by the API check, the test case or the property that found it, and by the violated rule. */
export interface FailureId {
  readonly api?: string | undefined;
  readonly case?: string | undefined;
  readonly property?: string | undefined;
  readonly rule?: ViolatedCheck;
  /** Tells the failures of `linearizable` apart. An entry with a harm and without a rule accepts any rule. */
  readonly harm?: HarmName | undefined;
  /** Tells crashes and stalls apart. An entry may give a part of it, or none to accept them all. */
  readonly signature?: string | undefined;
}

export interface ObservedFailure extends FailureId {
  /** What the node did. */
  readonly seen: string;
  /** Set if a violation of another rule stopped the test case before it had checked its own rule. */
  readonly isCutShort?: true | undefined;
  /** Set for a lost write that is accepted only because an entry without a harm matches its violations. */
  readonly isHidden?: true | undefined;
}

/** An entry of the user's file. An entry that has only a rule matches that rule wherever it is violated. */
export interface ExpectedFailure extends FailureId {
  readonly reason: string;
  /** True if the failure does not occur in every run, so that a pass does not show a fix. */
  readonly flaky?: boolean | undefined;
}

export interface ExpectedFailures {
  readonly file: string;
  readonly entries: readonly ExpectedFailure[];
  /** True if the failures of this run will be added to the file. Every failure then counts as expected. */
  readonly isUpdating?: boolean;
}

/** How the failures compare with the file. It is stored as `expectedFailures` in the JSON results. */
export interface Comparison {
  readonly file: string;
  /** The exit code of the command, which ignores the expected failures. */
  readonly exitCode: 0 | 1 | 2 | 3 | 4;
  readonly expected: readonly (ObservedFailure & { readonly reason: string })[];
  readonly unexpected: readonly ObservedFailure[];
  /** The entries whose test case or property ran and did not fail. */
  readonly noLongerFailing: readonly ExpectedFailure[];
}

const placeholderReason = 'TODO: explain why this failure is accepted';

export function isRuleOnly(entry: FailureId): boolean {
  return (entry.api ?? entry.case ?? entry.property) === undefined;
}

function matches(entry: ExpectedFailure, failure: ObservedFailure): boolean {
  if (entry.harm !== undefined)
    return (
      entry.harm === failure.harm &&
      entry.property === failure.property &&
      (entry.rule ?? failure.rule) === failure.rule
    );
  // `harms/past-listed.ts` applies an entry without a harm, before any harm is named.
  if (failure.harm !== undefined && failure.isHidden !== true) return false;
  if (entry.rule !== failure.rule) return false;
  // Which property reports a stall depends only on when it happens.
  if (entry.signature !== undefined) return failure.signature?.includes(entry.signature) === true;
  // A test case that was cut short may have hidden another bug, so the user has to list it by name.
  if (isRuleOnly(entry)) return failure.isCutShort !== true;
  return entry.api === failure.api && entry.case === failure.case && entry.property === failure.property;
}

export function isListed({ entries }: ExpectedFailures, failure: ObservedFailure): boolean {
  return entries.some((entry) => matches(entry, failure));
}

export function isExpected(list: ExpectedFailures | undefined, failure: ObservedFailure): boolean {
  return list !== undefined && (list.isUpdating === true || isListed(list, failure));
}

/** Formats an id with the field names of the file: "property messages, rule terms-grow". */
export function describeId({ api, case: name, property, harm, rule, signature }: FailureId): string {
  return Object.entries({ api, case: name, property, harm, rule, signature })
    .flatMap(([field, value]) => (value === undefined ? [] : `${field} ${value}`))
    .join(', ');
}

/**
 * Sorts failures into expected and unexpected ones. Of several failures with the same id, the first is kept.
 * @param hasPassed whether the check that an entry names ran and found nothing unexpected
 */
export function compareFailures(
  list: ExpectedFailures,
  failures: readonly ObservedFailure[],
  hasPassed: (entry: ExpectedFailure) => boolean,
): Omit<Comparison, 'exitCode'> {
  const distinct = [...Map.groupBy(failures, describeId).values()].flatMap((same) => same.slice(0, 1));
  const reasonFor = (failure: ObservedFailure): string =>
    list.entries.find((entry) => matches(entry, failure))?.reason ?? placeholderReason;
  return {
    file: list.file,
    expected: distinct
      .filter((failure) => isExpected(list, failure))
      .map((failure) => ({ ...failure, reason: reasonFor(failure) })),
    unexpected: distinct
      .filter((failure) => !isExpected(list, failure))
      .map((failure) => {
        // Keep `isCutShort` only where it is the reason why no entry matches.
        const whole = { ...failure, isCutShort: undefined };
        return isListed(list, whole) ? failure : whole;
      }),
    noLongerFailing: list.entries.filter(
      (entry) =>
        entry.flaky !== true && !distinct.some((failure) => matches(entry, failure)) && hasPassed(entry),
    ),
  };
}

/** Returns the result of a property for one of its failures that the user has accepted. */
export function acceptedCheck(
  { property: name = '', rule, harm, seen }: ObservedFailure,
  concern: Failure['concern'] = 'safety',
): CheckResult<'failed'> {
  const evidence = [{ summary: seen, events: [], ...(harm && { harm }) }];
  return { name, outcome: 'failed', concern, rule, seen, evidence, isExpected: true };
}

/** The name of every test case that is made from a reproducer's steps. */
export const stepsCaseName = 'steps';
