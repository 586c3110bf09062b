/**
 * Converts results to the format of `rules.json` and the Jest API. That format keeps the field names and
 * values of earlier releases.
 */
import type { SkipCause } from '../../check/check-result.ts';
import type { RaftRuleName } from '../../check/rules/rules.ts';
import type { SourceLocation } from '../../formats/source-location.ts';
import type { Examined, Skip } from '../../support/check-outcome.ts';
import type { TestCase } from '../harness/test-case.ts';
import type { TranscriptEntry } from '../harness/transcript.ts';
import type { CaseGroup } from './findings.ts';
import { isDeviation, type CrashReport, type PassedOrSkipped, type TestResult } from './test-result.ts';

interface StoredRun {
  readonly ms: number;
  readonly conversation: readonly TranscriptEntry[];
  readonly crash?: Pick<CrashReport, 'point' | 'calls'>;
}

type StoredPassOrSkip =
  | { readonly outcome: 'kept'; readonly examined: Examined }
  | {
      readonly outcome: 'not-asked';
      readonly why: string;
      readonly skipped: Skip;
      readonly skipCause: Exclude<SkipCause, 'feature'> | 'node';
    };

/** The result of a handwritten test case in `rules.json` and `RuleAnswers`. */
export type StoredCaseResult = { readonly question: TestCase } & StoredRun &
  (
    | StoredPassOrSkip
    | {
        readonly outcome: 'broken';
        readonly rule: RaftRuleName;
        readonly expected: string;
        readonly seen: string;
        readonly location?: SourceLocation | undefined;
        readonly isAside: boolean;
        readonly ownResult?: StoredPassOrSkip | undefined;
      }
    | {
        readonly outcome: 'not-set-up';
        readonly step: string;
        readonly seen: string;
        readonly wasBusy: boolean;
        readonly owed?: RaftRuleName | undefined;
      }
  );

export function toStoredCaseResult(result: TestResult): StoredCaseResult {
  const { ms, transcript, crash } = result;
  const { isAdvice: _, ...decisive } = result.testCase;
  // The format has no outcome for advice: `broken` is a failure unless its test case has the mark.
  const marked = { failed: decisive, advice: { ...decisive, isAdvice: true } } as const;
  const testCase = isDeviation(result) ? marked[result.outcome] : result.testCase;
  const common = {
    question: testCase,
    ms,
    conversation: transcript.map(({ nodes: _, isWitness: __, ...entry }) => entry),
    ...(crash && { crash: { point: crash.point, calls: crash.calls } }),
  };
  switch (result.outcome) {
    case 'passed':
    case 'skipped':
      return { ...common, ...toStoredPassOrSkip(result) };
    case 'failed':
    case 'advice': {
      const { rule, expected, seen, location } = result;
      const ownResult = result.ownResult && toStoredPassOrSkip(result.ownResult);
      return {
        ...common,
        outcome: 'broken',
        rule,
        expected,
        seen,
        ...(location && { location }),
        isAside: ownResult !== undefined,
        ownResult,
      };
    }
    case 'inconclusive': {
      const { precondition, seen, requiredBy, cause } = result;
      return {
        ...common,
        outcome: 'not-set-up',
        step: precondition,
        seen,
        owed: requiredBy,
        wasBusy: cause === 'overload',
      };
    }
  }
}

function toStoredPassOrSkip(result: PassedOrSkipped): StoredPassOrSkip {
  if (result.outcome === 'passed') return { outcome: 'kept', examined: result.examined };
  const { reason, remedy, cause } = result;
  return {
    outcome: 'not-asked',
    why: reason,
    skipped: { reason, remedy },
    skipCause: cause === 'feature' ? 'node' : cause,
  };
}

/** Converts a finding to the form in which `rules.json` stores it. Its test cases are given by name. */
export function toStoredFinding({ evidence, others, severity, consequence }: CaseGroup): object {
  const { rule, testCase, location, isCrash = false } = evidence;
  return {
    rule,
    isCrash,
    severity,
    consequence,
    location,
    evidence: testCase.name,
    others: others.map((other) => other.name),
  };
}
