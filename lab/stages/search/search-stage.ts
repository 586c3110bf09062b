/** The stage `search`: runs one generated plan after another, until a run fails or the time is up. */
import { compareFailures } from '../../check/expected/expected-failures.ts';
import type { BuiltNode } from '../../hosts/choose-cluster.ts';
import { readCourseFolder } from '../../raftgo/course-folder.ts';
import { isGuest } from '../../sim/guest/guest.ts';
import type { SearchSubject } from '../../sim/search/subject.ts';
import { exitCodeOf } from '../result.ts';
import type { StageContext } from '../stage.ts';
import { searchClusters, type ClusterSearchOptions } from './cluster-search.ts';
import type { SearchResult } from './tally.ts';

interface SearchOptions extends ClusterSearchOptions {
  /** Whether to use real clusters even for a node that can be simulated. */
  readonly inRealTime?: boolean | undefined;
  /** Whether the simulator may hold a goroutine of a raft.go. By default it may. */
  readonly stalls?: boolean;
}

export async function searchStage(
  node: BuiltNode,
  context: StageContext,
  options: SearchOptions = {},
): Promise<SearchResult> {
  const result = await search(node, context, options);
  if (context.expected === undefined) return result;
  const { expected = [], unexpected = [] } = result.comparison ?? {};
  const failures = [...result.evidence.expected, ...expected, ...unexpected];
  // A search that misses a listed failure does not show that it is fixed.
  const comparison = compareFailures(context.expected, failures, () => false);
  return { ...result, comparison: { ...comparison, exitCode: exitCodeOf(result) } };
}

async function search(node: BuiltNode, context: StageContext, options: SearchOptions): Promise<SearchResult> {
  const subject = options.inRealTime === true ? undefined : await subjectOf(node, context);
  if (subject === undefined) return searchClusters(node, context, options);
  // Loaded lazily, because the simulator is slow to load.
  const { searchInVirtualTime } = await import('./virtual-search.ts');
  return searchInVirtualTime(subject, { ...context, out: options.folder ?? context.out }, options);
}

/** The simulated reference node has no environment variables. */
export function searchesInVirtualTime(
  { spec: { program, env } }: Pick<BuiltNode, 'spec'>,
  { virtual }: Pick<StageContext, 'virtual'>,
): boolean {
  if (program.kind === 'reference') return Object.keys(env).length === 0;
  return virtual !== undefined;
}

async function subjectOf(node: BuiltNode, { virtual }: StageContext): Promise<SearchSubject | undefined> {
  const { program, env } = node.spec;
  if (program.kind === 'reference' && searchesInVirtualTime(node, {})) return program;
  if (virtual !== undefined && isGuest(virtual)) return { node, program: virtual };
  if (program.kind !== 'course' || virtual === undefined) return undefined;
  const { folder: course, hint } = program;
  return { choice: { course, hint, env }, folder: await readCourseFolder(course), program: virtual };
}
