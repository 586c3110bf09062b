/** Sums up the answers to all questions, and the plays of drawn steps that follow them. */
import type { CheckOutcome, Skip } from '../../support/check-outcome.ts';
import { describeRule, type RaftRuleName } from '../../check/invariants/catalogue.ts';
import type { CaseReport } from './run-case.ts';
import type { TranscriptEntry } from '../harness/transcript.ts';
import { questions } from '../cases/all-cases.ts';
import { describeReports, reportsOf } from '../report/bug-reports.ts';

export type FailedCase = Extract<CaseReport, { outcome: 'broken' }>;

/** The result of a fuzz run. It has `examined` if a play passed. */
export type FuzzSummary = CheckOutcome & {
  /** The number of plays without a mistake. */
  readonly held: number;
  /** Why others say nothing, for example since the machine was too busy. */
  readonly undecided: readonly string[];
  /** The last play, if the node is wrong. */
  readonly failure: DrawnFailure | undefined;
  /** Why no step with a power cut or a disk fault was generated. */
  readonly skippedDiskSteps?: Skip | undefined;
};

interface DrawnFailure extends Pick<FailedCase, 'expected' | 'seen' | 'conversation'> {
  /** Draws the same steps again. */
  readonly seed: number;
  /** The rule that was broken, if it is known. */
  readonly rule: RaftRuleName | undefined;
  /** The steps that the mistake needs, in words. */
  readonly steps: readonly string[];
}

/** A mistake as the terminal and the page show it. */
export interface MistakeInWords {
  readonly name: string;
  readonly says: string;
  /** Short texts, each with its label. */
  readonly rows: readonly (readonly [string, string])[];
  readonly conversation: readonly TranscriptEntry[];
}

export function mistakeIn({ question, rule, expected, seen, conversation }: FailedCase): MistakeInWords {
  const rows = Object.entries({ asked: question.says, expected, seen });
  const reports = reportsOf(question, rule);
  if (reports.length > 0) rows.push(['known', describeReports(reports)]);
  return { name: question.name, says: describeRule(rule), rows, conversation };
}

export function mistakeInSteps({ rule, steps, expected, seen, conversation }: DrawnFailure): MistakeInWords {
  const says = rule === undefined ? 'The node misleads its clients or its peers.' : describeRule(rule);
  const rows = Object.entries({ asked: steps.join(' '), expected, seen });
  return { name: 'drawn-steps', says, rows, conversation };
}

/**
 * The broken rules, in the order of the questions: causes before consequences. A question that met another mistake than
 * the one it is about knows less of its cause, and comes later. Advice is left out.
 */
export function failedCases(answers: readonly CaseReport[]): readonly FailedCase[] {
  const rank = ({ question, rule }: FailedCase): number =>
    questions.indexOf(question) + (rule === question.rule ? 0 : questions.length);
  return answers
    .filter((answer) => answer.outcome === 'broken')
    .filter(({ question }) => question.isAdvice !== true)
    .toSorted((one, other) => rank(one) - rank(other));
}

/**
 * As in docs/results.md, a broken rule is a violation. A question that could not be asked is undecided, and
 * so are drawn steps if none came to an end, and a selection of which every test case was skipped.
 */
export function exitCodeOf(answers: readonly CaseReport[], drawn?: FuzzSummary): 0 | 1 | 3 {
  if (failedCases(answers).length > 0 || drawn?.failure !== undefined) return 1;
  if (answers.some(({ outcome }) => outcome === 'not-set-up')) return 3;
  if (drawn !== undefined && 'skipped' in drawn) return 3;
  const hasRun = answers.some(({ outcome }) => outcome !== 'not-asked');
  return hasRun || (answers.length === 0 && drawn !== undefined) ? 0 : 3;
}
