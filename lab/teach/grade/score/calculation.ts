/** A part's score is its points times the lower of its share of passed tests, and the cap of its worst failure. */
import { severityLabels, type Severity } from '../../../check/rules/impacts.ts';

export interface Calculation {
  readonly points: number;
  readonly passed: number;
  readonly tests: number;
  readonly source: 'course tests' | 'checkpoints' | 'scenarios' | 'tests';
  /** A percentage. */
  readonly cap: number;
  /** The failure that sets the cap. Its name is that of the rule that it proves, or else of its test. */
  readonly worst: { readonly name: string; readonly severity: Severity } | undefined;
}

/** Rounds down to two decimals. */
export function scoreOf({ points, passed, tests, cap }: Calculation): number {
  const hundredths = points * Math.min((100 * passed) / tests, cap);
  return Math.floor(hundredths + floatingPointError) / 100;
}

const floatingPointError = 1e-6;

export function describeCalculation(calculation: Calculation): Record<'works' | 'cap' | 'score', string> {
  const { points, passed, tests, source, cap, worst } = calculation;
  return {
    works: `${passed} of ${tests} ${source} passed`,
    cap:
      worst === undefined
        ? passed < tests
          ? 'none'
          : 'no failure'
        : `${worst.name} (${severityLabels[worst.severity]})`,
    score: `${points} × min(${passed}/${tests}, ${cap} %) = ${scoreOf(calculation)}`,
  };
}
