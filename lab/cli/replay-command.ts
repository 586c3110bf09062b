import { existsSync, statSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { Option, type Command } from 'commander';
import { referencedRun } from '../results/run-store/run-reference.ts';
import { copiesOf } from '../formats/plan/scenario/copies.ts';
import { failedScenarioFile } from '../results/report/failed-scenario.ts';
import {
  readSavedTest,
  savedTestFile,
  type SavedRun,
  type SavedTests,
} from '../results/run-store/saved-test.ts';
import { isScenarioFile } from '../formats/plan/scenario/scenario-file.ts';
import { readNodeRecord } from '../results/run-store/node-record.ts';
import { basePlan, runOfFile } from '../stages/cluster/plan-run.ts';
import { recordedNode, recordOfRun } from '../prepare/recorded-node.ts';
import { usage } from '../support/lab-error.ts';
import { readText } from '../support/read-text.ts';
import { clockedTestbed, runClockedFile } from './clocked-files.ts';
import { executeRun } from './cluster-front.ts';
import { interruptSignal } from './interrupt.ts';
import {
  addExpectedFailuresOptions,
  type ExpectedFailuresOptions,
  addRunOptions,
  type RunFlags,
} from './run-options.ts';
import { clusterKinds, durationOption } from './option-values.ts';
import { optionsNamed, rejectFlags } from './reject-flags.ts';
import { replayRun, replaySavedRun } from './replay-run.ts';
import { addReproducerOptions, shrinkDefaults } from './reproducer-options.ts';
import { logLine } from './log-line.ts';
import { migrateShrunkHeader } from '../formats/migrate/scenario.ts';
import { readClocked } from '../prepare/read-clocked.ts';

interface ReplayOptions extends RunFlags, ExpectedFailuresOptions {
  readonly times: number;
  readonly junit?: string;
  readonly verbose: boolean;
  /** Set by `--shrink`. */
  readonly writesReproducer?: boolean;
  readonly for?: number;
}

/** `runFlags` apply only to replaying a stored run. `reproducerFlags` apply only to reproducer files. */
const runFlags = ['--first-port', '--keep-going', '--no-shrink', '--open', '--json'];
const reproducerFlags = ['--times', '--junit'];
const verdictFlags = ['--expected-failures', '--update-expected-failures', '--verbose'];

export function defineReplay(command: Command, finish: (exitCode: number) => void): void {
  command
    .argument(
      '<paths...>',
      'the reproducer that a failure names (one .scenario file, or several .json files), optionally followed by the folder of the node; or the folder of a run, such as store/latest',
    )
    .addOption(
      new Option('--cluster <kind>', 'where nodes run; by default, a run uses its recorded cluster').choices(
        clusterKinds,
      ),
    );
  addReproducerOptions(addExpectedFailuresOptions(addRunOptions(command))).action(
    async (paths: Paths, options: ReplayOptions) =>
      finish(await replay(command, ...withFolder(paths, options))),
  );
  for (const option of optionsNamed(command, runFlags)) option.helpGroup('Options for a cluster:');
  for (const option of optionsNamed(command, reproducerFlags))
    option.helpGroup('Options for .json reproducers:');
  const shrinkOption = new Option(
    '--shrink',
    `turn a failed run, or failed conformance tests, into a reproducer for a single node; --out names its file (default: ${shrinkDefaults.out})`,
  );
  // The name `shrink` belongs to --no-shrink.
  shrinkOption.attributeName = () => 'writesReproducer';
  command
    .optionsGroup('Options for shrinking:')
    .addOption(shrinkOption)
    .addOption(durationOption('--for', 'with --shrink: how long to search: 30, 30s or 5m (default: 2m)'));
}

type Paths = readonly [string, ...string[]];

/** As for `verify`, a folder names the node. It follows the reproducers or the run, and is no run itself. */
function withFolder(paths: Paths, options: ReplayOptions): [Paths, ReplayOptions] {
  const [first, ...rest] = paths;
  const folder = rest.pop();
  if (folder === undefined || !isFolder(folder) || existsSync(join(folder, 'plan.json')))
    return [paths, options];
  return [[first, ...rest], { ...options, folder }];
}

function isFolder(path: string): boolean {
  return statSync(path, { throwIfNoEntry: false })?.isDirectory() === true;
}

async function replay(command: Command, paths: Paths, options: ReplayOptions): Promise<number> {
  if (options.writesReproducer === true) return shrinkFolder(command, paths, options);
  rejectFlags(command, ['--for'], 'applies only with --shrink');
  const saved = await Promise.all(paths.map(readSavedTest));
  const [first] = saved;
  const needsCopies = first !== undefined && 'plan' in first && copiesOf(first.plan) > 1;
  // The run has the same plan, and also the targets of its faults.
  if (paths.length === 1 && options.junit === undefined && !needsCopies && isInRun(paths[0], savedTestFile))
    return replayRun(dirname(paths[0]), options);
  if (
    saved.some((test) => test !== undefined) &&
    paths.every((path) => isReproducer(path) && !isScenarioFile(path))
  )
    return replaySavedTests(command, paths, saved, options);
  const run =
    paths.find((path) => isScenarioFile(path) || !isReproducer(path)) ?? (await referencedRun(paths[0]));
  if (run === undefined) {
    rejectFlags(command, runFlags, `applies only to a cluster, but ${paths[0]} tests a single node`);
    return (await import('./replay-reproducers.ts')).replayReproducers(paths, options);
  }
  if (paths.length > 1)
    throw usage(
      `Replay ${run} by itself. Only reproducers in JSON can be replayed together; "test --plan" takes several scenarios.`,
    );
  rejectFlags(command, reproducerFlags, `applies only to reproducers in JSON, but ${run} is not one`);
  return isScenarioFile(run) ? replayScenario(run, options) : replayRun(run, options);
}

/** Each file is replayed by itself, with its own verdict. The worst one decides. */
async function replaySavedTests(
  command: Command,
  files: Paths,
  saved: readonly (SavedTests | SavedRun | undefined)[],
  { junit, ...options }: ReplayOptions,
): Promise<number> {
  if (files.length > 1) rejectFlags(command, runFlags, 'applies only to a single reproducer');
  const { replayEach, replayReproducers } = await import('./replay-reproducers.ts');
  return await replayEach(files, junit, async (file, at) => {
    const test = saved[at];
    if (test === undefined) return replayReproducers([file], options);
    if ('plan' in test) return replaySavedRun(file, test, options);
    return (await import('./replay-tests.ts')).replayTests(file, test, options);
  });
}

function isInRun(file: string, name: string): boolean {
  return basename(file) === name && existsSync(join(dirname(file), 'plan.json'));
}

/** A scenario in the folder of a run is about that run's node. */
async function replayScenario(file: string, options: ReplayOptions): Promise<number> {
  const scenario = await readClocked(file);
  if (scenario !== undefined) {
    const record = await readNodeRecord(dirname(file));
    // What the simulator has found is replayed there.
    const cluster = options.cluster ?? (record?.stepped === true ? undefined : 'auto');
    const node = await recordedNode(file, record, { ...options, cluster }, logLine);
    const testbed = await clockedTestbed(node);
    using interrupt = interruptSignal('stopping');
    return (await runClockedFile({ file, scenario, testbed }, options, interrupt.signal)).exitCode;
  }
  if (isInRun(file, failedScenarioFile))
    return replayRun(dirname(file), options, migrateShrunkHeader(await readText(file, 'the scenario', 1)));
  const spec = await recordedNode(
    file,
    existsSync(join(dirname(file), 'plan.json')) ? await recordOfRun(dirname(file)) : undefined,
    options,
    logLine,
  );
  return executeRun(spec, options, await runOfFile(file, await basePlan(spec)));
}

async function shrinkFolder(command: Command, paths: Paths, options: ReplayOptions): Promise<number> {
  rejectFlags(command, [...runFlags, ...reproducerFlags, ...verdictFlags], 'has no effect with --shrink');
  const folder = isReproducer(paths[0]) ? await referencedRun(paths[0]) : paths[0];
  if (folder === undefined || paths.length > 1)
    throw usage(`--shrink takes the folder of one failed run, such as store/latest, not ${paths.join(' ')}.`);
  const { out = shrinkDefaults.out, for: timeLimit = shrinkDefaults.timeLimit } = options;
  return (await import('./shrink.ts')).shrink(folder, { ...options, out, timeLimit });
}

/**
 * Returns whether the path is a reproducer file rather than a run directory. If the path does not exist but
 * ends in `.json`, it is treated as a reproducer file. The user then gets an error about a missing file
 * instead of a missing run.
 */
function isReproducer(path: string): boolean {
  return existsSync(path) ? !isFolder(path) : path.endsWith('.json');
}
