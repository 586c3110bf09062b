import { Option, type Command } from 'commander';
import { worthwhileRuns } from '../check/notes/power-estimate.ts';
import type { NodeSpec } from '../cluster/node-spec.ts';
import { generatePlan, randomSeed, seedMax } from '../formats/plan/generate/generate-plan.ts';
import { requestedPlan } from '../formats/plan/generate/requested-plan.ts';
import { generatedKinds, type FaultKind } from '../formats/plan/plan.ts';
import { readPlanFile } from '../formats/plan/read-plan-file.ts';
import { findNode } from '../prepare/find-node.ts';
import { defaultRun, planRequest } from '../stages/random-runs.ts';
import { usage } from '../support/lab-error.ts';
import { executeRun } from './execute-run.ts';
import { addExpectedFailuresOptions } from './expected-failures.ts';
import { logLine } from './log-line.ts';
import { clusterOption, nemesisList, numberOption, rateOption } from './option-values.ts';
import { addFolderArgument, addRunOptions, type RunOptions } from './run-options.ts';

interface TestOptions extends RunOptions {
  readonly nodes?: number;
  readonly time: number;
  readonly rate: number;
  readonly concurrency?: number;
  readonly nemesis: readonly FaultKind[];
  readonly seed?: number;
  readonly plan?: string;
  readonly thorough: boolean;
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
    .addOption(
      numberOption(
        '--time <seconds>',
        'duration of the workload and faults',
        [1, 86_400],
        defaultRun.durationMs / 1_000,
      ),
    )
    .addOption(rateOption(100_000, defaultRun.rate))
    .addOption(
      numberOption(
        '--concurrency <clients>',
        'number of concurrent clients (default: ten per node)',
        [1, 1_000],
      ),
    )
    .addOption(
      new Option('--workload <name>', 'the client workload').choices(['registers']).default('registers'),
    )
    .addOption(
      new Option('--nemesis <kinds>', `all, none, or a comma-separated list of: ${generatedKinds.join(', ')}`)
        .argParser(nemesisList)
        .default(generatedKinds, 'all'),
    )
    .addOption(
      numberOption('--seed <number>', 'seed of the plan and the requests (default: random)', [0, seedMax]),
    )
    .option('--plan <file>', 'run this plan (YAML or JSON) instead of a random one')
    .option('--thorough', 'repeat with new seeds while that is likely to find more bugs', false);
  addExpectedFailuresOptions(addRunOptions(command)).action(
    async (folder: string | undefined, options: Omit<TestOptions, 'hasTimeOption'>) =>
      finish(
        await test({ ...options, folder, hasTimeOption: command.getOptionValueSource('time') !== 'default' }),
      ),
  );
}

async function test(options: TestOptions): Promise<number> {
  const spec = await findNode(options, { command: 'test' });
  if (!options.thorough) return testOnce(spec, options);
  if (options.plan !== undefined)
    throw usage('--thorough generates a new plan for each run, so it cannot be combined with --plan.');
  const runs = worthwhileRuns();
  const firstSeed = options.seed ?? randomSeed();
  for (let run = 1; run <= runs; run += 1) {
    logLine(`Run ${run} of ${runs}`);
    const seed = (firstSeed + run - 1) % (seedMax + 1);
    // Open the browser only once. The page of the first run links to the others.
    const open = options.open && run === 1;
    // On a terminal, the summaries of passed runs would push a later failure off the screen.
    const isQuietIfPassed = process.stdout.isTTY && run < runs;
    const exitCode = await testOnce(spec, { ...options, seed, open, isQuietIfPassed });
    if (exitCode !== 0) return exitCode;
  }
  logLine(`${runs} runs passed. In our measurements (docs/power.md), further runs rarely find more bugs.`);
  return 0;
}

async function testOnce(
  spec: NodeSpec,
  options: TestOptions & { readonly isQuietIfPassed?: boolean },
): Promise<number> {
  const { nodes, rate, concurrency, nemesis, plan: file, seed = randomSeed() } = options;
  const isDefaultPlan = nemesis === generatedKinds && file === undefined;
  const { options: wanted, leftOut } = await planRequest(spec, {
    seed,
    nodes,
    durationMs: options.time * 1_000,
    kinds: nemesis === generatedKinds ? undefined : nemesis,
    rate,
    ...(concurrency === undefined ? {} : { concurrency }),
  });
  const { plan, notes } =
    file === undefined
      ? requestedPlan(wanted, { hasNemesisOption: !isDefaultPlan, hasTimeOption: options.hasTimeOption })
      : { plan: await readPlanFile(file, generatePlan({ ...wanted, requiredKinds: [] })), notes: [] };
  // Print the notes before the run too, so that the user can restart with another --time.
  for (const note of notes) logLine(note);
  for (const { kinds, reason, remedy } of isDefaultPlan ? leftOut : [])
    notes.push(`The plan has no ${kinds.join(' and no ')}, because ${reason}. ${remedy}`);
  return executeRun(spec, { ...options, plan, notes, diskFaultsOptional: isDefaultPlan });
}
