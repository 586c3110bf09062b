/** Compares explanations with their labels. README.md defines the totals. */
import { isRaftRule } from '../../lab/check/rules/rules.ts';
import { median } from '../support/session.ts';
import type { Outcome } from './subjects.ts';

export interface Trial {
  readonly mutant: string;
  /** Undefined if the mutant has no label. */
  readonly rightRules: readonly string[] | undefined;
  readonly outcome: Outcome;
}

/** Returns the right rules by the id of the mutant. */
export function parseLabels(text: string): Map<string, string[]> {
  const lines = text.split(/\r?\n/).filter((line) => line !== '');
  return new Map(
    lines.map((line) => {
      const [id = '', list = ''] = line.split('\t');
      const rules = list === '-' ? [] : list.split(',').map((rule) => rule.trim());
      if (!rules.every(isRaftRule))
        throw new Error(`expected an id, a tab, and "-" or names of rules separated by commas: ${line}`);
      return [id, rules];
    }),
  );
}

const rounded = (value: number): number => Math.round(10 * value) / 10;

export function totalsOf(trials: readonly Trial[]): Record<string, number> {
  const failures = trials.flatMap(({ outcome, rightRules }) =>
    typeof outcome === 'string'
      ? []
      : { ...outcome, isRight: outcome.rule && rightRules?.includes(outcome.rule) },
  );
  const count = (holds: (failure: (typeof failures)[number]) => boolean | undefined): number =>
    failures.filter((failure) => holds(failure) === true).length;
  const marks = failures.flatMap(({ markedMethods = [] }) => markedMethods).length;
  return {
    mutants: trials.length,
    survived: trials.filter(({ outcome }) => outcome === 'survived').length,
    noVerdict: trials.filter(({ outcome }) => outcome === 'no verdict').length,
    failures: failures.length,
    rightRule: count(({ isRight }) => isRight),
    wrongRule: count(({ isRight }) => isRight === false),
    unlabelledRule: count(({ rule, isRight }) => rule !== undefined && isRight === undefined),
    noRule: count(({ rule }) => rule === undefined),
    ...(failures.some(({ step }) => step !== undefined) && {
      laterStep: count(({ linksLaterStep }) => linksLaterStep),
      leadToMethod: count(({ markedMethods, faultyMethod = '' }) => markedMethods?.includes(faultyMethod)),
      methodsMarkedMean: rounded(marks / failures.length),
    }),
    secondsMax: rounded(Math.max(0, ...failures.map(({ seconds }) => seconds))),
    withoutKeySteps: count(({ keySteps }) => keySteps === 0),
    keyStepsMedian: median(failures.map(({ keySteps }) => keySteps)),
    linesMedian: median(failures.map(({ screen }) => screen.length)),
    linesMax: Math.max(0, ...failures.map(({ screen }) => screen.length)),
  };
}
