/** The messages between the page and the worker that runs the checks. */
import type { Row } from '../../../results/report/failure-screen.ts';
import type { ProgrammingLanguage } from '../runtime/languages.ts';

export type Locale = 'en' | 'zh';

/** By the id of a step or the key of a waiver, as in the `steps.json` of the command line. The page adds substeps. */
export type Outcomes = Readonly<Record<string, 'passed' | 'skipped'>>;

export interface StudentCode {
  readonly language: ProgrammingLanguage;
  readonly source: string;
  readonly pyodideUrl: string;
}

export interface CheckRequest {
  readonly code: StudentCode;
  readonly outcomes: Outcomes;
  readonly locale: Locale;
}

/** Each message cancels the running check. */
export interface ToWorker {
  readonly id: number;
  readonly request?: CheckRequest;
}

/** One line of `verify`. */
export interface StageLine {
  /** `substep 1.1a`, `step 1.2`, `earlier steps` or `lab 1`. */
  readonly name: string;
  readonly outcome: 'running' | 'passed' | 'failed' | 'inconclusive' | 'skipped';
  /** The checks that the simulator could not decide. */
  readonly skipped: readonly string[];
  /** The waived recommendations that the node does not follow. */
  readonly waived: readonly string[];
}

/** Why the check stopped. */
export interface PageFailure {
  /** `invalid`: the file cannot be loaded. `error`: the lab is at fault. */
  readonly verdict: 'fail' | 'unfinished' | 'undecided' | 'invalid' | 'error';
  readonly headline: string;
  /** The step to work on, and an earlier one that teaches the violated rule. */
  readonly step?: string | undefined;
  readonly taughtIn?: string | undefined;
  /** The substep of `step` to work on. */
  readonly substep?: string | undefined;
  /** Set if the node threw an exception or could not run. That says nothing about any step. */
  readonly hasCrashed?: boolean | undefined;
  /** The test case, if the student may waive it. */
  readonly recommendation?: string | undefined;
  /** The API check, test case or property. */
  readonly check?: string | undefined;
  readonly line?: { readonly number: number; readonly action: string } | undefined;
  readonly rows?: readonly Row[];
  readonly events?: readonly { readonly label: string; readonly text: string; readonly isKey: boolean }[];
  /** The step-by-step view, as a whole page. */
  readonly viewer?: string | undefined;
}

export interface FailureDetails {
  readonly failure: PageFailure | undefined;
  readonly printed: string;
}

export type CheckEvent =
  | { readonly kind: 'loading' | 'loaded' }
  | { readonly kind: 'stage'; readonly line: StageLine }
  | { readonly kind: 'progress'; readonly outcomes: Outcomes }
  /** `stopped`: the current step has not passed, and the earlier steps may still run. */
  | ({ readonly kind: 'stopped' | 'done' } & FailureDetails)
  | { readonly kind: 'no-python'; readonly reason: string };

/** Without an event, it only shows that the worker is not blocked. */
export interface FromWorker {
  readonly id: number;
  readonly event?: CheckEvent;
}
