/**
 * The result of a check of any kind: a property of a run, an API check, a test case, a scenario, a search or a course's
 * test. A result carries its evidence. Exit codes, screens, pages, JUnit and JSON are written from it.
 */
import { conclude, describeSkip, type Examined, type Skip } from '../support/check-outcome.ts';
import type { Evidence } from './evidence.ts';

/**
 * The category of a property, which determines the exit code if it fails: 1 for `safety`, 2 for `liveness`, 3
 * for `coverage` and 4 for `lab`.
 */
export type Concern = 'safety' | 'liveness' | 'lab' | 'coverage';

interface Observations {
  /** What the check observed. */
  readonly evidence?: readonly Evidence[];
  /** The sub-checks that had nothing to examine. The outcome does not cover them. */
  readonly skipped?: readonly CheckResult<'skipped'>[];
  /**
   * What the node did that is legal, but probably unintended. The check has then passed. Where the recommended
   * behaviour is required, it is inconclusive: that is no pass, but proves no violation either.
   */
  readonly advice?: string;
}

interface Passed extends Observations {
  readonly outcome: 'passed';
  /** Set for a property of a run. */
  readonly concern?: Concern;
  readonly examined: Examined;
}

export interface Failure extends Observations {
  readonly outcome: 'failed';
  readonly concern: 'safety' | 'liveness';
  /** What the node did, in one sentence. */
  readonly seen: string;
  /** What proves the failure. Reports explain the first piece. */
  readonly evidence: readonly Evidence[];
  /** The name under which the failure is filed. */
  readonly rule?: string | undefined;
  /** Set if the user's file of expected failures lists the failure. The failure then does not change the exit code. */
  readonly isExpected?: boolean;
}

/**
 * - `feature`: the node lacks something optional, or has another design that Raft allows.
 * - `unreported`: the node's status omits an optional field.
 * - `not-applicable`: the plan gives the check nothing to do.
 * - `machine`: the lab cannot run the check on this machine, or in this kind of cluster.
 * - `disk-faults`: the check needs a power cut or a disk fault, which this machine cannot inject.
 * - `unmapped`: the lab cannot translate the node's messages, or does not support another part of its design.
 * - `no-evidence`: the situation that the check is about did not arise, or its record is unusable.
 * - `earlier-failure`: a check that this one depends on has failed.
 */
export type SkipCause =
  | 'feature'
  | 'unreported'
  | 'not-applicable'
  | 'machine'
  | 'disk-faults'
  | 'unmapped'
  | 'no-evidence'
  | 'earlier-failure';

interface Skipped extends Skip, Observations {
  readonly outcome: 'skipped';
  readonly cause: SkipCause;
  /** Set if the user asked for this check. The result is then no pass. */
  readonly isRequired?: boolean;
}

interface Inconclusive extends Observations {
  readonly outcome: 'inconclusive';
  /** Set for a property of a run. */
  readonly concern?: Concern;
  /** `lab` is an error in the lab or its environment. `node` means that the node did too little for a verdict. */
  readonly cause: 'lab' | 'overload' | 'node';
  readonly reason: string;
}

export type Outcome = (Passed | Failure | Skipped | Inconclusive)['outcome'];

export type CheckResult<Only extends Outcome = Outcome> = { readonly name: string } & Extract<
  Passed | Failure | Skipped | Inconclusive,
  { readonly outcome: Only }
>;

export function skippedCheck(
  name: string,
  cause: SkipCause,
  { reason, remedy }: Skip,
): CheckResult<'skipped'> {
  return { name, outcome: 'skipped', cause, reason, remedy };
}

/** Returns a failure whose only evidence is one sentence, and the events that prove it. */
export function failedCheck(
  name: string,
  concern: Failure['concern'],
  seen: string,
  events: readonly number[] = [],
): CheckResult<'failed'> {
  return { name, outcome: 'failed', concern, seen, evidence: [{ summary: seen, events }] };
}

const nothingExamined: Skip = { reason: 'nothing was examined', remedy: 'Run the test again.' };

/** Returns the result of a check that found no violation: passed if it examined anything, and otherwise skipped. */
export function concludeCheck(
  name: string,
  counts: Readonly<Record<string, number>>,
  ifNothing = nothingExamined,
): CheckResult<'passed' | 'skipped'> {
  const outcome = conclude(counts, ifNothing);
  return 'examined' in outcome
    ? { name, outcome: 'passed', ...outcome }
    : skippedCheck(name, 'no-evidence', outcome.skipped);
}

/** Whether a check was skipped because the node omits something that is optional. */
export function lacksFeature({ cause }: Pick<Skipped, 'cause'>): boolean {
  return cause === 'feature' || cause === 'unreported';
}

/** Whether a check was skipped because of a limit of the lab or its machine. */
export function isBeyondLab({ cause }: Pick<Skipped, 'cause'>): boolean {
  return cause === 'machine' || cause === 'disk-faults' || cause === 'unmapped';
}

/** Whether the check shows a failure of the node or of the lab. */
export function isFailure(check: CheckResult): boolean {
  return check.outcome === 'failed' || (check.outcome === 'inconclusive' && check.cause === 'lab');
}

/** Returns the sentence that lists of checks show beside the outcome. It is empty for a pass without advice. */
export function remarkOn(check: CheckResult): string {
  switch (check.outcome) {
    case 'passed':
      return check.advice ?? '';
    case 'failed':
      return check.isExpected === true ? `Expected failure: ${check.seen}` : check.seen;
    case 'skipped':
      return describeSkip(check);
    case 'inconclusive':
      return check.reason;
  }
}
