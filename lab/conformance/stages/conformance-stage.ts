/** The stages `conformance` and `crash-points`: test cases, in which one real node runs among fake peers. */
import type { RanChecks } from '../../stages/checks/conclude-checks.ts';
import { reportChecks } from '../../stages/checks/report-checks.ts';
import { labelOf } from '../../stages/checks/reported-check.ts';
import { skippedChecks, skippedStage, type StageResult } from '../../stages/result.ts';
import { expectedFlag, interrupted, type StageContext } from '../../stages/stage.ts';
import { verifyCommand, type Testbed } from '../../stages/testbed/testbed.ts';
import type { TestCase } from '../harness/test-case.ts';
import { unfinishedScreen, type CaseLinks } from '../report/case-screen.ts';
import { countCrashPoints, crashPointGaps } from '../report/crash-point-counts.ts';
import { caseFormat, ranCases } from '../report/report-cases.ts';
import { newFindings } from '../fixture/expected-results.ts';
import { NodeNotTestable } from '../fixture/node-not-testable.ts';
import { isUnmetCase, withTranscript, type CaseResult } from '../fixture/case-result.ts';
import type { CaseFiles } from './case-files.ts';
import type { CaseSimulator } from './case-simulator.ts';
import type { CaseRun, ConformanceEvidence } from './evidence.ts';
import { explainNotTestable, failedToStart, resultNotRun, startOutput } from './not-testable.ts';
import { runCases, runUntilUnmet, type CaseRunOptions } from './run-cases.ts';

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
  const { name: stage = 'conformance', cases, folder, isCheckpoint = false } = options;
  const { node } = testbed;
  const { obstacle, ms } = run;
  const ran = run.results.filter((result) => cases.some(({ name }) => name === result.name));
  const left = cases.filter(({ name }) => !ran.some((result) => result.name === name));
  const withoutPeers = obstacle && 'error' in obstacle ? skippedStage(stage, 'feature', obstacle) : undefined;
  if (withoutPeers !== undefined && ran.length === 0)
    return { ...withoutPeers, evidence: { run, results: [] } };
  const worst = newFindings(ran, context.expected)[0]?.clearest;
  if (left.length > 0 && worst === undefined && (obstacle === undefined || context.signal.aborted))
    throw interrupted('before all test cases had run');

  const notTestable = obstacle instanceof NodeNotTestable && left.length > 0 ? obstacle : undefined;
  const isDown = notTestable !== undefined && failedToStart(node, notTestable);
  const results = [...ran, ...(notTestable ? resultsNotRun(left, notTestable, isDown) : [])];
  const evidence = { run, results };
  const files = testbed.isInMemory === true ? undefined : await import('./case-files.ts');
  const saved = await files?.saveCases(node, context, options, evidence, worst);
  const thorough = context.isThorough === true ? ['--thorough'] : [];
  const command = verifyCommand(testbed, ...thorough, ...expectedFlag(context));
  const linksOf = ({ name }: CaseResult): CaseLinks => ({
    replay: `${command} --only ${name}`,
    ...saved?.get(name),
  });

  const verdictWithoutFailure = (): RanChecks<CaseResult>['verdict'] => {
    if (notTestable !== undefined) {
      const { outputPath, replay = `${command} --stage conformance` } = saved?.get(startOutput) ?? {};
      const screen = { ...explainNotTestable(node, notTestable, outputPath), replay };
      return { screen, ...(isDown && { failedTest: 'starts', summary: 'the node does not start' }) };
    }
    const unmet = isCheckpoint ? results.find(isUnmetCase) : undefined;
    return unmet && { screen: unfinishedScreen(unmet, saved?.get(unmet.name) ?? {}) };
  };
  const lessonOf = files && (await options.saveLinked?.(folder, results));
  const describing = { expected: context.expected, linksOf, lessonOf };
  const passed = results.filter((result) => labelOf(result) === 'passed');
  const concluded = await reportChecks(
    testbed,
    // No file of expected failures accepts a node that does not start.
    isDown ? { out: context.out } : context,
    {
      ...ranCases(results, describing),
      // The failure of a node that does not start is not one of Raft.
      findings: ranCases(ran, describing).findings,
      selected: cases.length,
      gaps: [
        ...skippedChecks(withoutPeers ?? { checks: [] }),
        ...(isCheckpoint ? [] : crashPointGaps(results)),
      ],
      isVirtual: passed.length > 0 && passed.every(({ name }) => run.simulated.has(name)),
      verdict: worst === undefined ? verdictWithoutFailure() : undefined,
    },
    { stage, folder, format: caseFormat, ms, remarks: countCrashPoints(results) },
  );
  return { ...concluded, evidence };
}

/** The first of the results has the evidence, and is the failure if the node did not start. */
function resultsNotRun(cases: readonly TestCase[], obstacle: NodeNotTestable, isDown: boolean): CaseResult[] {
  return cases.map((testCase, at) => {
    const result = resultNotRun(testCase, obstacle, isDown && at === 0);
    return at === 0 ? { ...withTranscript(result, obstacle.evidence), ...obstacle.replayed } : result;
  });
}
