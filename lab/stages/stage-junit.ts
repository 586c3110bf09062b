/** Renders the checks of stages as JUnit XML, with one suite for each stage. */
import { remarkOn, type CheckResult } from '../check/check-result.ts';
import { evidenceLines } from '../check/evidence.ts';
import { comparisonLines } from '../results/report/comparison.ts';
import { junitXml, type JunitCase, type JunitSuite } from '../results/report/junit-xml.ts';
import { renderFailure } from '../results/report/render-failure.ts';
import { scenarioLines } from '../results/report/scenario-table.ts';
import { findingsIn, screenOf } from './findings.ts';
import { passedRun, reportedNotes } from './result.ts';
import { verdictOf, type EndedStage, type VerifyOutcome } from './run-stages.ts';
import { storedStageName } from './stage-names.ts';

export interface JunitFormat {
  /** Names the document and its only suite. CI systems track a test by its suite and its name, so keep it stable. */
  readonly suite?: string;
  readonly properties?: JunitSuite['properties'];
}

/** A file has room for more of a failure than a terminal. */
export const failureLines = 120;

export function toJunit({ stages, exitCode, screen }: VerifyOutcome, format: JunitFormat = {}): string {
  const { suite, properties = {} } = format;
  const suites = stages.map((stage) => {
    const cases = stage.checks.map((check) => junitCase(check, stage));
    const output = [
      ...scenarioLines(passedRun(stage)?.results.scenarios ?? []),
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
function failureText(name: string, details: readonly string[], stage: EndedStage): string {
  const finding = findingsIn(stage).find((each) => (each.cases ?? [each.name]).includes(name));
  const own = finding?.screen ?? screenOf(stage);
  return [...details, '', own === undefined ? '' : renderFailure(own, { lines: failureLines })]
    .join('\n')
    .trim();
}

function junitCase(check: CheckResult, stage: EndedStage): JunitCase {
  const name = storedStageName(check.name);
  const message = remarkOn(check);
  switch (check.outcome) {
    case 'passed':
      return { name, message, outcome: check.advice === undefined ? 'passed' : 'skipped' };
    case 'failed': {
      // JUnit has no outcome for an expected failure. Like pytest, the lab reports it as skipped.
      if (check.isExpected === true) return { name, message, outcome: 'skipped' };
      const text = failureText(name, evidenceLines(check.evidence), stage);
      return { name, message, outcome: 'failure', type: check.rule ?? check.concern, text };
    }
    case 'skipped':
      return { name, message, outcome: check.isRequired === true ? 'error' : 'skipped', type: 'skipped' };
    case 'inconclusive':
      return { name, message, outcome: 'error', type: check.cause === 'lab' ? 'lab' : 'undecided' };
  }
}
