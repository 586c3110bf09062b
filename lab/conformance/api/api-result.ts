/** Derives the result of the stage `api` from its findings. */
import { lacksFeature, type CheckResult } from '../../check/check-result.ts';
import type { ExpectedFailures } from '../../check/expected/expected-failures.ts';
import { apiFailure } from './api-failure.ts';
import { nodesElectLeader } from './checks/start.ts';
import { compareResults, isAccepted } from '../../stages/checks/check-kind.ts';
import { apiKind } from './shared-cluster.ts';
import type { CheckFinding } from './finding.ts';
import type { FailureScreen } from '../../results/report/failure-screen.ts';
import { withNodeOutput, type NodeOutput } from '../../results/report/node-output.ts';
import { countOf } from '../../support/count-of.ts';
import { exitCodeOf, inconclusiveStage, type StageResult } from '../../stages/result.ts';
import { featureSkip, type TestedProgram } from '../../stages/stage.ts';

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
  const unexpected = findings.filter((finding) => !isAccepted(apiKind, expected, finding));
  const result = explain(apiChecks(node, findings, expected), unexpected, output, options);
  if (expected === undefined) return result;
  return {
    ...result,
    comparison: { ...compareResults(apiKind, expected, findings), exitCode: exitCodeOf(result) },
  };
}

/** Decides how each finding counts. A check that the node or the lab's bridge kept from running leaves the verdict open. */
export function apiChecks(
  node: TestedProgram,
  findings: readonly CheckFinding[],
  expected?: ExpectedFailures,
): CheckResult[] {
  const hasFailure = findings.some(({ outcome }) => outcome === 'failed');
  return findings.map((finding) => {
    if (finding.outcome !== 'skipped')
      return isAccepted(apiKind, expected, finding) ? { ...finding, isExpected: true } : finding;
    if (finding.cause === 'unmapped') return { ...finding, outcome: 'inconclusive', cause: 'lab' };
    if (finding.cause === 'earlier-failure' && !hasFailure)
      return { ...finding, outcome: 'inconclusive', cause: 'node' };
    return lacksFeature(finding) ? { ...finding, ...featureSkip(node, finding) } : finding;
  });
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
    const summary = `the check ${failed.name} failed`;
    const isFirstStep = isCoursework && failed.name === nodesElectLeader.name;
    return {
      checks,
      summary,
      recording: failed.recording,
      screen: isFirstStep ? withFirstStep(screen, failed.seen) : screen,
    };
  }
  const open = checks.filter((check) => check.outcome === 'inconclusive');
  const first = open.find(({ cause }) => cause !== 'node') ?? open[0];
  if (first === undefined)
    return {
      checks,
      summary: `${countOf(checks.filter(({ outcome }) => outcome === 'passed').length, 'check')} passed`,
    };
  const stage = inconclusiveStage(
    'api',
    first.cause,
    first.cause === 'overload' ? first.reason : `The API check ${first.name} did not run: ${first.reason}.`,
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
