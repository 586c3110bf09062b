/** Renders the checks of stages as JUnit XML, with one suite for each stage. */
import type { CheckResult } from '../check/check-result.ts';
import { evidenceLines } from '../check/evidence.ts';
import { comparisonLines } from '../results/report/comparison.ts';
import { junitXml, type JunitCase, type JunitSuite } from '../results/report/junit-xml.ts';
import { renderFailure } from '../results/report/render-failure.ts';
import { describeSkip } from '../support/check-outcome.ts';
import { reportedNotes } from './result.ts';
import { verdictOf, type EndedStage, type VerifyOutcome } from './run-stages.ts';
import { storedStageName } from './stage-names.ts';

/** CI systems track a test by its suite and its name, so each report keeps those that it was released with. */
export interface JunitFormat {
  /** Names the document and its only suite. */
  readonly suite?: string;
  readonly properties?: JunitSuite['properties'];
  /** Whether the type of a failure is its rule instead of its concern. */
  readonly namesRules?: boolean;
  readonly inconclusiveType?: string;
}

export const casesFormat: JunitFormat = {
  suite: 'raft-lab rules',
  namesRules: true,
  inconclusiveType: 'not-set-up',
};
export const reproducersFormat: JunitFormat = { suite: 'raft-lab again', namesRules: true };

/** A file has room for more of a failure than a terminal. */
export const failureLines = 120;

export function toJunit({ stages, exitCode, screen }: VerifyOutcome, format: JunitFormat = {}): string {
  const { suite, properties = {} } = format;
  const suites = stages.map((stage) => {
    const cases = stage.checks.map((check) => junitCase(check, stage, format));
    const output = [
      ...(stage.scenarioLines ?? []),
      ...reportedNotes(stage),
      ...comparisonLines(stage.comparison),
    ];
    return { name: suite ?? storedStageName(stage.name), ms: stage.ms, properties, cases, output };
  });
  // An interrupted call must not look green.
  const isExplained = exitCode === verdictOf(stages).exitCode;
  const rest: JunitCase = {
    name: 'all stages',
    outcome: 'error',
    type: 'undecided',
    message: screen?.headline ?? '',
  };
  const ms = stages.reduce((sum, stage) => sum + stage.ms, 0);
  return junitXml(
    suite ?? 'raft-lab',
    ms,
    isExplained ? suites : [...suites, { name: 'raft-lab', properties, cases: [rest] }],
  );
}

/** Gives the check's own evidence, and then the explanation of its finding. */
function failureText(name: string, details: readonly string[], { findings, screen }: EndedStage): string {
  const own = findings?.find((finding) => (finding.cases ?? [finding.name]).includes(name))?.screen ?? screen;
  return [...details, '', own === undefined ? '' : renderFailure(own, { lines: failureLines })]
    .join('\n')
    .trim();
}

function junitCase(check: CheckResult, stage: EndedStage, format: JunitFormat): JunitCase {
  const name = storedStageName(check.name);
  switch (check.outcome) {
    case 'passed':
      return check.advice === undefined
        ? { name, outcome: 'passed' }
        : { name, outcome: 'skipped', message: check.advice };
    case 'failed':
      // JUnit has no outcome for an expected failure. Like pytest, the lab reports it as skipped.
      return check.isExpected === true
        ? { name, outcome: 'skipped', message: `Expected failure: ${check.seen}` }
        : {
            name,
            outcome: 'failure',
            type: (format.namesRules === true ? check.rule : undefined) ?? check.concern,
            message: check.seen,
            text: failureText(name, evidenceLines(check.evidence), stage),
          };
    case 'skipped':
      return {
        name,
        outcome: check.isRequired === true ? 'error' : 'skipped',
        type: 'skipped',
        message: describeSkip(check),
      };
    case 'inconclusive':
      return {
        name,
        outcome: 'error',
        type: check.cause === 'lab' ? 'lab' : (format.inconclusiveType ?? 'undecided'),
        message: check.reason,
      };
  }
}
