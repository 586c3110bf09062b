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

interface VerifyOptions extends NodeOptions {
  readonly stage?: readonly StageName[];
  readonly part?: string;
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
  const lab = await laterLabStages(spec, out, options);
  const hasParts = lab === undefined && (options.part !== undefined || isCoursework(spec));
  const course = hasParts ? await courseParts(spec, options.part) : undefined;
  using interrupt = interruptSignal('stopping');
  const context = { out, expected, isThorough, logLine, signal: interrupt.signal };
  const { subject, groups } = lab ?? (await nodeStages(spec, context, course, stage));
  const flags = [...flag('--expected-failures', options.expectedFailures), ...flag('--out', options.out)];
  const command = commandFor('verify', spec, ...flags);
  const selection = [
    ...flag('--stage', stage?.join()),
    ...flag('--part', course?.selected?.join() ?? options.part),
  ];
  const isWhole = selection.length === 0;
  const unfinished: Row[] =
    isWhole && course !== undefined ? [['unfinished?', `${command} --part ${course.first}`]] : [];
  const later = lab === undefined ? await laterLabAdvice(spec) : [];
  const deeper = isThorough ? [] : ['', `A pass is no proof. To search for longer: ${command} --thorough`];
  const { exitCode } = await showStages(subject, groups, context, {
    title: `Verifying ${subject.description ?? describeNode(spec)}`,
    rerun: [command, ...selection, ...(isThorough ? ['--thorough'] : [])].join(' '),
    afterFailure: unfinished,
    afterPass: [...later, ...(isWhole ? deeper : ['', `To run all stages: ${command}`])],
    json,
  });
  return exitCode;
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
