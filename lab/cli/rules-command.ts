import { join } from 'node:path';
import type { Command } from 'commander';
import { chooseNode, requireReadable } from '../course/choose-node.ts';
import { labCommand, replayCommand } from '../support/lab-command.ts';
import { LabError, usage } from '../support/lab-error.ts';
import { openOutput } from '../support/make-folder.ts';
import { openOutputFile } from '../support/open-output-file.ts';
import { randomSeed } from '../formats/plan/generate/generate-plan.ts';
import { withTimeLimit } from '../support/with-time-limit.ts';
import { failedCases, exitCodeOf } from '../conformance/runner/suite-result.ts';
import { suiteFiles, writeSuiteReports } from '../conformance/report/write-suite-reports.ts';
import { resultWithoutRun, type TestResult } from '../conformance/runner/test-result.ts';
import { NodeNotTestable } from '../conformance/runner/node-not-testable.ts';
import { nodesAtATime, testNode, clusterKindForSuite } from '../conformance/runner/test-node.ts';
import { NodeLauncher, type SingleNode } from '../conformance/runner/node-launcher.ts';
import type { TestCase } from '../conformance/harness/test-case.ts';
import { selectCases } from '../conformance/cases/all-cases.ts';
import {
  suiteToJson,
  countResults,
  renderSuiteResult,
  renderCaseLine,
  renderFuzzResult,
  renderCaseList,
  caseToJson,
} from '../conformance/report/render-results.ts';
import { fuzz, summaryOf, type FuzzResult, type FuzzOptions } from '../conformance/fuzz/fuzz.ts';
import { writeReproducer } from '../conformance/reproducer/reproducer.ts';
import { reproducerOfCase } from '../conformance/shrink/shrink-run.ts';
import { nodeRecord, type NodeRecord } from '../results/run-store/node-record.ts';
import { requirePeerProtocol } from '../cluster/adapters/load-adapter.ts';
import { addFlagAlias } from './flag-alias.ts';
import { interruptSignal } from './interrupt.ts';
import { clusterOption, durationOption, numberOption, seedMax } from './option-values.ts';
import { addNodeOptions, addAdapterOption, sameNode, type NodeOptions } from './run-options.ts';
import { logLine, printLine } from './log-line.ts';
import { printCase, printFailure, verboseOption } from './print-failure.ts';
import { fuzzCaseName } from '../conformance/report/describe-failure.ts';
import { notTestableScreen, suiteFailure, type SuiteOutcome } from '../conformance/report/suite-failure.ts';
import { compareSuite, failsAsExpected } from '../conformance/runner/expected-results.ts';
import { comparisonLines } from '../results/report/comparison.ts';
import {
  addExpectedFailuresOptions,
  openExpectedFailures,
  sameExpectedFailures,
  updateIfRequested,
  type ExpectedFailuresOptions,
} from './expected-failures.ts';

interface RulesOptions extends NodeOptions, ExpectedFailuresOptions {
  readonly cluster: 'auto' | 'docker' | 'process';
  readonly only?: string;
  readonly list: boolean;
  readonly thorough: boolean;
  readonly fuzz?: number;
  readonly seed?: number;
  readonly out: string;
  readonly json: boolean;
  readonly verbose: boolean;
}

export function defineRules(command: Command, finish: (exitCode: number) => void): void {
  addAdapterOption(addNodeOptions(command, 'test'))
    .option('--only <which>', 'run only one section of the paper (5.4), one rule or one test case')
    .option('--list', 'list the test cases, with projects that had these bugs, and run nothing', false)
    .option('--thorough', 'try every crash point, instead of the few that are most likely to fail', false)
    .addOption(
      durationOption('--fuzz <time>', 'after the test cases, fuzz the node for this long: 30s, 5m, 1h'),
    )
    .addOption(
      numberOption(
        '--seed <number>',
        'with --fuzz: start fuzzing at this seed, without running the test cases first (default: random)',
        [0, seedMax],
      ),
    )
    .addOption(clusterOption())
    .option('--out <directory>', 'where the reports, such as rules.html, are written', 'store/rules')
    .option('--json', 'print the results as JSON on standard output', false)
    .addOption(verboseOption())
    .action(async (options: RulesOptions) => finish(await rules(options)));
  addExpectedFailuresOptions(command);
  addFlagAlias(command, '--fuzz', '--for');
}

async function rules(options: RulesOptions): Promise<number> {
  if (options.list) {
    const listed = selectCases(options.only);
    const json = (): string => JSON.stringify(listed.map(caseToJson), undefined, 2);
    printLine(options.json ? json() : renderCaseList(listed));
    return 0;
  }
  if (options.seed !== undefined && options.fuzz === undefined)
    throw usage('--seed applies only to fuzzing. Add a duration, such as --fuzz 30s.');
  if (options.adapter !== undefined) await requirePeerProtocol(options.adapter);
  // With --seed, fuzzing starts at once and no test cases run. If --only is also given, the selected test
  // cases run first.
  const cases = options.seed === undefined || options.only !== undefined ? selectCases(options.only) : [];
  const expected = await openExpectedFailures(options);
  await openOutput(options.out);
  for (const name of [...suiteFiles, ...(options.fuzz === undefined ? [] : ['small-test.json'])])
    await openOutputFile(join(options.out, name), '--out');
  using interrupt = interruptSignal();
  const choice = { ...options, cluster: clusterKindForSuite(options.image, options.cluster) };
  const chosen = await chooseNode(choice, logLine, interrupt.signal);
  requireReadable(chosen);
  const cluster = options.cluster === 'auto' ? [] : ['--cluster', options.cluster];
  const rerunCommand = [
    labCommand,
    'rules',
    ...sameNode(options, options.env),
    ...cluster,
    ...(options.thorough ? ['--thorough'] : []),
    ...sameExpectedFailures(expected),
  ].join(' ');
  const began = performance.now();
  const node = { ...chosen, env: options.env };
  const record = nodeRecord(choice, chosen, options.env);
  const results: TestResult[] = [];
  let notTestable: NodeNotTestable | undefined;
  try {
    if (cases.length > 0)
      for await (const result of testNode(node, {
        cases,
        signal: interrupt.signal,
        expected,
        isThorough: options.thorough,
      })) {
        results.push(result);
        // The summary lists the skipped test cases, with the reasons.
        if (result.outcome !== 'skipped')
          printCase(renderCaseLine(result, failsAsExpected(expected, result)), options);
      }
  } catch (error) {
    if (!(error instanceof NodeNotTestable)) throw error;
    // Write result files anyway, so that the files of an earlier run are not mistaken for this run's results.
    results.push(...notRun(cases, results, error));
    notTestable = error;
  }
  if (interrupt.signal.aborted)
    throw new LabError('interrupted', 'interrupted before all test cases had run');
  // Fuzzing is left out if a test case failed unexpectedly, because it would only find the same bug again.
  const fuzzed =
    options.fuzz === undefined ||
    notTestable !== undefined ||
    failedCases(results).some((result) => !failsAsExpected(expected, result))
      ? undefined
      : await fuzzFor(node, options.fuzz, {
          firstSeed: options.seed ?? randomSeed(),
          record,
          interrupted: interrupt.signal,
          expected,
        });
  const fuzzSummary = fuzzed?.summary;
  const comparison = compareSuite(expected, results, fuzzSummary);
  const report = await writeSuiteReports(options.out, {
    results,
    record,
    comparison,
    fuzz: fuzzSummary,
    command: rerunCommand,
    ms: performance.now() - began,
  });
  const reproducerFile = join(options.out, 'small-test.json');
  if (fuzzed?.reproducer !== undefined) await writeReproducer(reproducerFile, fuzzed.reproducer);
  const replays = await saveCrashReproducers(results, options.out, record);
  if (fuzzed?.reproducer !== undefined) replays.set(fuzzCaseName, replayCommand(reproducerFile));
  if (options.json) {
    if (notTestable !== undefined) logLine(notTestable.message);
    printLine(suiteToJson(results, fuzzSummary, record, comparison).trimEnd());
  } else
    printOutcome(
      { results, command: rerunCommand, report, fuzz: fuzzSummary, comparison, replays },
      options,
      notTestable,
    );
  await updateIfRequested(expected, comparison);
  return comparison?.exitCode ?? exitCodeOf(results, fuzzSummary);
}

function printOutcome(
  outcome: SuiteOutcome & { readonly report: string },
  options: RulesOptions,
  notTestable?: NodeNotTestable,
): void {
  const { results, command, report, fuzz: fuzzed, comparison } = outcome;
  const links = [
    ['replay', command],
    ['report', report],
  ] as const;
  const failure = suiteFailure(outcome) ?? (notTestable && { ...notTestableScreen(notTestable), links });
  if (failure !== undefined) {
    if (results.length > 0) printCase(countResults(results, comparison), options);
    printFailure(failure);
    return;
  }
  if (results.length > 0) printLine(`\n${renderSuiteResult(results, command, comparison)}`);
  else for (const line of comparisonLines(comparison)) printLine(line);
  if (fuzzed !== undefined) printLine(`\n${renderFuzzResult(fuzzed)}`);
  printLine(`Report: ${report}`);
}

/** Saves a reproducer for each failed crash point. Returns the commands that replay them, by test case. */
async function saveCrashReproducers(
  results: readonly TestResult[],
  folder: string,
  node: NodeRecord,
): Promise<Map<string, string>> {
  const commands = new Map<string, string>();
  for (const { testCase, seen, crash } of failedCases(results)) {
    if (crash === undefined) continue;
    const file = join(folder, `${testCase.name}.json`);
    await writeReproducer(file, reproducerOfCase(testCase.name, seen, node, crash.point));
    commands.set(testCase.name, replayCommand(file));
  }
  return commands;
}

/**
 * Returns an inconclusive result for each test case that did not run because the node could not be tested.
 */
function notRun(
  cases: readonly TestCase[],
  results: readonly TestResult[],
  { why: seen, wasOverloaded }: NodeNotTestable,
): TestResult[] {
  const result = { outcome: 'inconclusive', precondition: 'n1 runs', seen, wasOverloaded } as const;
  const left = cases.filter(({ name }) => !results.some(({ testCase }) => testCase.name === name));
  return left.map((testCase) => resultWithoutRun(testCase, result));
}

/** Fuzzes the node until it fails, the time is up, or the user interrupts. */
async function fuzzFor(
  node: SingleNode,
  ms: number,
  options: Omit<FuzzOptions, 'atATime' | 'signal'>,
): Promise<FuzzResult> {
  logLine(`Fuzzing for ${ms / 1_000} s, starting at seed ${options.firstSeed}. Press Ctrl-C to stop.`);
  const signal = withTimeLimit(options.interrupted, ms);
  try {
    await using nodes = await NodeLauncher.prepare(node);
    return await fuzz(nodes, { ...options, atATime: nodesAtATime(node), signal });
  } catch (error) {
    if (!(error instanceof NodeNotTestable)) throw error;
    return { summary: summaryOf({ passed: [], inconclusive: [error.message] }), reproducer: undefined };
  }
}
