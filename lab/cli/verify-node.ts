/** The action of `raft-lab verify`: finds and builds the user's node, and runs the tests that its flags select. */
import { commandFor, describeNode, isCoursework, type NodeSpec, isStarter } from '../cluster/node-spec.ts';
import { findNode } from '../prepare/find-node.ts';
import { openResultsFolder } from '../hosts/project/own-folders.ts';
import type { Row } from '../results/report/failure-screen.ts';
import { withSavedReproducers, suiteStages, verifyRequest } from '../prepare/suites.ts';
import { isUnmet } from '../stages/result.ts';
import type { StageGroups } from '../stages/run-stages.ts';
import { removeStageReports } from '../stages/stage-reports.ts';
import type { StageContext } from '../stages/stage.ts';
import { isExact } from '../stages/standard-stages.ts';
import type { StageRequest } from '../stages/suite.ts';
import { buildRealTestbed, buildTestbed } from '../prepare/build-testbed.ts';
import type { Subject } from '../stages/verify.ts';
import { flag } from '../support/lab-command.ts';
import { usage } from '../support/lab-error.ts';
import { openExpectedFailures, updateIfRequested } from './expected-failures.ts';
import { interruptSignal } from './interrupt.ts';
import { logLine } from './log-line.ts';
import { showStages } from './show-stages.ts';
import { rejectUnusedFlags, selectingFlags, type VerifyOptions } from './verify-options.ts';
import { rerunOnChange, untilChanged } from './watch/watch.ts';

interface Planned {
  readonly subject: Subject;
  readonly groups: StageGroups;
  /** Commands that are shown after a pass. */
  readonly advice?: readonly Row[];
  readonly afterFailure?: readonly Row[];
}

export function verify(options: VerifyOptions): Promise<number> {
  const search = { isRequired: true, acceptsLaterLab: options.rubric === undefined };
  return verifyNode(() => findNode(options, search), options);
}

/** The tutorial and the rubrics are loaded lazily, because most calls need neither. */
export async function verifyNode(find: () => Promise<NodeSpec>, options: VerifyOptions): Promise<number> {
  const { stage: stages, only, seed, stalls, part, rubric } = options;
  await untilChanged(async () => (await import('./verify-steps.ts')).preloadSteps());
  rejectUnusedFlags(options);
  const expected = await openExpectedFailures(options);
  const spec = await find();
  const out = await openResultsFolder(options.out);
  using interrupt = interruptSignal('stopping');
  const { signal } = interrupt;
  if (options.watch) {
    await rerunOnChange(sourceFolder(spec), out, signal);
    return 0;
  }
  // The build may fail, and the last report must not be taken for that of this call.
  await removeStageReports(out);
  const context = {
    out,
    expected,
    logLine,
    signal,
    isThorough: options.thorough,
    stopsAtFailure: !options.keepGoing,
    shrinks: options.shrink,
  };
  if (options.step !== undefined || (isStarter(spec) && selectingFlags(options).size === 0))
    return await (await import('./verify-steps.ts')).verifySteps(spec, context, options);
  if (options.waive !== undefined)
    throw usage('--waive applies only to the steps of the tutorial. Omit it, or choose steps with --step.');
  const output = options.json ? process.stderr : process.stdout;
  const request = { stages, only, seed, stalls, searchMs: options.for, output };
  const labs =
    spec.program.kind === 'course' ? await (await import('../teach/index.ts')).laterLabs() : undefined;
  const lab = await labs?.laterLabStages(spec, out, request, part);
  if (lab === undefined && (part ?? rubric) !== undefined)
    return await (await import('./verify-rubric.ts')).verifyRubric(spec, context, options);
  if (lab !== undefined) return await show(lab, context, options);
  const planned = await nodeStages(spec, context, request, options);
  return await show({ ...planned, advice: (await labs?.laterLabAdvice(spec)) ?? [] }, context, options);
}

async function nodeStages(
  spec: NodeSpec,
  context: StageContext,
  request: StageRequest,
  { out }: VerifyOptions,
): Promise<Planned> {
  // A wrong name is reported before the build.
  const resolved = await verifyRequest(spec, request);
  const build = resolved.named?.every((name) => name === 'api') === true ? buildRealTestbed : buildTestbed;
  const testbed = await build(spec, context);
  const groups = await suiteStages(testbed, context.out, resolved);
  const firstPart = `--part ${spec.program.kind === 'course' ? '3a' : 'election'}`;
  const mayBeUnfinished =
    (request.stages ?? request.only) === undefined && isCoursework(spec) && !isStarter(spec);
  return {
    subject: {
      node: testbed.node,
      explain: isStarter(spec) ? await (await import('./verify-steps.ts')).linkToSteps() : undefined,
    },
    groups: isExact(request) ? groups : await withSavedReproducers(testbed, context.out, groups),
    afterFailure: mayBeUnfinished
      ? [['unfinished?', commandFor('verify', spec, ...flag('--out', out), firstPart)]]
      : [],
  };
}

async function show(
  { subject, groups, advice = [], afterFailure = [] }: Planned,
  context: StageContext,
  options: VerifyOptions,
): Promise<number> {
  const { spec } = subject.node;
  const command = (...flags: string[]): string =>
    commandFor('verify', spec, ...flags, ...flag('--out', options.out));
  const whole = command(...flag('--expected-failures', options.expectedFailures));
  const deeper: Row[] =
    options.thorough || options.for !== undefined
      ? []
      : [['search more', `${whole} ${spec.adapter === undefined ? '--thorough' : '--for 30m'}`]];
  const wider: Row[] = [['all stages', `${whole}${isStarter(spec) ? ' --all-stages' : ''}`]];
  const { exitCode, stages } = await showStages(subject, groups, context, {
    title: `Verifying ${subject.description ?? describeNode(spec)}`,
    rerun: command(...selectingFlags(options).values()),
    afterFailure,
    afterPass: [
      ...advice,
      ...((options.stage ?? options.only ?? options.part) === undefined ? deeper : wider),
    ],
    json: options.json,
  });
  for (const { comparison } of stages) await updateIfRequested(context.expected, comparison);
  if (context.expected?.isUpdating === true)
    for (const { name } of stages.filter((stage) => isUnmet(stage) && stage.comparison === undefined))
      logLine(
        `${context.expected.file} cannot list the result of the stage ${name} (docs/reference/expected-failures.md).`,
      );
  return exitCode;
}

function sourceFolder({ program }: NodeSpec): string {
  if (program.kind === 'project' || program.kind === 'course') return program.folder;
  throw usage(
    '--watch needs a node that the lab builds from its source. Name a folder with a raft-lab.json, a Dockerfile or a raft.go.',
  );
}
