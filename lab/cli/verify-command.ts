/** `raft-lab verify`: finds and builds the user's node, and runs every stage that applies to it. */
import type { Command } from 'commander';
import { allCases, casesWithoutCrashPoints } from '../conformance/cases/all-cases.ts';
import { chooseNode } from '../course/choose-node.ts';
import { partsLeft } from '../grade/drill/passed-items.ts';
import { courseRubric, defaultRubric, readRubric } from '../grade/rubric/read-rubric.ts';
import type { Row } from '../results/report/failure-screen.ts';
import { nodeRecord } from '../results/run-store/node-record.ts';
import { buildForSimulator } from '../sim/course/build-for-simulator.ts';
import { flag, labCommand } from '../support/lab-command.ts';
import { usage } from '../support/lab-error.ts';
import { shellWord } from '../support/shell-word.ts';
import { openExpectedFailures } from './expected-failures.ts';
import { interruptSignal } from './interrupt.ts';
import { logLine } from './log-line.ts';
import { clusterOption, type ClusterChoice } from './option-values.ts';
import { addAdapterOption, addNodeOptions, sameNode, type NodeOptions } from './run-options.ts';
import { runApiStage } from './stages/api-stage.ts';
import { runClusterStage } from './stages/cluster-stage.ts';
import { runCaseStage } from './stages/conformance-stage.ts';
import { withReruns, withSavedReproducers } from './stages/last-failure.ts';
import { partsNamed, rubricStages } from './stages/rubric-stages.ts';
import { runStages } from './stages/run-stages.ts';
import { runSimulationStage } from './stages/simulation-stage.ts';
import {
  notSimulated,
  type ShowProgress,
  type Stage,
  type StageContext,
  type StageResult,
} from './stages/stage.ts';
import { buildNode } from './verify-build.ts';
import { openStore } from './verify-folders.ts';
import { findNode } from './verify-node.ts';

interface VerifyOptions extends NodeOptions {
  readonly cluster: ClusterChoice;
  readonly stage?: readonly StageName[];
  readonly part?: string;
  readonly thorough: boolean;
  readonly expectedFailures?: string;
  readonly out?: string;
  readonly json: boolean;
}

type RunStage = (context: StageContext, showProgress: ShowProgress, seed?: number) => Promise<StageResult>;

const crashCases = allCases.filter((testCase) => !casesWithoutCrashPoints.includes(testCase));
const stages = {
  api: runApiStage,
  conformance: (context, show) =>
    runCaseStage(context, { name: 'conformance', cases: casesWithoutCrashPoints }, show),
  'crash-points': (context, show) => runCaseStage(context, { name: 'crash-points', cases: crashCases }, show),
  simulation: runSimulationStage,
  cluster: runClusterStage,
} satisfies Record<string, RunStage>;
type StageName = keyof typeof stages;

const stageNames = Object.keys(stages) as readonly StageName[];
/** For code that can be simulated, the stages in virtual time are the cheapest, and find most bugs. */
const virtualFirst = [...new Set<StageName>(['conformance', 'simulation', ...stageNames])];

export function defineVerify(command: Command, finish: (exitCode: number) => void): void {
  command
    .argument(
      '[folder]',
      "a folder with a raft-lab.json, or with a raft.go for MIT's course or TinyKV (default: this folder)",
    )
    .option('--stage <names>', `run only these stages: ${stageNames.join(', ')}`, stagesNamed)
    .option(
      '--part <names>',
      'for an unfinished node: test only these parts of the course, such as election, or 3a for a raft.go',
    )
    .option('--thorough', 'try every crash point, simulate for longer, and run several clusters', false);
  addAdapterOption(addNodeOptions(command, 'test'))
    .addOption(clusterOption())
    .option(
      '--expected-failures <file>',
      'accept the failures that this file lists (docs/expected-failures.md)',
    )
    .option('--out <directory>', 'where reports and reproducers are stored (default: store)')
    .option('--json', 'print the results as JSON on standard output', false)
    .action(async (folder: string | undefined, options: VerifyOptions) =>
      finish(await verify(folder, options)),
    );
}

function stagesNamed(list: string): StageName[] {
  return list.split(',').map((text) => {
    const name = stageNames.find((known) => known === text.trim());
    if (name !== undefined) return name;
    throw usage(
      `Unknown stage "${text}". --stage takes ${stageNames.join(', ')}. For a part of the course, use --part.`,
    );
  });
}

async function verify(folder: string | undefined, options: VerifyOptions): Promise<number> {
  const { env, json } = options;
  rejectUnusedFlags(options);
  const expected = await openExpectedFailures(options);
  const found = await findNode(folder, options);
  const isCourse = found.choice.course !== undefined;
  const rubric = await readRubric(isCourse ? courseRubric : defaultRubric);
  const parts = partsNamed(options.part, rubric);
  const out = await openStore(options.out);
  using interrupt = interruptSignal('stopping');
  const { signal } = interrupt;
  const choice = await buildNode(found, signal);
  const choose = async () => ({
    ...(await chooseNode(choice, (line) => logLine(line, 'progress'), signal)),
    choice,
    env,
  });
  let chosen: ReturnType<typeof choose> | undefined;
  const node = () => (chosen ??= choose());
  const { course, hint } = choice;
  const simulated =
    parts === undefined && course !== undefined
      ? await buildForSimulator(
          { course, hint, env },
          { onProgress: (text) => logLine(text, 'progress'), signal },
        )
      : notSimulated;
  // Report a build error or a bad flag now, and not in the middle of a stage.
  if (!('program' in simulated)) await node();
  const command = [labCommand, 'verify', ...sameFlags(folder, options)].join(' ');
  const record = nodeRecord(choice, { kind: choice.cluster }, env);
  const context = {
    choice,
    env,
    record,
    node,
    simulated,
    out,
    command,
    expected,
    signal,
    isCoursework: found.isCoursework,
    isThorough: options.thorough,
  };
  const selected =
    parts === undefined
      ? await selectStages(context, options.stage)
      : await rubricStages(context, partsLeft(rubric, new Set(), parts), { isSelected: true });
  const selection = [...flag('--stage', options.stage?.join()), ...flag('--part', parts?.join())];
  const isWhole = selection.length === 0;
  const firstPart = rubric.parts[isCourse ? 0 : 1]?.name;
  const unfinished: Row[] =
    isWhole && found.isCoursework ? [['unfinished?', `${command} --part ${firstPart}`]] : [];
  const deeper = options.thorough
    ? []
    : ['', `A pass is no proof. To search for longer: ${command} --thorough`];
  const { exitCode } = await runStages(await withSavedReproducers(context, selected), {
    title: `Verifying ${found.description}`,
    rerun: [command, ...selection, ...(options.thorough ? ['--thorough'] : [])].join(' '),
    afterFailure: unfinished,
    afterPass: isWhole ? deeper : ['', `To run all stages: ${command}`],
    json,
    signal,
  });
  return exitCode;
}

function rejectUnusedFlags({ part, stage, thorough, adapter, expectedFailures }: VerifyOptions): void {
  const others = {
    '--stage': stage,
    '--thorough': thorough || undefined,
    '--adapter': adapter,
    '--expected-failures': expectedFailures,
  };
  const [other] = Object.entries(others).find(([, value]) => value !== undefined) ?? [];
  if (part !== undefined && other !== undefined)
    throw usage(
      `--part runs the tests that grade a part of the course, so ${other} does not apply. Omit one of them.`,
    );
}

/** @param only the stages that the user asked for. If one of these is skipped, the command does not pass. */
function selectStages(context: StageContext, only: readonly StageName[] | undefined): Promise<Stage[]> {
  const order = 'program' in context.simulated ? virtualFirst : stageNames;
  const selected = order
    .filter((name) => only?.includes(name) ?? true)
    .map((name) => ({
      name,
      async run(showProgress: ShowProgress, seed?: number): Promise<StageResult> {
        const ended = await stages[name](context, showProgress, seed);
        const result = context.choice.course === undefined ? ended : withCourseRemedies(ended);
        return result.outcome === 'skipped' && only !== undefined ? { ...result, exitCode: 3 } : result;
      },
    }));
  return withReruns(context, selected);
}

/** The lab serves /status for a raft.go, so its author cannot follow a remedy that is about /status. */
function withCourseRemedies(result: StageResult): StageResult {
  const notTested = result.notTested.map((skip) =>
    skip.remedy.includes('/status') ? { ...skip, remedy: 'These features are optional.' } : skip,
  );
  return { ...result, notTested };
}

/** Returns the arguments that select the same node and store again. */
function sameFlags(folder: string | undefined, options: VerifyOptions): string[] {
  const { cluster, env, expectedFailures, out } = options;
  return [
    ...(folder === undefined ? [] : [shellWord(folder)]),
    ...sameNode(options, env),
    ...flag('--cluster', cluster === 'auto' ? undefined : cluster),
    ...flag('--expected-failures', expectedFailures),
    ...flag('--out', out),
  ];
}
