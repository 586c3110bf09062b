import { Option, type Command } from 'commander';
import { describeNode, type NodeSpec } from '../cluster/node-spec.ts';
import { generatePlan, randomSeed } from '../formats/plan/generate/generate-plan.ts';
import { seedMax } from '../support/seed-max.ts';
import { requestedPlan } from '../formats/plan/generate/requested-plan.ts';
import {
  defaultWorkload,
  generatedKinds,
  selectableKinds,
  workloadNames,
  type FaultKind,
  type Plan,
} from '../formats/plan/plan.ts';
import { readPlanFile } from '../formats/plan/read-plan-file.ts';
import { isScenarioFile } from '../formats/plan/scenario/scenario-file.ts';
import { findNode } from '../prepare/find-node.ts';
import { openResultsFolder } from '../hosts/project/own-folders.ts';
import { selectWorkload } from '../run/workload/custom-workload.ts';
import type { ClusterEvidence } from '../stages/cluster-stage.ts';
import { defaultRun, planRequest } from '../stages/random-runs.ts';
import { exitCodeOf, outcomeOf, type StageResult } from '../stages/result.ts';
import { clusterSeedRun } from '../stages/search/cluster-search.ts';
import { searchRuns } from '../stages/search/search-runs.ts';
import { defaultSearchMs, type Searcher } from '../stages/search/search.ts';
import { usage } from '../support/lab-error.ts';
import { clockedTestbed, readClocked, runClockedFile, type ClockedFile } from './clocked-files.ts';
import { executeRun, runAndPrint, type ExecuteOptions } from './execute-run.ts';
import {
  addExpectedFailuresOptions,
  addFolderArgument,
  addRunOptions,
  type RunFlags,
} from './run-options.ts';
import { logLine } from './log-line.ts';
import { clusterOption, durationOption, numberOption, rateOption, timeOption } from './option-values.ts';
import { nemesisList } from './nemesis-option.ts';
import { testManually } from './test-manually.ts';
import { separateFolder, testPlans, type PlanFile } from './test-plans.ts';
import { givenOptions, rejectFlags } from './reject-flags.ts';
import { printRun } from './report.ts';

interface TestOptions extends RunFlags {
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
  /** Whether `time` is the user's choice rather than the default. */
  readonly hasTimeOption: boolean;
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
    async (folder: string | undefined, options: Omit<TestOptions, 'hasTimeOption'>) =>
      finish(
        await test(command, {
          ...options,
          folder,
          hasTimeOption: command.getOptionValueSource('time') !== 'default',
        }),
      ),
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

async function test(command: Command, options: TestOptions): Promise<number> {
  if (options.manual) {
    rejectFlags(command, planFlags, 'has no effect with --manual, which has no plan');
    const rate = command.getOptionValueSource('rate') === 'default' ? undefined : options.rate;
    return testManually({ ...options, rate });
  }
  if (options.thorough && options.plan !== undefined)
    throw usage(
      `${options.for === undefined ? '--thorough' : '--for'} generates a new plan for each run, so it cannot be combined with --plan.`,
    );
  const { files, folder } = separateFolder(options.plan ?? [], options.folder);
  if (files.length > 1)
    rejectFlags(command, ['--update-expected-failures'], 'describes one run, so it takes only one plan');
  const spec = await findNode({ ...options, folder }, { command: 'test' });
  if (options.thorough) return exitCodeOf(await search(spec, options));
  if (files.length === 0) return exitCodeOf(await testGenerated(spec, options));
  if (files.some(isScenarioFile))
    for (const { long } of givenOptions(command, loadFlags))
      logLine(`${long} has no effect on a scenario, whose lines give its faults, its length and its rate.`);
  return testFiles(command, spec, files, options);
}

async function testFiles(
  command: Command,
  spec: NodeSpec,
  files: readonly string[],
  options: TestOptions,
): Promise<number> {
  const { options: wanted } = await requestOf(spec, options);
  const base = generatePlan(wanted);
  // An error in the last file must not wait for the runs of the others.
  const plans: (PlanFile | ClockedFile)[] = [];
  let testbed: ClockedFile['testbed'] | undefined;
  for (const file of files) {
    const scenario = await readClocked(file);
    if (scenario === undefined)
      plans.push({ file, plan: withWorkload(await readPlanFile(file, base), options) });
    else plans.push({ file, scenario, testbed: (testbed ??= await clockedTestbed(spec, file)) });
  }
  for (const each of plans) if ('plan' in each) reportOverridden(command, each, base);
  for (const { long } of testbed === undefined ? [] : givenOptions(command, oneClockFlags))
    logLine(`${long} has no effect on a scenario with separate clocks.`);
  const [first] = plans;
  if (first !== undefined && plans.length === 1)
    return 'plan' in first
      ? executeRun(spec, { ...options, plan: first.plan })
      : (await runClockedFile(first, options)).exitCode;
  return testPlans(plans, {
    node: describeNode(spec),
    out: await openResultsFolder(options.out),
    logLine,
    run: (each, onInterrupt) =>
      'plan' in each
        ? runAndPrint(spec, {
            ...options,
            plan: each.plan,
            open: options.open && each === first,
            onInterrupt,
          })
        : runClockedFile(each, options, onInterrupt),
  });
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

/** Searches with the plans that the flags describe, and shows each run. */
async function search(spec: NodeSpec, options: TestOptions): Promise<StageResult> {
  const { seed: firstSeed = randomSeed(), for: ms = defaultSearchMs.thorough, json } = options;
  const stop = new AbortController();
  // On a terminal, the summaries of passed runs would push a later failure off the screen.
  const isQuietIfPassed = process.stdout.isTTY && !json;
  const shown: { runs: number; last?: StageResult<ClusterEvidence> } = { runs: 0 };
  const searcher: Searcher = {
    ms,
    firstSeed,
    lanes: 1,
    // A long --time alone may use up the default budget.
    runsMin: options.for === undefined ? 2 : 1,
    requiresEach: true,
    async run(seed, { leftMs }) {
      shown.runs += 1;
      logLine(`Run ${shown.runs}, with ${Math.max(0, Math.round(leftMs / 1_000))} s of the search left`);
      // Open the browser only once. The page of the first run links to the others.
      const open = options.open && shown.runs === 1;
      shown.last = await testGenerated(spec, {
        ...options,
        seed,
        open,
        isQuietIfPassed,
        onInterrupt: () => stop.abort(),
      });
      // The run's screen must stay in view.
      if (outcomeOf(shown.last) !== 'passed') stop.abort();
      return clusterSeedRun(shown.last);
    },
  };
  const result = await searchRuns(searcher, {}, stop.signal);
  if (result.evidence.runs.length > 0) return result;
  if (isQuietIfPassed && shown.last !== undefined) await printRun(shown.last, { json });
  const next = (firstSeed + result.evidence.passed) % (seedMax + 1);
  logLine(`The search has ended: ${result.summary}. A pass is no proof; to continue, use --seed ${next}.`);
  return result;
}

async function testGenerated(
  spec: NodeSpec,
  options: TestOptions & Pick<ExecuteOptions, 'isQuietIfPassed' | 'onInterrupt'>,
): Promise<StageResult<ClusterEvidence>> {
  const { nemesis, hasTimeOption } = options;
  const isDefaultPlan = nemesis === generatedKinds;
  const { options: wanted, leftOut } = await requestOf(spec, options);
  const { plan: generated, notes } = requestedPlan(wanted, {
    hasNemesisOption: !isDefaultPlan,
    hasTimeOption,
  });
  const plan = withWorkload(generated, options);
  // Print the notes before the run too, so that the user can restart with another --time.
  for (const note of notes) logLine(note);
  for (const { kinds, reason, remedy } of isDefaultPlan ? leftOut : [])
    notes.push(`The plan has no ${kinds.join(' and no ')}, because ${reason}. ${remedy}`);
  return runAndPrint(spec, { ...options, plan, notes, diskFaultsOptional: isDefaultPlan });
}

function requestOf(spec: NodeSpec, options: TestOptions): ReturnType<typeof planRequest> {
  const { nodes, rate, concurrency, nemesis, seed = randomSeed() } = options;
  return planRequest(spec, {
    seed,
    nodes,
    durationMs: options.time,
    kinds: nemesis === generatedKinds ? undefined : nemesis,
    rate,
    ...(concurrency === undefined ? {} : { concurrency }),
  });
}

function withWorkload(plan: Plan, { workload }: TestOptions): Plan {
  return workload === undefined ? plan : { ...plan, workload: selectWorkload(plan.workload, workload) };
}
