/**
 * Runs conformance test cases against a submission, and converts their results to the check results of a
 * grading job.
 */
import type { BuiltNode } from '../../hosts/choose-cluster.ts';
import { describeInconclusive } from '../../conformance/harness/outcome.ts';
import { realNode } from '../../conformance/harness/settings.ts';
import type { TestCase } from '../../conformance/harness/test-case.ts';
import { outputFile } from '../../conformance/report/case-output.ts';
import { titleOf } from '../../conformance/report/describe-failure.ts';
import { renderNotTestable } from '../../conformance/report/render-results.ts';
import { renderTranscript } from '../../conformance/report/transcript-lines.ts';
import { NodeNotTestable } from '../../conformance/runner/node-not-testable.ts';
import { impactOf } from '../../conformance/runner/severity.ts';
import type { FailedResult, PassedOrSkipped, TestResult } from '../../conformance/runner/test-result.ts';
import { exceptionRows } from '../../results/report/node-output.ts';
import { describeLocation } from '../../results/story/source-story.ts';
import type { ConformanceEvidence } from '../../stages/conformance-stage.ts';
import type { StageResult } from '../../stages/result.ts';
import { requireFakePeers } from '../../stages/run-cases.ts';
import { harmlessRules } from '../../stages/search/virtual-search.ts';
import { selectionStage } from '../../stages/selection/selection-stage.ts';
import { casesNamed, selectionOf } from '../../stages/selection/selection.ts';
import type { StageContext } from '../../stages/stage.ts';
import { describeSkip } from '../../support/check-outcome.ts';
import { clockFields, outputLines, type CheckResult, type JobOutcome } from './job.ts';

interface RulesJob {
  readonly outcome: JobOutcome & { readonly verdict: 'examined' };
  readonly stage: StageResult<ConformanceEvidence>;
}

type TestedNode = Pick<BuiltNode, 'labSyncsWrites'>;
const folder = 'rules';

/** @param replayCase the command that replays a test case in virtual time, without the name of the test case */
export async function runRulesJob(
  node: BuiltNode,
  context: StageContext,
  names: readonly string[],
  replayCase?: string,
): Promise<RulesJob> {
  const cases = casesNamed(names);
  const { cases: stage } = (
    await selectionStage(node)(context, selectionOf({ cases }), { name: 'conformance', folder })
  ).evidence;
  if (stage === undefined) throw new TypeError(`there is no test case ${names.join(', ')}`);
  const { results, simulated, obstacle } = stage.evidence.run;
  if (node.unmapped === undefined) requireFakePeers(stage.evidence.run);
  // The checks are in the order of the test suite, which tests basic behaviour first. The first failure shown is
  // then the likely cause of the others.
  const checks = cases.map((testCase): CheckResult => {
    const result = results.find(({ testCase: { name } }) => name === testCase.name);
    if (result === undefined) return notRun(testCase, node, obstacle);
    const check = toCheckResult(result, node);
    const isReplayed =
      check.diagnosis !== undefined && replayCase !== undefined && simulated.has(testCase.name);
    return isReplayed ? { ...check, replay: `${replayCase} ${testCase.name}` } : check;
  });
  const real = results.map(({ testCase }) => testCase.name).filter((name) => !simulated.has(name));
  const whyRealTime =
    context.virtual && real.length > 0 ? `the simulator cannot decide ${real.join(', ')}` : undefined;
  const harmless = harmlessRules(stage);
  return {
    stage,
    outcome: {
      verdict: 'examined',
      checks,
      features: [],
      ...(harmless.length > 0 && { harmlessRules: harmless }),
      ...clockFields(context.virtual, whyRealTime),
    },
  };
}

function notRun(
  testCase: TestCase,
  node: TestedNode,
  obstacle: ConformanceEvidence['run']['obstacle'],
): CheckResult {
  if (obstacle instanceof NodeNotTestable)
    return notTried(testCase, causeOf(obstacle, node), renderNotTestable(obstacle));
  if (obstacle === undefined) throw new TypeError(`${testCase.name} has no result`);
  const skipped = { reason: obstacle.reason, remedy: obstacle.remedy };
  return withoutViolation(testCase, { outcome: 'skipped', skipped, skipCause: 'unmapped' });
}

export function toCheckResult(result: TestResult, node: TestedNode): CheckResult {
  const { testCase, outcome } = result;
  switch (outcome) {
    case 'passed':
    case 'skipped':
      return withoutViolation(testCase, result);
    case 'advice':
      return result.ownResult === undefined
        ? { ...aboutOf(testCase), outcome: 'pass', text: result.seen, examined: { hints: 1 } }
        : withoutViolation(testCase, result.ownResult, result.seen);
    case 'failed': {
      const { rule, ownResult } = result;
      // The node violated a different Raft rule than the one that this test case is about. Whether that costs
      // points depends on the rubric (`checksOfItem`).
      if (ownResult !== undefined)
        return { ...withoutViolation(testCase, ownResult), ...evidenceOf(result, node) };
      return { ...aboutOf(testCase), section: rule, outcome: 'fail', ...evidenceOf(result, node) };
    }
    case 'inconclusive':
      return notTried(testCase, causeOf(result, node), `Inconclusive: ${describeInconclusive(result)}`);
  }
}

function evidenceOf(
  result: FailedResult,
  node: TestedNode,
): Pick<CheckResult, 'seen' | 'diagnosis' | 'text' | 'output'> {
  const { testCase, rule, expected, seen, transcript, isCrash, isTimeout, location, output } = result;
  const exception = exceptionRows({ logs: new Map([[realNode, output ?? '']]) });
  return {
    seen,
    diagnosis: {
      rule,
      expected,
      ...impactOf(result, node.labSyncsWrites === true ? 'course' : 'general'),
      ...(isTimeout && { symptom: 'timeout' }),
      ...(isCrash && { symptom: 'crash' }),
      ...(location && { source: describeLocation(location) }),
    },
    text: [titleOf(result), ...renderTranscript(transcript)].join('\n'),
    output: output === undefined ? [] : outputLines(exception, outputFile(folder, testCase.name)),
  };
}

function withoutViolation(testCase: TestCase, result: PassedOrSkipped, text = ''): CheckResult {
  if (result.outcome === 'passed')
    return { ...aboutOf(testCase), outcome: 'pass', text, examined: result.examined };
  const { skipped, skipCause } = result;
  if (skipCause === 'node')
    return { ...notTried(testCase, 'feature', `Skipped: ${skipped.reason}`), reason: skipped.reason };
  const lacks = skipCause === 'disk-faults' ? { lacks: skipCause } : {};
  return { ...notTried(testCase, skipCause, describeSkip(skipped)), skipped: { ...skipped, ...lacks } };
}

/**
 * Blames the lab for an inconclusive test if the machine was overloaded, so that the student loses no points.
 * For a student's raft.go the cause is `unexplained`, because the lab's translation of the messages may be at
 * fault. The item's plan then decides (`testFor`).
 */
function causeOf({ wasOverloaded }: { readonly wasOverloaded: boolean }, node: TestedNode): string {
  if (wasOverloaded) return 'lab';
  return node.labSyncsWrites === true ? 'unexplained' : 'earlier-failure';
}

function notTried(testCase: TestCase, cause: string, text: string): CheckResult {
  return { ...aboutOf(testCase), outcome: 'not-tried', cause, text };
}

function aboutOf({ name, rule, says }: TestCase): Pick<CheckResult, 'check' | 'section' | 'says'> {
  return { check: name, section: rule, says };
}
