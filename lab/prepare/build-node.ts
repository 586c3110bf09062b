/** Turns the description of a node into a node that is ready to start. Every entry point does that here. */
import type { BuiltNode } from '../hosts/choose-cluster.ts';
import type { NodeSpec } from '../cluster/node-spec.ts';
import { type BuildOptions, buildRunnable } from '../hosts/project/build-runnable.ts';
import { kindOf } from './node-kinds.ts';

/** @throws LabError `usage` if the node does not build */
export async function buildNode(spec: NodeSpec, options: BuildOptions = {}): Promise<BuiltNode> {
  const { program } = spec;
  const build = kindOf(program)?.build;
  if (build !== undefined) return build(spec, options);
  if (program.kind === 'course') throw new TypeError('no kind of node builds course code');
  return buildRunnable(spec, program, options);
}
