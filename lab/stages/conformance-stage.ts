/** The stages `conformance` and `crash-points`: test cases, in which one real node runs among fake peers. */
import { join } from 'node:path';
import type { BuiltNode } from '../hosts/choose-cluster.ts';
import { commandFor, describeNode } from '../cluster/node-spec.ts';
import { describeInconclusive } from '../conformance/harness/outcome.ts';
import type { TestCase } from '../conformance/harness/test-case.ts';
import { mostInformative, outputFile, withCaseOutput } from '../conformance/report/case-output.ts';
import type { PageOptions } from '../conformance/report/html.ts';
import { findingScreen, suiteFailure, type SuiteOutcome } from '../conformance/report/suite-failure.ts';
import { writeSuiteReports } from '../conformance/report/write-suite-reports.ts';
import { writeReproducer } from '../conformance/reproducer/reproducer.ts';
import { compareSuite, newFindings } from '../conformance/runner/expected-results.ts';
import { NodeNotTestable } from '../conformance/runner/node-not-testable.ts';
import { failedCases } from '../conformance/runner/suite-result.ts';
import type { FailedResult, TestResult } from '../conformance/runner/test-result.ts';
import { reproducerOfCase } from '../conformance/shrink/shrink-run.ts';
import { untestedRow, type FailureScreen } from '../results/report/failure-screen.ts';
import { nodeRecord } from '../results/run-store/node-record.ts';
import { replayCommand } from '../support/lab-command.ts';
import {
  checkOfCase,
  explainNotTestable,
  failedToStart,
  findingOfCases,
  resultNotRun,
} from './case-checks.ts';
import {
  countOf,
  failedName,
  outcomeOf,
  skippedChecks,
  skippedStage,
  type CheckResult,
  type StageResult,
} from './result.ts';
import { runCases, type CaseRun } from './run-cases.ts';
import { verdictOf } from './run-stages.ts';
import { casesFormat } from './stage-junit.ts';
import { writeCiReports } from './stage-reports.ts';
import { expectedFlag, interrupted, withNode, type StageContext } from './stage.ts';

export interface ConformanceOptions extends Pick<PageOptions, 'linkOf'> {
  /** The name under which the whole stage is listed if it is skipped. */
  readonly name?: string;
  readonly cases: readonly TestCase[];
  /** The folder for the reports, such as `rules.html`. */
  readonly folder: string;
  /** Where to save the worst failure as a reproducer. Failed crash points are always saved, next to the reports. */
  readonly reproducerFile?: string;
  readonly onResult?: (result: TestResult) => void;
}

export interface ConformanceEvidence extends SuiteOutcome {
  readonly run: CaseRun;
}

export async function conformanceStage(
  node: BuiltNode,
  context: StageContext,
  options: ConformanceOptions,
): Promise<StageResult<ConformanceEvidence>> {
  return concludeCases(
    node,
    context,
    options,
    await runCases(node, context, options.cases, options.onResult),
  );
}

/** @param run may include other test cases, because stages can share a pool of nodes */
export async function concludeCases(
  node: BuiltNode,
  context: StageContext,
  options: ConformanceOptions,
  run: CaseRun,
): Promise<StageResult<ConformanceEvidence>> {
  const { name: stageName = 'conformance', cases, folder } = options;
  const { obstacle } = run;
  // A hint has a copy of its test case, so only the names can be compared.
  const names = new Set(cases.map(({ name }) => name));
  const ran = run.results.filter(({ testCase }) => names.has(testCase.name));
  const left = cases.filter(({ name }) => !ran.some(({ testCase }) => testCase.name === name));
  const found = newFindings(ran, compareSuite(context.expected, ran));
  const failure = found[0]?.evidence;
  const command = rerunCommand(node, context);
  if (obstacle !== undefined && 'error' in obstacle && ran.length === 0)
    return { ...skippedStage(stageName, 'feature', obstacle), evidence: { run, results: [], command } };
  if (left.length > 0 && failure === undefined && (obstacle === undefined || context.signal.aborted))
    throw interrupted('before all test cases had run');
  const notTestable = obstacle instanceof NodeNotTestable && left.length > 0 ? obstacle : undefined;
  const isDown = notTestable !== undefined && failedToStart(node, notTestable);
  const results = [
    ...ran,
    ...(notTestable
      ? left.map((testCase, at) => resultNotRun(testCase, notTestable, isDown && at === 0))
      : []),
  ];
  // No file of expected failures accepts a node that does not start.
  const expected = isDown ? undefined : context.expected;
  const comparison = compareSuite(expected, results);
  const outcome = { results, command, comparison };
  const report = await writeSuiteReports(folder, {
    ...outcome,
    selected: cases.length,
    linkOf: options.linkOf,
    record: nodeRecord(node),
  });
  const replays = await saveReproducers(node, options, { ran, failure, run });
  const evidence = { ...outcome, run, report, replays };
  const checks = [
    ...results.map((result) => checkOfCase(node, { expected }, result)),
    ...(obstacle && 'error' in obstacle ? skippedStage(stageName, 'feature', obstacle).checks : []),
    ...(results.some(leftOutCrashPoints) ? [someCrashPoints] : []),
  ];
  const screen =
    notTestable !== undefined && failure === undefined
      ? await notTestableStage(node, notTestable, folder, evidence)
      : (suiteFailure(evidence) ?? inconclusiveCases(evidence, folder));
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
    evidence,
  };
  await writeCiReports(
    folder,
    describeNode(node.spec),
    verdictOf([{ ...stage, name: stageName, ms: run.ms }]),
    casesFormat,
  );
  return stage;
}

function rerunCommand({ spec }: BuiltNode, context: StageContext): string {
  return commandFor(
    'verify',
    spec,
    ...(context.isThorough === true ? ['--thorough'] : []),
    ...expectedFlag(context),
  );
}

interface Found {
  readonly run: CaseRun;
  readonly ran: readonly TestResult[];
  readonly failure: FailedResult | undefined;
}

/** Returns the commands that replay the saved reproducers, by test case. */
async function saveReproducers(
  node: BuiltNode,
  { folder, reproducerFile }: ConformanceOptions,
  { run, ran, failure }: Found,
): Promise<Map<string, string>> {
  const commands = new Map<string, string>();
  for (const result of failedCases(ran)) {
    const { testCase, seen, crash } = result;
    const beside = crash && join(folder, `${testCase.name}.json`);
    const file = (result === failure ? reproducerFile : undefined) ?? beside;
    if (file === undefined) continue;
    await writeReproducer(file, reproducerOfCase(testCase.name, seen, nodeRecord(node), crash?.point));
    if (!run.simulated.has(testCase.name)) commands.set(testCase.name, replayCommand(file));
  }
  return commands;
}

async function notTestableStage(
  node: BuiltNode,
  error: NodeNotTestable,
  folder: string,
  { command, report }: SuiteOutcome & { readonly report: string },
): Promise<FailureScreen> {
  const screen = await explainNotTestable(node, error, folder);
  return { ...screen, replay: `${command} --stage conformance`, report };
}

function inconclusiveCases(
  { results, command, report }: SuiteOutcome & { readonly report: string },
  folder: string,
): FailureScreen | undefined {
  const open = results.filter((result) => result.outcome === 'inconclusive');
  const first = mostInformative(open) ?? open[0];
  if (first === undefined) return undefined;
  const reasons = open.map((result) => ({
    name: result.testCase.name,
    reason: describeInconclusive(result),
  }));
  const screen: FailureScreen = {
    verdict: 'undecided',
    headline: `Nothing failed, but ${countOf(open.length, 'test case')} proved nothing.`,
    facts: [untestedRow('inconclusive', reasons)],
    replay: `${command} --only ${first.testCase.name}`,
    report,
    links: [],
  };
  return withCaseOutput(screen, first, outputFile(folder, first.testCase.name));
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
  const hints = having('advice').length;
  return [
    `${countOf(passed.length, 'test case')} passed${isVirtual ? ' in virtual time' : ''}`,
    ...(open > 0 ? [`${open} proved nothing`] : []),
    ...(hints > 0 ? [`${countOf(hints, 'hint')} in the report`] : []),
  ].join(', ');
}
