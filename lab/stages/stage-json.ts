/** Serializes the verdict of stages, for `--json` and for `verify.json`. */
import { verdictOfExitCode } from '../check/exit-code.ts';
import { screenToJson } from '../results/report/failure-screen.ts';
import type { VerifyRecord } from '../results/run-store/stored-verify.ts';
import { failedName } from './findings.ts';
import { countExpected, outcomeOf, skippedChecks, type Finding } from './result.ts';
import type { VerifyOutcome } from './run-stages.ts';
import { verdictHeadline } from './stage-lines.ts';
import { storedStageName } from './stage-names.ts';

/** Returns the content of `verify.json`. */
export function verdictToRecord(node: string, verdict: VerifyOutcome): VerifyRecord {
  const { exitCode, screen, stages } = verdict;
  return {
    verdict: screen?.verdict ?? verdictOfExitCode(exitCode),
    exitCode,
    node,
    headline: verdictHeadline(verdict),
    stages: stages.map((stage) => ({ name: stage.name, outcome: outcomeOf(stage) })),
  };
}

/** Formats the output of `--json`. */
export function verdictToJson(node: string, { exitCode, stages, findings, screen }: VerifyOutcome): string {
  const listed = stages.map((stage) => ({
    name: storedStageName(stage.name),
    outcome: outcomeOf(stage),
    summary: stage.summary,
    failed: failedName(stage),
    work: stage.work,
    survived: stage.survived?.counts,
    expectedFailures: countExpected(stage),
    items: Object.fromEntries(stage.checks.map(({ name, outcome }) => [storedStageName(name), outcome])),
    notTested: skippedChecks(stage).map(({ name, reason, remedy }) => ({
      what: storedStageName(name),
      reason,
      remedy,
    })),
  }));
  const bugs = findings.map((finding) => ({
    ...findingToJson(finding),
    related: finding.related?.map(findingToJson),
  }));
  return JSON.stringify(
    { exitCode, node, stages: listed, findings: bugs, failure: screenToJson(screen) },
    undefined,
    2,
  );
}

function findingToJson(finding: Finding): object {
  const { stage, name, cases, symptom, severity, consequence, location, screen, run, scenario } = finding;
  const { replay, report } = screen;
  return {
    stage: stage && storedStageName(stage),
    name,
    cases,
    symptom,
    severity,
    consequence,
    headline: screen.headline,
    location,
    replay,
    report,
    run,
    scenario,
  };
}
