/** `raft-lab verify`: finds and builds the user's node, and runs every stage that applies to it. */
import type { Command } from 'commander';
import type { BuiltNode } from '../cluster/choose-cluster.ts';
import { commandFor, describeNode, type NodeOptions, type NodeSpec } from '../cluster/node-spec.ts';
import { findNode } from '../prepare/find-node.ts';
import { openStore } from '../prepare/own-folders.ts';
import type { Row } from '../results/report/failure-screen.ts';
import { withSavedReproducers } from '../stages/last-failure.ts';
import { laterLabAdvice, laterLabStages } from '../stages/later-lab.ts';
import type { StageGroups } from '../stages/run-stages.ts';
import type { StageContext } from '../stages/stage.ts';
import {
  buildForBothClocks,
  isCoursework,
  isStarter,
  stageNamed,
  stageNames,
  standardStages,
  type StageName,
  type Subject,
} from '../stages/verify.ts';
import { flag } from '../support/lab-command.ts';
import { usage } from '../support/lab-error.ts';
import { openExpectedFailures } from './expected-failures.ts';
import { interruptSignal } from './interrupt.ts';
import { logLine } from './log-line.ts';
import { clusterOption } from './option-values.ts';
import { addAdapterOption, addFolderArgument, addNodeOptions, addOutOption } from './run-options.ts';
import { showStages } from './show-stages.ts';
import { rerunOnChange } from './watch.ts';

interface VerifyOptions extends NodeOptions {
  readonly stage?: readonly StageName[];
  readonly part?: string;
  readonly step?: string;
  readonly allStages: boolean;
  readonly watch: boolean;
  readonly thorough: boolean;
  readonly expectedFailures?: string;
  readonly out?: string;
  readonly json: boolean;
}

export function defineVerify(command: Command, finish: (exitCode: number) => void): void {
  addFolderArgument(command)
    .option('--stage <names>', `run only these stages: ${stageNames.join(', ')}`, (list) =>
      list.split(',').map(stageNamed),
    )
    .option(
      '--part <names>',
      'for an unfinished node: test only these parts of the course, such as election, or 3a for a raft.go',
    )
    .option(
      '--step <ids>',
      'run only the checkpoints of these steps of the course, such as 2.3, or 2 for a lab',
    )
    .option('--all-stages', 'in a starter: run all stages instead of the next steps of the course', false)
    .option('--watch', 'run again whenever a source file changes', false)
    .option('--thorough', 'try every crash point, simulate for longer, and run several clusters', false);
  addAdapterOption(addNodeOptions(command, 'test'))
    .addOption(clusterOption())
    .option(
      '--expected-failures <file>',
      'accept the failures that this file lists (docs/expected-failures.md)',
    );
  addOutOption(command)
    .option('--json', 'print the results as JSON on standard output', false)
    .action(async (folder: string | undefined, options: VerifyOptions) =>
      finish(await verify({ ...options, folder })),
    );
}

async function verify(options: VerifyOptions): Promise<number> {
  const { stage, thorough: isThorough, json } = options;
  rejectUnusedFlags(options);
  const expected = await openExpectedFailures(options);
  const spec = await findNode(options, { isRequired: true, acceptsLaterLab: true });
  const out = await openStore(options.out);
  using interrupt = interruptSignal('stopping');
  if (options.watch) {
    await rerunOnChange(sourceFolder(spec), out, interrupt.signal);
    return 0;
  }
  const context = { out, expected, isThorough, logLine, signal: interrupt.signal };
  if (options.step !== undefined || (isStarter(spec) && selectingFlags(options).length === 0))
    return await (await import('./verify-steps.ts')).verifySteps(spec, context, options);
  const lab = await laterLabStages(spec, out, options);
  const hasParts = lab === undefined && (options.part !== undefined || isCoursework(spec));
  const course = hasParts ? await courseParts(spec, options.part) : undefined;
  const { subject, groups } = lab ?? (await nodeStages(spec, context, course, stage));
  const flags = [...flag('--expected-failures', options.expectedFailures), ...flag('--out', options.out)];
  const command = commandFor('verify', spec, ...flags);
  const selection = [
    ...flag('--stage', stage?.join()),
    ...flag('--part', course?.selected?.join() ?? options.part),
  ];
  const isWhole = selection.length === 0;
  const unfinished: Row[] =
    isWhole && course !== undefined && !isStarter(spec)
      ? [['unfinished?', `${command} --part ${course.first}`]]
      : [];
  const whole = isStarter(spec) ? `${command} --all-stages` : command;
  const explain = isStarter(spec) ? await linkToSteps() : undefined;
  const later = lab === undefined ? await laterLabAdvice(spec) : [];
  const deeper = isThorough ? [] : ['', `A pass is no proof. To search for longer: ${command} --thorough`];
  const { exitCode } = await showStages({ ...subject, explain }, groups, context, {
    title: `Verifying ${subject.description ?? describeNode(spec)}`,
    rerun: [options.allStages ? whole : command, ...selection, ...(isThorough ? ['--thorough'] : [])].join(
      ' ',
    ),
    afterFailure: unfinished,
    afterPass: [...later, ...(isWhole ? deeper : ['', `To run all stages: ${whole}`])],
    json,
  });
  return exitCode;
}

function sourceFolder({ program }: NodeSpec): string {
  if (program.kind === 'project' || program.kind === 'course') return program.folder;
  throw usage(
    '--watch needs a node that the lab builds from its source. Name a folder with a raft-lab.json or a raft.go.',
  );
}

async function linkToSteps(): Promise<Subject['explain']> {
  const { readSteps } = await import('../grade/labs/steps.ts');
  const { withTeachingStep } = await import('../grade/labs/teaching-step.ts');
  const steps = await readSteps();
  return (verdict) => withTeachingStep(steps, verdict);
}

async function nodeStages(
  spec: NodeSpec,
  context: StageContext,
  course: CourseParts | undefined,
  only: VerifyOptions['stage'],
): Promise<{ readonly subject: Subject; readonly groups: StageGroups }> {
  const built = await buildForBothClocks(spec, context);
  const groups = course?.stagesOf(built.node) ?? (await standardStages(built, context.out, only));
  return { subject: built, groups: await withSavedReproducers(built.node, context.out, groups) };
}

interface CourseParts {
  /** The part with which a student begins. */
  readonly first: string | undefined;
  readonly selected: readonly string[] | undefined;
  /** Returns undefined if no part is selected. */
  stagesOf(node: BuiltNode): StageGroups | undefined;
}

/** Grading is loaded lazily, because most calls need no rubric. */
async function courseParts(spec: NodeSpec, list: string | undefined): Promise<CourseParts> {
  const { partStages, partsNamed, rubricFor } = await import('../grade/drill/rubric-stages.ts');
  const rubric = await rubricFor(spec);
  const selected = partsNamed(list, rubric);
  return {
    first: rubric.parts[spec.program.kind === 'course' ? 0 : 1]?.name,
    selected,
    stagesOf: (node) => selected && partStages(node, rubric, selected),
  };
}

/** Returns the given flags that decide which tests run, or that only the stages support. */
function selectingFlags(options: VerifyOptions): string[] {
  const flags = {
    '--part': options.part,
    '--step': options.step,
    '--all-stages': options.allStages,
    '--stage': options.stage,
    '--thorough': options.thorough,
    '--adapter': options.adapter,
    '--expected-failures': options.expectedFailures,
  };
  return Object.entries(flags).flatMap(([name, value]) =>
    value === undefined || value === false ? [] : name,
  );
}

function rejectUnusedFlags(options: VerifyOptions): void {
  const [first, other] = selectingFlags(options);
  const reject = (tests: string): never => {
    throw usage(`${first} runs ${tests}, so ${other} does not apply. Omit one of them.`);
  };
  if (other === undefined) return;
  if (first === '--part') reject('the tests that grade a part of the course');
  if (first === '--step') reject('checkpoints of the course');
  if (other === '--stage') reject('every stage');
}
