/** Derives the result of the stage `api` from its findings. */
import type { ExpectedFailures } from '../../check/expected/expected-failures.ts';
import { apiFailure } from './api-failure.ts';
import { nodesElectLeader } from './checks/start.ts';
import { compareFindings, isExpectedFinding } from './expected-findings.ts';
import type { CheckFinding } from './finding.ts';
import type { FailureScreen } from '../../results/report/failure-screen.ts';
import { withNodeOutput, type NodeOutput } from '../../results/report/node-output.ts';
import { countOf } from '../../support/count-of.ts';
import { apiChecks } from './api-checks.ts';
import { exitCodeOf, inconclusiveStage, type CheckResult, type StageResult } from '../../stages/result.ts';
import type { TestedProgram } from '../../stages/stage.ts';

interface ApiResultOptions {
  readonly isCoursework?: boolean;
  readonly command: string;
  readonly expected?: ExpectedFailures | undefined;
}

export function apiResult(
  node: TestedProgram,
  findings: readonly CheckFinding[],
  output: NodeOutput,
  options: ApiResultOptions,
): Omit<StageResult, 'evidence'> {
  const { expected } = options;
  const unexpected = findings.filter((finding) => !isExpectedFinding(expected, finding));
  const result = explain(apiChecks(node, findings, expected), unexpected, output, options);
  if (expected === undefined) return result;
  return { ...result, comparison: { ...compareFindings(expected, findings), exitCode: exitCodeOf(result) } };
}

function explain(
  checks: readonly CheckResult[],
  findings: readonly CheckFinding[],
  output: NodeOutput,
  { isCoursework = false, command }: ApiResultOptions,
): Omit<StageResult, 'evidence'> {
  const failed = findings.find((finding) => finding.outcome === 'failed');
  const screen = apiFailure(findings, command, output);
  if (failed !== undefined && screen !== undefined) {
    const summary = `the check ${failed.check} failed`;
    const isFirstStep = isCoursework && failed.check === nodesElectLeader.name;
    return {
      checks,
      summary,
      recording: failed.recording,
      screen: isFirstStep ? withFirstStep(screen, failed.seen) : screen,
    };
  }
  const open = checks.filter((check) => check.outcome === 'inconclusive');
  const first = open.find(({ cause }) => cause === 'lab') ?? open[0];
  if (first === undefined)
    return {
      checks,
      summary: `${countOf(checks.filter(({ outcome }) => outcome === 'passed').length, 'check')} passed`,
    };
  const stage = inconclusiveStage(
    'api',
    first.cause,
    `The API check ${first.name} did not run: ${first.reason}.`,
  );
  return {
    ...stage,
    checks,
    screen: withNodeOutput({ ...stage.screen, replay: command }, output),
  };
}

/** A node without a leader, such as a new starter, gets its next step. */
function withFirstStep(screen: FailureScreen, seen: string): FailureScreen {
  const next = 'Your nodes start. Next, elect one leader (Raft §5.2, and lab 1 of the tutorial).';
  return {
    ...screen,
    facts: [['seen', seen], ...(screen.facts ?? []), ['next', next]],
  };
}
