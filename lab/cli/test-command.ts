/** `raft-lab test`: turns its flags into runs of the stage `cluster`. */
import { Option, type Command } from 'commander';
import { describeNode, type NodeSpec } from '../cluster/node-spec.ts';
import { randomSeed } from '../formats/plan/generate/generate-plan.ts';
import { seedMax } from '../support/seed-max.ts';
import {
  defaultWorkload,
  generatedKinds,
  selectableKinds,
  workloadNames,
  type FaultKind,
  type Plan,
} from '../formats/plan/plan.ts';
import { isScenarioFile } from '../formats/plan/scenario/scenario-file.ts';
import { findNode } from '../prepare/find-node.ts';
import { openResultsFolder } from '../hosts/project/own-folders.ts';
import { readClocked } from '../prepare/read-clocked.ts';
import type { ClusterRun } from '../stages/cluster/cluster-stage.ts';
import { defaultRun } from '../stages/cluster/plan-request.ts';
import { basePlan, generatedRun, manualRun, runOfFile, type WantedRun } from '../stages/cluster/plan-run.ts';
import { repeatRuns } from '../stages/cluster/repeat-runs.ts';
import type { ClusterEvidence } from '../stages/open-run.ts';
import { exitCodeOf, type StageResult } from '../stages/result.ts';
import type { VerifyOutcome } from '../stages/run-stages.ts';
import { defaultSearchMs } from '../stages/search/search.ts';
import { usage } from '../support/lab-error.ts';
import { clockedTestbed, runClockedFile, type ClockedFile } from './clocked-files.ts';
import { ClusterFront, executeRun } from './cluster-front.ts';
import {
  addExpectedFailuresOptions,
  addFolderArgument,
  addRunOptions,
  type ExpectedFailuresOptions,
  type RunFlags,
} from './run-options.ts';
import { logLine } from './log-line.ts';
import { clusterOption, durationOption, numberOption, rateOption, timeOption } from './option-values.ts';
import { nemesisList } from './nemesis-option.ts';
import { separateFolder, testPlans } from './test-plans.ts';
import { givenOptions, rejectFlags } from './reject-flags.ts';
import { printRun } from './report.ts';

interface TestOptions extends RunFlags, ExpectedFailuresOptions {
  readonly nodes?: number;
  /** In milliseconds. */
  readonly time: number;
  readonly rate: number;
  readonly concurrency?: number;
  readonly nemesis: readonly FaultKind[];
  readonly seed?: number;
  readonly plan?: readonly string[];
  readonly workload?: string;
  readonly thorough: boolean;
  /** The duration of the search, in milliseconds. */
  readonly for?: number;
  readonly manual: boolean;
}

export function defineTest(command: Command, finish: (exitCode: number) => void): void {
  addFolderArgument(command)
    .addOption(clusterOption())
    .addOption(
      numberOption(
        '--nodes <count>',
        `number of nodes (default: ${defaultRun.nodes}, or what suits the adapter)`,
        [1, 15],
      ),
    )
    .addOption(timeOption('duration of the workload and faults', defaultRun.durationMs))
    .addOption(rateOption(100_000, defaultRun.rate))
    .addOption(
      numberOption(
        '--concurrency <clients>',
        'number of concurrent clients (default: ten per node)',
        [1, 1_000],
      ),
    )
    .addOption(
      new Option(
        '--workload <name>',
        `the client workload, or the path of your own; ${defaultWorkload} by default`,
      )
        .choices(workloadNames)
        // A path is valid too.
        .argParser(String),
    )
    .addOption(
      new Option(
        '--nemesis <kinds>',
        `all, none, or a comma-separated list of: ${selectableKinds.join(', ')}`,
      )
        .argParser(nemesisList)
        .default(generatedKinds, 'all'),
    )
    .addOption(
      numberOption('--seed <number>', 'seed of the plan and the requests (default: random)', [0, seedMax]),
    )
    .option(
      '--plan <files...>',
      'run these .scenario files or plans (YAML or JSON) instead of a generated plan',
    )
    .option(
      '--thorough',
      `repeat with new seeds for ${defaultSearchMs.thorough / 60_000} minutes, until a run fails`,
      false,
    )
    .addOption(
      durationOption('--for', 'like --thorough, but for this long: 30, 30s or 5m').implies({
        thorough: true,
      }),
    )
    .option('--manual', 'inject the faults yourself, from a web page, until Ctrl-C', false);
  addExpectedFailuresOptions(addRunOptions(command)).action(
    async (folder: string | undefined, options: TestOptions) =>
      finish(await test(command, { ...options, folder })),
  );
}

const planFlags = ['--time', '--concurrency', '--nemesis', '--seed', '--plan', '--thorough', '--for'];
const loadFlags = ['--time', '--rate', '--concurrency', '--nemesis'];
const oneClockFlags = [
  '--nodes',
  '--seed',
  '--cluster',
  '--workload',
  '--open',
  '--expected-failures',
  '--update-expected-failures',
];
const manualLimits = { nodes: 9, rate: 1_000 };

interface PlanFile extends ClusterRun {
  readonly file: string;
}

async function test(command: Command, options: TestOptions): Promise<number> {
  const wanted = wantedRun(command, options);
  const { files, folder } = separateFolder(options.plan ?? [], options.folder);
  rejectConflicts(command, options, wanted, files);
  const spec = await findNode({ ...options, folder }, { command: options.manual ? 'test --manual' : 'test' });
  if (options.manual) return executeRun(spec, options, await manualRun(spec, wanted));
  if (options.thorough) return search(spec, options, wanted);
  if (files.length > 0) return testFiles(spec, options, await readFiles(command, spec, files, wanted));
  return executeRun(spec, options, await generatedRun(spec, wanted));
}

/** The defaults of the flags serve only the help. The stage has its own, which can depend on the node. */
function wantedRun(command: Command, options: TestOptions): WantedRun {
  const { seed, nodes, concurrency, workload, nemesis } = options;
  const given = (name: 'time' | 'rate'): number | undefined =>
    command.getOptionValueSource(name) === 'default' ? undefined : options[name];
  const kinds = nemesis === generatedKinds ? undefined : nemesis;
  return { seed, nodes, durationMs: given('time'), rate: given('rate'), concurrency, kinds, workload };
}

function rejectConflicts(
  command: Command,
  options: TestOptions,
  wanted: WantedRun,
  files: readonly string[],
): void {
  if (options.manual) {
    rejectFlags(command, planFlags, 'has no effect with --manual, which has no plan');
    for (const name of ['nodes', 'rate'] as const)
      if ((wanted[name] ?? 0) > manualLimits[name])
        throw usage(`With --manual, --${name} takes at most ${manualLimits[name]}, not ${wanted[name]}.`);
  }
  if (options.thorough && files.length > 0)
    throw usage(
      `${options.for === undefined ? '--thorough' : '--for'} generates a new plan for each run, so it cannot be combined with --plan.`,
    );
  if (files.length > 1)
    rejectFlags(command, ['--update-expected-failures'], 'describes one run, so it takes only one plan');
}

async function search(spec: NodeSpec, options: TestOptions, wanted: WantedRun): Promise<number> {
  const { seed: firstSeed = randomSeed(), for: ms, json } = options;
  // On a terminal, the summaries of passed runs would push a later failure off the screen.
  const isQuietIfPassed = process.stdout.isTTY && !json;
  const shown: { runs: number; last?: StageResult<ClusterEvidence> } = { runs: 0 };
  using front = new ClusterFront(spec, options);
  const runSeed = async (seed: number, leftMs: number): Promise<StageResult<ClusterEvidence>> => {
    shown.runs += 1;
    logLine(`Run ${shown.runs}, with ${Math.max(0, Math.round(leftMs / 1_000))} s of the search left`);
    return (shown.last = await front.run(await generatedRun(spec, { ...wanted, seed }), isQuietIfPassed));
  };
  const result = await repeatRuns(runSeed, { firstSeed, ms }, front.signal);
  if (result.evidence.runs.length === 0) {
    if (isQuietIfPassed && shown.last !== undefined) await printRun(shown.last, { json });
    const next = (firstSeed + result.evidence.passed) % (seedMax + 1);
    logLine(`The search has ended: ${result.summary}. A pass is no proof; to continue, use --seed ${next}.`);
  }
  return exitCodeOf(result);
}

async function testFiles(
  spec: NodeSpec,
  options: TestOptions,
  plans: readonly (PlanFile | ClockedFile)[],
): Promise<number> {
  using front = new ClusterFront(spec, options);
  const { signal } = front;
  const run = (each: PlanFile | ClockedFile): Promise<StageResult<ClusterEvidence> | VerifyOutcome> =>
    'plan' in each ? front.run(each) : runClockedFile(each, options, signal);
  const [first] = plans;
  if (first !== undefined && plans.length === 1) {
    const result = await run(first);
    return 'exitCode' in result ? result.exitCode : exitCodeOf(result);
  }
  const out = await openResultsFolder(options.out);
  return await testPlans(plans, { node: describeNode(spec), out, signal, logLine, run });
}

/** Reads all files at once, because an error in the last must not wait for the runs of the others. */
async function readFiles(
  command: Command,
  spec: NodeSpec,
  files: readonly string[],
  wanted: WantedRun,
): Promise<(PlanFile | ClockedFile)[]> {
  if (files.some(isScenarioFile))
    for (const { long } of givenOptions(command, loadFlags))
      logLine(`${long} has no effect on a scenario, whose lines give its faults, its length and its rate.`);
  const base = await basePlan(spec, wanted);
  const plans: (PlanFile | ClockedFile)[] = [];
  let testbed: ClockedFile['testbed'] | undefined;
  for (const file of files) {
    const scenario = await readClocked(file);
    if (scenario === undefined) plans.push({ file, ...(await runOfFile(file, base, wanted.workload)) });
    else plans.push({ file, scenario, testbed: (testbed ??= await clockedTestbed(spec)) });
  }
  for (const each of plans) if ('plan' in each) reportOverridden(command, each, base);
  for (const { long } of testbed === undefined ? [] : givenOptions(command, oneClockFlags))
    logLine(`${long} has no effect on a scenario with separate clocks.`);
  return plans;
}

/** What each flag sets in a plan. A scenario's load is reported separately, because no flag ever changes it. */
const planValues: Readonly<Record<string, (plan: Plan) => number>> = {
  '--nodes': ({ voters }) => voters.length,
  '--seed': ({ seed }) => seed,
  '--time': ({ durationMs }) => durationMs / 1_000,
  '--rate': ({ workload }) => workload.rate,
  '--concurrency': ({ workload }) => workload.concurrency,
};

/** A file takes precedence over the flags. */
function reportOverridden(command: Command, { file, plan }: PlanFile, base: Plan): void {
  for (const [flag, valueIn] of Object.entries(planValues)) {
    const isGiven = givenOptions(command, [flag]).length > 0;
    if (isGiven && valueIn(plan) !== valueIn(base) && !(isScenarioFile(file) && loadFlags.includes(flag)))
      logLine(`${flag} has no effect on ${file}, which sets its own value, ${valueIn(plan)}.`);
  }
}
