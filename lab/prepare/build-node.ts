/** Turns the description of a node into a node that is ready to start. Every entry point does that here. */
import type { BuiltNode } from '../hosts/choose-cluster.ts';
import type { NodeSpec } from '../cluster/node-spec.ts';
import { type BuildOptions, buildRunnable } from '../hosts/project/build-runnable.ts';

/** @throws LabError `usage` if the node does not build */
export async function buildNode(spec: NodeSpec, options: BuildOptions = {}): Promise<BuiltNode> {
  const { program } = spec;
  if (program.kind !== 'course') return buildRunnable(spec, program, options);
  const { buildCourseNode } = await import('../teach/raftgo/course-node.ts');
  return buildCourseNode(spec, program, options);
}
