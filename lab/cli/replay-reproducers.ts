import { resolve } from 'node:path';
import type { Command } from 'commander';
import { chooseNode, requireReadable } from '../course/choose-node.ts';
import { usage } from '../support/lab-error.ts';
import { openOutputFile } from '../support/open-output-file.ts';
import { replaceFile } from '../support/replace-file.ts';
import { NodeNotTestable } from '../conformance/runner/node-not-testable.ts';
import { clusterKindForSuite } from '../conformance/runner/test-node.ts';
import { renderNotTestable } from '../conformance/report/render-results.ts';
import { absentPeers } from '../conformance/steps/absent-peers.ts';
import { caseNamed } from '../conformance/reproducer/replay-case.ts';
import { replayReproducer, testCaseOf, defaultReplays } from '../conformance/reproducer/replay.ts';
import {
  exitCodeOfReplays,
  replaysToJunit,
  renderReplay,
  renderSteps,
  replayFailure,
  type ReplayedFile,
} from '../conformance/report/render-reproducer.ts';
import { readReproducer, type Reproducer } from '../conformance/reproducer/reproducer.ts';
import { describeInconclusive, type CheckName } from '../conformance/harness/outcome.ts';
import { resultWithoutRun, type TestResult } from '../conformance/runner/test-result.ts';
import { chosenNode, type NamedNode } from './chosen-node.ts';
import { interruptSignal } from './interrupt.ts';
import { clusterOption, numberOption } from './option-values.ts';
import { addNodeOptions, addAdapterOption, type NodeOptions } from './run-options.ts';
import { logLine, printLine } from './log-line.ts';
import { printCase, printFailure, verboseOption } from './print-failure.ts';
import { untestedRow, type FailureScreen } from '../results/report/failure-screen.ts';
import type { Comparison, ExpectedFailures } from '../check/expected/expected-failures.ts';
import { compareReplays, failsAsExpected } from '../conformance/runner/expected-results.ts';
import { comparisonLines, comparisonRows } from '../results/report/comparison.ts';
import {
  openExpectedFailures,
  updateIfRequested,
  type ExpectedFailuresOptions,
} from './expected-failures.ts';

interface ReproducerOptions extends NodeOptions, ExpectedFailuresOptions {
  readonly cluster: 'auto' | 'docker' | 'process';
  readonly times: number;
  readonly junit?: string;
  readonly verbose: boolean;
}

/** Defines the hidden command `raft-lab again`, which is the former name of `raft-lab replay FILES`. */
export function defineAgain(command: Command, finish: (exitCode: number) => void): void {
  command.argument('<files...>', 'reproducer files, such as my-bug.json');
  addReproducerOptions(addAdapterOption(addNodeOptions(command, 'replay them against')))
    .addOption(clusterOption())
    .action(async (files: readonly string[], options: ReproducerOptions) =>
      finish(await replayReproducers(files, options)),
    );
}

/** Adds the flags that apply only to reproducer files. */
export function addReproducerOptions(command: Command): Command {
  return command
    .addOption(
      numberOption(
        '--times <count>',
        'how many parallel replays each reproducer gets',
        [1, 100],
        defaultReplays,
      ),
    )
    .option('--junit <file>', 'also write the results of the reproducers as JUnit XML')
    .addOption(verboseOption());
}

/** Replays the files one after another, prints the results, and returns the exit code. */
export async function replayReproducers(
  files: readonly string[],
  options: ReproducerOptions,
): Promise<number> {
  // Validate all files first, so that an error in the last one is reported before any node starts.
  const prepared = await Promise.all(files.map((file) => prepare(file, options)));
  const expected = await openExpectedFailures(options);
  const { junit } = options;
  if (junit !== undefined && files.some((file) => resolve(file) === resolve(junit)))
    throw usage(`--junit would overwrite the reproducer ${junit}. Choose another path.`);
  if (junit !== undefined) await openOutputFile(junit, '--junit');
  using interrupt = interruptSignal();
  const replays: Replay[] = [];
  for (const { file, reproducer, node } of prepared) {
    for (const { message } of absentPeers(reproducer.voters, reproducer.steps)) logLine(`Note: ${message}.`);
    if (node.notice !== undefined) logLine(node.notice);
    const startMs = performance.now();
    const result = await replayFile(reproducer, node, options, { signal: interrupt.signal, expected });
    const ms = performance.now() - startMs;
    const isExpected = failsAsExpected(expected, result);
    replays.push({ file, result, ms, reproducer, isExpected });
    if (files.length > 1)
      printCase(`${file}: ${isExpected ? 'failed as expected' : result.outcome}`, options);
    if (interrupt.signal.aborted) break;
  }
  const comparison = compareReplays(
    expected,
    replays.map(({ result }) => result),
  );
  const failure = firstFailure(replays, comparison);
  if (failure !== undefined) printFailure(failure);
  else for (const text of [...replays.map(describeReplay), ...comparisonLines(comparison)]) printLine(text);
  if (junit !== undefined)
    await replaceFile(
      junit,
      replaysToJunit(replays, comparison),
      'Free some disk space, or choose another path with --junit.',
    );
  await updateIfRequested(expected, comparison);
  return comparison?.exitCode ?? exitCodeOfReplays(replays);
}

interface Replay extends ReplayedFile {
  readonly reproducer: Reproducer;
  readonly isExpected: boolean;
}

function describeReplay({ file, reproducer, result, ms, isExpected }: Replay): string {
  return [file, renderSteps(reproducer), renderReplay(result, ms, isExpected)].join('\n');
}

/** Explains the first new failure, and counts the other replays. */
function firstFailure(
  replays: readonly Replay[],
  comparison: Comparison | undefined,
): FailureScreen | undefined {
  const [first, ...others] = replays.flatMap(({ file, reproducer, result, isExpected }) => {
    const screen = isExpected ? undefined : replayFailure(reproducer, result, file);
    return screen === undefined ? [] : { file, screen };
  });
  if (first === undefined) return undefined;
  const passed = replays.filter(({ result }) => result.outcome === 'passed').length;
  const inconclusive = replays.flatMap(({ file: name, result }) =>
    result.outcome === 'inconclusive' ? { name, reason: describeInconclusive(result) } : [],
  );
  const skipped = replays.flatMap(({ file: name, result }) =>
    result.outcome === 'skipped' ? { name, reason: result.skipped.reason } : [],
  );
  return {
    ...first.screen,
    others: others.map(({ file, screen }) => `${file}: ${screen.headline}`),
    counts: [
      ['passed', passed === 0 ? '' : `${passed} of ${replays.length}`],
      untestedRow('inconclusive', inconclusive),
      untestedRow('skipped', skipped),
    ],
    notes: comparisonRows(comparison),
  };
}

async function prepare(file: string, options: ReproducerOptions) {
  const reproducer = await readReproducer(file);
  for (const step of reproducer.steps) if (step.do === 'question') caseNamed(step.name);
  return { file, reproducer, node: chosenNode(file, reproducer.node, options) };
}

async function replayFile(
  reproducer: Reproducer,
  { choice, env }: NamedNode,
  { times, cluster }: ReproducerOptions,
  { signal, expected }: { readonly signal: AbortSignal; readonly expected: ExpectedFailures | undefined },
): Promise<TestResult<CheckName>> {
  const node = await chooseNode(
    { ...choice, cluster: clusterKindForSuite(choice.image, cluster) },
    logLine,
    signal,
  );
  requireReadable(node);
  try {
    return await replayReproducer(reproducer, { ...node, env }, { times, signal, expected });
  } catch (error) {
    if (!(error instanceof NodeNotTestable)) throw error;
    return resultWithoutRun(testCaseOf(reproducer), {
      outcome: 'inconclusive',
      precondition: 'n1 runs',
      seen: renderNotTestable(error),
      wasOverloaded: error.wasOverloaded,
    });
  }
}
