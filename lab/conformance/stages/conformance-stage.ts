/** The stages `conformance` and `crash-points`: test cases, in which one real node runs among fake peers. */
import type { CheckResult } from '../../check/check-result.ts';
import type { TestCase } from '../harness/test-case.ts';
import { findingScreen, suiteFailure } from '../report/suite-failure.ts';
import { suiteHeadline } from '../report/suite-headline.ts';
import { compareSuite, newFindings } from '../runner/expected-results.ts';
import { NodeNotTestable } from '../runner/node-not-testable.ts';
import type { TestResult } from '../runner/test-result.ts';
import { countOf } from '../../support/count-of.ts';
import { checkOfCase, failedToStart, findingOfCases, resultNotRun } from './case-checks.ts';
import { inconclusiveCases, notTestableCases, unfinishedCase } from './case-screens.ts';
import type { CaseRun, ConformanceEvidence } from './evidence.ts';
import { failedName, outcomeOf, skippedChecks, skippedStage, type StageResult } from '../../stages/result.ts';
import { runCases, runUntilUnmet, type CaseRunOptions } from './run-cases.ts';
import { expectedFlag, interrupted, withNode, type StageContext } from '../../stages/stage.ts';
import type { CaseFiles } from './case-files.ts';
import { verifyCommand, type Testbed } from '../../stages/testbed/testbed.ts';
import type { CaseSimulator } from './case-simulator.ts';

export interface ConformanceOptions extends CaseFiles, CaseRunOptions {
  /** The name under which the whole stage is listed if it is skipped. */
  readonly name?: string;
  readonly cases: readonly TestCase[];
}

export async function conformanceStage(
  testbed: Testbed<CaseSimulator>,
  context: StageContext,
  options: ConformanceOptions,
): Promise<StageResult<ConformanceEvidence>> {
  const { cases, run } =
    options.isCheckpoint === true && context.stopsAtFailure === true
      ? await runUntilUnmet(testbed, context, options.cases, options)
      : { cases: options.cases, run: await runCases(testbed, context, options.cases, options) };
  return concludeCases(testbed, context, { ...options, cases }, run);
}

/** @param run may include other test cases, because stages can share a pool of nodes */
export async function concludeCases(
  testbed: Testbed,
  context: StageContext,
  options: ConformanceOptions,
  run: CaseRun,
): Promise<StageResult<ConformanceEvidence>> {
  const { name: stageName = 'conformance', cases, isCheckpoint = false } = options;
  const { node } = testbed;
  const { obstacle } = run;

  const names = new Set(cases.map(({ name }) => name));
  const ran = run.results.filter(({ testCase }) => names.has(testCase.name));
  const left = cases.filter(({ name }) => !ran.some((result) => result.name === name));
  const found = newFindings(ran, compareSuite(context.expected, ran));
  const failure = found[0]?.evidence;
  const command = verifyCommand(
    testbed,
    ...(context.isThorough === true ? ['--thorough'] : []),
    ...expectedFlag(context),
  );
  if (obstacle !== undefined && 'error' in obstacle && ran.length === 0)
    return { ...skippedStage(stageName, 'feature', obstacle), evidence: { run, results: [], command } };
  if (left.length > 0 && failure === undefined && (obstacle === undefined || context.signal.aborted))
    throw interrupted('before all test cases had run');
  const notTestable = obstacle instanceof NodeNotTestable && left.length > 0 ? obstacle : undefined;
  const isDown = notTestable !== undefined && failedToStart(node, notTestable);
  const results = [
    ...ran,
    ...(notTestable
      ? left.map((testCase, at) => ({
          ...resultNotRun(testCase, notTestable, isDown && at === 0),
          ...(at === 0 && { transcript: notTestable.transcript, ...notTestable.replayed }),
        }))
      : []),
  ];
  // No file of expected failures accepts a node that does not start.
  const expected = isDown ? undefined : context.expected;
  const comparison = compareSuite(expected, results);
  const outcome = { results, command, comparison, run };
  const explain = (suite: ConformanceEvidence): StageResult['screen'] =>
    notTestable !== undefined && failure === undefined
      ? notTestableCases(node, notTestable, suite)
      : (suiteFailure(suite) ?? (isCheckpoint ? unfinishedCase : inconclusiveCases)(suite));
  const files = testbed.isInMemory === true ? undefined : await import('./case-files.ts');
  const saved = await files?.saveCases(node, context, options, {
    ...outcome,
    explain: (replays) => explain({ ...outcome, replays }),
    selected: cases.length,
    worst: failure,
  });
  const evidence = { ...outcome, ...saved };
  const checks = [
    ...results.map((result) => checkOfCase(node, { expected }, result)),
    ...(obstacle && 'error' in obstacle ? skippedStage(stageName, 'feature', obstacle).checks : []),
    ...(!isCheckpoint && results.some(leftOutCrashPoints) ? [someCrashPoints] : []),
  ];
  const screen = explain(evidence);
  const failed =
    isDown && failure === undefined ? 'starts' : (failure?.testCase.name ?? failedName({ checks }));
  const summary = isDown ? 'the node does not start' : summarize(checks, failed, results, run);
  const findings = found.map((each) => findingOfCases(each, withNode(findingScreen(each, evidence), node)));
  const stage = {
    checks,
    summary,
    failed,
    findings,
    comparison,
    screen: screen && withNode(screen, node),
    report: saved?.report,
    evidence,
  };
  await files?.saveCaseVerdict(
    node,
    options,
    { ...stage, name: stageName, ms: run.ms },
    suiteHeadline(results, comparison),
  );
  return stage;
}

const someCrashPoints: CheckResult = {
  name: 'crash-points',
  outcome: 'skipped',
  cause: 'no-evidence',
  reason: 'only the crash points that are most likely to fail were tried',
  remedy: 'Add --thorough to try all.',
};

function leftOutCrashPoints(result: TestResult): boolean {
  if (result.outcome !== 'passed' || result.testCase.crashPlan === undefined) return false;
  const { crashStates = 0, crashStatesTried = 0, diskFaults = 0, diskFaultsTried = 0 } = result.examined;
  return crashStatesTried < crashStates || diskFaultsTried < diskFaults;
}

function summarize(
  checks: readonly CheckResult[],
  failed: string | undefined,
  results: readonly TestResult[],
  { simulated }: CaseRun,
): string {
  const more = checks.filter((check) => check.outcome === 'failed' && check.isExpected !== true).length - 1;
  if (failed !== undefined) return `the test case ${failed}${more > 0 ? ` and ${more} more` : ''} failed`;
  if (outcomeOf({ checks }) === 'skipped') return skippedChecks({ checks })[0]?.reason ?? '';
  const having = (outcome: TestResult['outcome']): TestResult[] =>
    results.filter((result) => result.outcome === outcome);
  const [passed, open] = [having('passed'), having('inconclusive').length];
  const isVirtual = passed.length > 0 && passed.every(({ testCase }) => simulated.has(testCase.name));
  const advised = checks.filter((check) => 'advice' in check).length;
  const unmet = having('advice').length - advised;
  return [
    `${countOf(passed.length, 'test case')} passed${isVirtual ? ' in virtual time' : ''}`,
    ...(open > 0 ? [`${open} proved nothing`] : []),
    ...(unmet > 0 ? [`${countOf(unmet, 'requirement')} of the step not met`] : []),
    ...(advised > 0 ? [`advice on ${advised} in the report`] : []),
  ].join(', ');
}
