/** The stages `conformance` and `crash-points`: the test cases of `raft-lab rules`, until the first one fails. */
import { join, relative } from 'node:path';
import { adapterFor } from '../../cluster/adapters/load-adapter.ts';
import { protocolNames } from '../../cluster/protocols/known-protocols.ts';
import { describeInconclusive } from '../../conformance/harness/outcome.ts';
import type { TestCase } from '../../conformance/harness/test-case.ts';
import { notTestableScreen, suiteFailure } from '../../conformance/report/suite-failure.ts';
import { writeSuiteReports } from '../../conformance/report/write-suite-reports.ts';
import { writeReproducer } from '../../conformance/reproducer/reproducer.ts';
import { compareSuite, failsAsExpected } from '../../conformance/runner/expected-results.ts';
import { NodeNotTestable, NoPeerProtocol } from '../../conformance/runner/node-not-testable.ts';
import { failedCases } from '../../conformance/runner/suite-result.ts';
import { testNode } from '../../conformance/runner/test-node.ts';
import type { TestResult } from '../../conformance/runner/test-result.ts';
import { reproducerOfCase } from '../../conformance/shrink/shrink-run.ts';
import { savedReproducerFile } from '../../grade/drill/saved-reproducers.ts';
import { untestedRow, type FailureScreen } from '../../results/report/failure-screen.ts';
import { testCourseProgram } from '../../sim/course/course-cases.ts';
import type { Skip } from '../../support/check-outcome.ts';
import { labCommand, nodeFlags, replayCommand } from '../../support/lab-command.ts';
import { shellWord } from '../../support/shell-word.ts';
import { labFrom } from '../new-command.ts';
import { sameNode } from '../run-options.ts';
import {
  countOf,
  inconclusiveStage,
  skippedStage,
  type NotTested,
  type ShowProgress,
  type StageContext,
  type StageResult,
} from './stage.ts';

interface CaseStage {
  readonly name: string;
  readonly cases: readonly TestCase[];
}

const withoutRpc: Skip = {
  reason: 'the node does not list the feature rpc',
  remedy: 'Implement the peer protocol of docs/rpc.md, and list rpc in /status.',
};
const withoutWire: Skip = {
  reason: 'the adapter names no peer protocol',
  remedy: `Set its field "wire" to one of ${protocolNames.join(', ')} (docs/adapter.md).`,
};
const someCrashPoints: Skip = {
  reason: 'only the crash points that are most likely to fail were tried',
  remedy: 'Add --thorough to try all.',
};

export async function runCaseStage(
  context: StageContext,
  stage: CaseStage,
  showProgress: ShowProgress,
): Promise<StageResult> {
  const { choice, expected, signal } = context;
  if (choice.adapter !== undefined && (await adapterFor(choice.adapter)).wire === undefined)
    return skippedStage(stage.name, withoutWire);
  const beganMs = performance.now();
  const results: TestResult[] = [];
  const found = new AbortController();
  const stop = AbortSignal.any([signal, found.signal]);
  const collect = async (running: AsyncIterable<TestResult>): Promise<void> => {
    for await (const result of running) {
      results.push(result);
      showProgress(`${results.length} of ${stage.cases.length} test cases`);
      if (failedCases([result]).length > 0 && !failsAsExpected(expected, result)) {
        found.abort();
        return;
      }
    }
  };
  await collect(inVirtualTime(context, stage.cases));
  const cases = stage.cases.filter((testCase) => results.every((result) => result.testCase !== testCase));
  const isVirtual = cases.length === 0 || stop.aborted;
  try {
    if (!isVirtual) {
      const node = await context.node();
      if (node.unmapped !== undefined) return skippedStage(stage.name, unreadable(context));
      await collect(testNode(node, { cases, signal: stop, expected, isThorough: context.isThorough }));
    }
  } catch (error) {
    if (error instanceof NoPeerProtocol) return skippedStage(stage.name, withoutRpc);
    if (error instanceof NodeNotTestable) return inconclusiveStage(notTestableScreen(error));
    throw error;
  }
  return conclude(context, stage, results, { isVirtual, ms: performance.now() - beganMs });
}

/**
 * Yields the results of the test cases that the simulator can decide. The caller runs the others on a real node:
 * crash points, test cases that exceed a limit of the simulator, and all of them if the node cannot be simulated.
 */
export async function* inVirtualTime(
  { simulated, signal }: StageContext,
  cases: readonly TestCase[],
): AsyncGenerator<TestResult> {
  const possible = cases.filter(({ crashPlan }) => crashPlan === undefined);
  if (!('program' in simulated) || possible.length === 0) return;
  try {
    for await (const result of testCourseProgram(simulated.program, possible, signal))
      if (result.outcome !== 'inconclusive' || !result.wasOverloaded) yield result;
  } catch (error) {
    if (!(error instanceof NodeNotTestable || error instanceof NoPeerProtocol)) throw error;
  }
}

function unreadable({ choice }: StageContext): Skip {
  const command = [labCommand, 'rules', ...nodeFlags(choice)].join(' ');
  return {
    reason: 'the lab cannot tell what the fields of your RPC messages mean',
    remedy: `Describe them in a file for --hint. To see which fields are unclear: ${command}`,
  };
}

/** Writes the reports and the reproducer, and returns the result of the stage. */
async function conclude(
  { choice, env, record, expected, out }: StageContext,
  { name }: CaseStage,
  results: readonly TestResult[],
  { isVirtual, ms }: { readonly isVirtual: boolean; readonly ms: number },
): Promise<StageResult> {
  const command = isVirtual
    ? [labCommand, 'sim', ...nodeFlags({ course: choice.course, hint: choice.hint }), '--rules'].join(' ')
    : [labIn(choice.directory), 'rules', ...sameNode(choice, env)].join(' ');
  const comparison = compareSuite(expected, results, undefined);
  const report = await writeSuiteReports(join(out, name), { results, record, command, ms, comparison });
  const notTested = [
    ...results.flatMap(skipOf),
    ...(results.some(leftOutCrashPoints) ? [{ what: name, ...someCrashPoints }] : []),
  ];
  const failure = failedCases(results).find((result) => !failsAsExpected(expected, result));
  if (failure !== undefined) {
    const failed = failure.testCase.name;
    const file = savedReproducerFile(out, name);
    await writeReproducer(file, reproducerOfCase(failed, failure.seen, record, failure.crash?.point));
    const replays = new Map(isVirtual ? [] : [[failed, replayCommand(file)]]);
    const screen = suiteFailure({ results: [failure], command, report, replays });
    return {
      outcome: 'failed',
      exitCode: 1,
      summary: `the test case ${failed} failed`,
      failed,
      screen,
      notTested,
    };
  }
  const [skip] = notTested;
  if (skip !== undefined && results.every(({ outcome }) => outcome === 'skipped'))
    return { ...skippedStage(name, skip), notTested };
  const counts = {
    summary: countResults(results, isVirtual),
    expectedFailures: failedCases(results).length,
    notTested,
  };
  const open = results.filter((result) => result.outcome === 'inconclusive');
  if (open.length === 0) return { outcome: 'passed', exitCode: 0, ...counts };
  const reasons = open.map((result) => ({
    name: result.testCase.name,
    reason: describeInconclusive(result),
  }));
  const screen: FailureScreen = {
    verdict: 'undecided',
    headline: `No stage failed, but ${countOf(open.length, 'test case')} proved nothing.`,
    facts: [untestedRow('inconclusive', reasons)],
    links: [
      ['replay', `${command} --only ${open[0]?.testCase.name}`],
      ['report', report],
    ],
  };
  return { outcome: 'inconclusive', exitCode: 3, screen, ...counts };
}

/** Returns the start of a command that runs the lab in the node's folder, which is where `--cmd` starts it. */
function labIn(directory = '.'): string {
  const path = relative('.', directory);
  return path === '' ? labCommand : `cd ${shellWord(path)} && ${labFrom(path)}`;
}

function skipOf(result: TestResult): NotTested[] {
  return result.outcome === 'skipped' ? [{ what: result.testCase.name, ...result.skipped }] : [];
}

function leftOutCrashPoints(result: TestResult): boolean {
  if (result.outcome !== 'passed' || result.testCase.crashPlan === undefined) return false;
  const { crashStates = 0, crashStatesTried = 0, diskFaults = 0, diskFaultsTried = 0 } = result.examined;
  return crashStatesTried < crashStates || diskFaultsTried < diskFaults;
}

function countResults(results: readonly TestResult[], isVirtual: boolean): string {
  const count = (outcome: TestResult['outcome']): number =>
    results.filter((result) => result.outcome === outcome).length;
  const hints = count('failed') - failedCases(results).length;
  return [
    `${countOf(count('passed'), 'test case')} passed${isVirtual ? ' in virtual time' : ''}`,
    ...(count('inconclusive') > 0 ? [`${count('inconclusive')} proved nothing`] : []),
    ...(hints > 0 ? [`${countOf(hints, 'hint')} in the report`] : []),
  ].join(', ');
}
