/** Builds a program if it has a build, and chooses its host. */
import { type BuiltNode, type ClusterPreferences, chooseCluster, clusterKindOf } from '../choose-cluster.ts';
import type { LogLine } from '../../support/report-progress.ts';
import type { NodeSpec } from '../../cluster/node-spec.ts';
import { buildProject } from './build-project.ts';
import { describeAssumptions } from '../../adapters/yaml/assumptions.ts';
import { isYamlAdapter } from '../../adapters/load-adapter.ts';
import { readStore } from '../../adapters/yaml/read-store.ts';

export interface BuildOptions extends Omit<ClusterPreferences, 'logLine'> {
  /** Receives progress messages and warnings. */
  readonly logLine?: LogLine | undefined;
  /** The folder for the lab's output, which is no part of a project even if it is inside. */
  readonly out?: string | undefined;
  /** The time limit that a rubric gives a build. It applies to a Dockerfile. */
  readonly buildSeconds?: number | undefined;
  readonly signal?: AbortSignal | undefined;
}

/** @throws LabError `usage` if the node does not build */
export async function buildRunnable(
  spec: NodeSpec,
  program: Exclude<NodeSpec['program'], { kind: 'course' }>,
  options: BuildOptions,
): Promise<BuiltNode> {
  const { logLine = () => undefined, signal = new AbortController().signal, out, buildSeconds } = options;
  const preferences = { ...options, logLine };
  if (isYamlAdapter(spec.adapter))
    for (const line of describeAssumptions(await readStore(spec.adapter))) logLine(line);
  if (program.kind !== 'project') return chooseCluster(spec, program, preferences);
  const built = await buildProject(program, clusterKindOf(spec), { logLine, signal, out, buildSeconds });
  return chooseCluster(spec, built, preferences);
}
