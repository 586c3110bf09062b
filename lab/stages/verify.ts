/** Builds a node and runs a list of stages on it, for `verify` on the command line and in the testkit. */
import { join } from 'node:path';
import type { BuiltNode } from '../hosts/choose-cluster.ts';
import { describeNode, type NodeSpec } from '../cluster/node-spec.ts';
import { buildNode, type BuildOptions } from '../prepare/build-node.ts';
import type { FailureScreen, Row } from '../results/report/failure-screen.ts';
import type { BuiltGuest } from '../sim/guest/load-guest.ts';
import type { BuiltCourse } from '../sim/raftgo/build-for-simulator.ts';
import type { Skip } from '../support/check-outcome.ts';
import { runStages, type StageObserver, type StageSource, type Verdict } from './run-stages.ts';
import { findingsFile, removeStageReports, writeStageReports } from './stage-reports.ts';
import type { StageContext } from './stage.ts';

/** The node for real clusters, and the same node as the simulator runs it, or the reason why it cannot. */
export interface BothClocks {
  readonly node: BuiltNode;
  readonly course: BuiltCourse | BuiltGuest | Skip;
}

/** What a verdict is about. A later lab of the course has no node that could be started. */
export interface Subject extends Pick<BothClocks, 'course'> {
  readonly node: Pick<BuiltNode, 'spec'>;
  /** Replaces the description of the node. */
  readonly description?: string;
  /** Replaces the verdict's screen. */
  readonly explain?: ((verdict: Verdict) => FailureScreen | undefined) | undefined;
}

export const notSimulated: Skip = {
  reason:
    "the simulator runs only a raft.go of MIT's course or TinyKV, or a node that implements docs/simulation-protocol.md",
  remedy: 'To search on real clusters, add --for 5m.',
};

const inContainers: Skip = {
  ...notSimulated,
  reason: 'a node in containers, or with an adapter, does not run in virtual time',
};

interface ClockOptions extends BuildOptions {
  /** Set if the results must be those of `grade`, which does not trust a submission's own simulation. */
  readonly asGraded?: boolean;
}

export async function buildForBothClocks(spec: NodeSpec, options: ClockOptions): Promise<BothClocks> {
  const { program, env } = spec;
  if (program.kind !== 'course') {
    const node = await buildNode(spec, options);
    const hasOptedIn = program.kind === 'project' && program.manifest.simulation !== undefined;
    if (!hasOptedIn || options.asGraded === true) return { node, course: notSimulated };
    const { loadGuest } = await import('../sim/guest/load-guest.ts');
    return { node, course: (await loadGuest(node)) ?? inContainers };
  }
  // Loaded lazily, because the simulator is slow to load.
  const { buildForSimulator } = await import('../sim/raftgo/build-for-simulator.ts');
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

/** Loads the code that the stages in virtual time would otherwise load when they start. */
export async function loadSimulator(): Promise<void> {
  await Promise.all([
    import('../sim/guest/load-guest.ts'),
    import('../sim/raftgo/guest-cluster.ts'),
    import('../sim/raftgo/course-cases.ts'),
    import('../sim/raftgo-search/locate-case.ts'),
  ]);
}

/** Whether the node may be a student's unfinished work. */
export function isCoursework({ program, adapter }: NodeSpec): boolean {
  return (program.kind === 'course' || program.kind === 'project') && adapter === undefined;
}

/** Whether the node follows the steps of the course. */
export function isStarter({ program, adapter }: NodeSpec): boolean {
  return program.kind === 'project' && program.manifest.steps === true && adapter === undefined;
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
  const ended = await runStages(groups, { stopsAtFailure: true, ...context, virtual }, observer);
  const all: Row[] = ended.findings.length > 1 ? [['all findings', join(context.out, findingsFile)]] : [];
  const shown = explain?.(ended) ?? ended.screen;
  const screen = shown && { ...shown, node: description, links: [...shown.links, ...all] };
  const verdict = { ...ended, screen };
  await writeStageReports(context.out, description, verdict.stages, verdict);
  return verdict;
}
