/** Builds a node and runs a list of stages on it, for `verify` and `drill` on the command line and in the testkit. */
import { join } from 'node:path';
import { unsupportedFaultsOf } from '../cluster/adapters/load-adapter.ts';
import type { BuiltNode } from '../cluster/choose-cluster.ts';
import { describeNode, type NodeSpec } from '../cluster/node-spec.ts';
import type { CheckFinding } from '../conformance/api/finding.ts';
import { allCases, casesWithoutCrashPoints } from '../conformance/cases/all-cases.ts';
import type { TestCase } from '../conformance/harness/test-case.ts';
import { resultWithoutRun } from '../conformance/runner/test-result.ts';
import { buildNode, type BuildOptions } from '../prepare/build-node.ts';
import type { FailureScreen, Row } from '../results/report/failure-screen.ts';
import type { BuiltCourse } from '../sim/course/build-for-simulator.ts';
import type { SearchSubject } from '../sim/search/subject.ts';
import type { Skip } from '../support/check-outcome.ts';
import { labCommand } from '../support/lab-command.ts';
import { usage } from '../support/lab-error.ts';
import { apiStage } from './api-stage.ts';
import { concludeCases } from './conformance-stage.ts';
import { withReruns } from './last-failure.ts';
import { randomRunsStage } from './random-runs.ts';
import { asRequired, skippedStage } from './result.ts';
import { runCases, type CaseRun } from './run-cases.ts';
import {
  runStages,
  type StageGroups,
  type StageObserver,
  type StageSource,
  type Verdict,
} from './run-stages.ts';
import { savedReproducerFile } from './saved-failures.ts';
import { findingsFile, removeStageReports, writeStageReports } from './stage-reports.ts';
import type { Stage, StageContext } from './stage.ts';

export const stageNames = [
  'api',
  'conformance',
  'crash-points',
  'simulation',
  'course-tests',
  'cluster',
] as const;
export type StageName = (typeof stageNames)[number];

export function stageNamed(text: string): StageName {
  const name = stageNames.find((known) => known === text.trim());
  if (name !== undefined) return name;
  throw usage(
    `Unknown stage "${text}". --stage takes ${stageNames.join(', ')}. For a part of the course, use --part.`,
  );
}

/** The node for real clusters, and the same node as the simulator runs it, or the reason why it cannot. */
export interface BothClocks {
  readonly node: BuiltNode;
  readonly course: BuiltCourse | Skip;
}

/** What a verdict is about. A later lab of the course has no node that could be started. */
export interface Subject extends Pick<BothClocks, 'course'> {
  readonly node: Pick<BuiltNode, 'spec'>;
  /** Replaces the description of the node. */
  readonly description?: string;
  /** Replaces the verdict's screen. */
  readonly explain?: ((verdict: Verdict) => FailureScreen | undefined) | undefined;
}

const noCourse: Skip = {
  reason: "only a solution for MIT's course or TinyKV has such tests",
  remedy: 'Name the folder of its raft.go.',
};

export const notSimulated: Skip = {
  reason: "the simulator runs only a raft.go of MIT's course or TinyKV",
  remedy: 'The stage cluster injects the same faults in real time.',
};

export async function buildForBothClocks(spec: NodeSpec, options: BuildOptions): Promise<BothClocks> {
  const { program, env } = spec;
  if (program.kind !== 'course') return { node: await buildNode(spec, options), course: notSimulated };
  // Loaded lazily, because the simulator is slow to load.
  const { buildForSimulator } = await import('../sim/course/build-for-simulator.ts');
  const choice = { course: program.folder, hint: program.hint, env };
  const [node, course] = await Promise.allSettled([
    buildNode(spec, options),
    buildForSimulator(choice, { signal: options.signal }),
  ]);
  if (node.status === 'rejected') throw node.reason;
  if (course.status === 'rejected') throw course.reason;
  if ('reason' in course.value)
    options.logLine?.(`The tests take minutes of real time, because ${course.value.reason}.`);
  return { node: node.value, course: course.value };
}

/** Returns the node as the stage `simulation` runs it, or the reason why it cannot. */
export function searchSubjectOf({ node, course }: Subject): SearchSubject | Skip {
  const { program, env, adapter } = node.spec;
  if (program.kind !== 'reference') return course;
  if (adapter === undefined && Object.keys(env).length === 0) return program;
  return {
    reason: 'the simulated reference node has no environment variables and no adapter',
    remedy: 'Omit --env and --adapter.',
  };
}

/** Whether the node may be a student's unfinished work. */
export function isCoursework({ program, adapter }: NodeSpec): boolean {
  return (program.kind === 'course' || program.kind === 'project') && adapter === undefined;
}

/** Whether the node follows the steps of the course. */
export function isStarter({ program, adapter }: NodeSpec): boolean {
  return program.kind === 'project' && program.manifest.steps === true && adapter === undefined;
}

/**
 * Returns the stages in an order that finds a bug early. The test cases mostly wait, so they share the cores with the
 * API checks. A cluster needs all cores, and virtual time blocks this process, so those stages run alone.
 * @param only the stages that the user asked for. If one of these is skipped, the verdict is no pass.
 */
export function standardStages(
  built: BothClocks,
  out: string,
  only?: readonly StageName[],
): Promise<StageGroups> {
  const order: readonly (readonly StageName[])[] =
    'program' in built.course
      ? [['conformance'], ['simulation'], ['course-tests'], ['api', 'crash-points'], ['cluster']]
      : [['api', 'conformance', 'crash-points'], ['simulation'], ['course-tests'], ['cluster']];
  const isCourse = built.node.program.kind === 'course';
  const groups = order
    .map((names) => names.filter((name) => only?.includes(name) ?? (isCourse || name !== 'course-tests')))
    .filter(({ length }) => length > 0)
    .map((names) => groupOf(built, names))
    .map((group) => (only === undefined ? group : group.map(required)));
  return withReruns(built.node, out, groups);
}

function required(stage: Stage): Stage {
  return { ...stage, run: async (context, seed) => asRequired(await stage.run(context, seed)) };
}

const virtualStages: readonly StageName[] = ['conformance', 'simulation', 'course-tests'];

const casesOf = {
  conformance: casesWithoutCrashPoints,
  'crash-points': allCases.filter((testCase) => !casesWithoutCrashPoints.includes(testCase)),
};

function groupOf({ node, course }: BothClocks, names: readonly StageName[]): Stage[] {
  // The API checks explain best why a node does not start, so the test cases report only after the first of them.
  const started = Promise.withResolvers<undefined>();
  if (!names.includes('api')) started.resolve(undefined);
  const pooled = allCases.filter((testCase) =>
    Object.entries(casesOf).some(
      ([name, cases]) => names.includes(name as StageName) && cases.includes(testCase),
    ),
  );
  let pool: Promise<CaseRun> | undefined;
  const caseStage = async (name: keyof typeof casesOf, context: StageContext) => {
    if (pool !== undefined) context.onProgress?.('counted with the test cases above');
    pool ??= runPromisedCases(node, context, pooled).finally(() => started.promise);
    const options = { name, cases: casesOf[name], folder: join(context.out, name) };
    return concludeCases(
      node,
      context,
      { ...options, reproducerFile: savedReproducerFile(context.out, name) },
      await pool,
    );
  };
  const runs: Record<StageName, Stage['run']> = {
    api: (context) => {
      context.signal.addEventListener('abort', () => started.resolve(undefined), { once: true });
      const onFinding = ({ outcome }: CheckFinding): void => {
        if (outcome === 'passed') started.resolve(undefined);
      };
      return apiStage(node, context, { isCoursework: isCoursework(node.spec), onFinding }).finally(() =>
        started.resolve(undefined),
      );
    },
    conformance: (context) => caseStage('conformance', context),
    'crash-points': (context) => caseStage('crash-points', context),
    simulation: async (context, firstSeed) => {
      const subject = searchSubjectOf({ node, course });
      if ('reason' in subject) return skippedStage('simulation', 'machine', subject);
      return (await import('./simulation-stage.ts')).simulationStage(subject, context, { firstSeed });
    },
    'course-tests': async (context, firstSeed) => {
      const { program, env } = node.spec;
      if (program.kind !== 'course') return skippedStage('course-tests', 'feature', noCourse);
      const { courseTestsStage } = await import('./course-tests-stage.ts');
      return courseTestsStage({ course: program.folder, env }, context, { firstSeed });
    },
    cluster: (context, seed) => randomRunsStage(node, context, seed),
  };
  return names.map((name) => ({
    name,
    run: runs[name],
    isVirtual: 'program' in course && virtualStages.includes(name),
  }));
}

const noPowerCuts: Skip = {
  reason: 'this system does not guarantee that writes survive a power cut',
  remedy: `To run these test cases anyway, use ${labCommand} rules.`,
};

/** Skips the test cases with power cuts, if the adapter says that its system need not survive them. */
async function runPromisedCases(
  node: BuiltNode,
  context: StageContext,
  cases: readonly TestCase[],
): Promise<CaseRun> {
  const isExempt = (await unsupportedFaultsOf(node.spec.adapter)).includes('power-cut');
  const leftOut = cases.filter(({ cluster }) => isExempt && cluster?.powerCuts === true);
  const run = await runCases(
    node,
    context,
    cases.filter((testCase) => !leftOut.includes(testCase)),
  );
  if (run.obstacle !== undefined) return run;
  const skips = leftOut.map((testCase) =>
    resultWithoutRun(testCase, { outcome: 'skipped', skipped: noPowerCuts, skipCause: 'node' }),
  );
  return { ...run, results: [...run.results, ...skips] };
}

/** Runs the stages, and writes the overall reports into the context's folder. */
export async function verifyStages(
  { node, course, explain, description = describeNode(node.spec) }: Subject,
  groups: StageSource,
  context: StageContext,
  observer?: StageObserver,
): Promise<Verdict> {
  await removeStageReports(context.out);
  const virtual = 'program' in course ? course.program : undefined;
  const ended = await runStages(groups, { ...context, virtual, stopsAtFailure: true }, observer);
  const all: Row[] = ended.findings.length > 1 ? [['all bugs', join(context.out, findingsFile)]] : [];
  const shown = explain?.(ended) ?? ended.screen;
  const screen = shown && { ...shown, node: description, links: [...shown.links, ...all] };
  const verdict = { ...ended, screen };
  await writeStageReports(context.out, description, verdict.stages, verdict);
  return verdict;
}
