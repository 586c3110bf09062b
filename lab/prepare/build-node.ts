/** Turns the description of a node into a node that is ready to start. Every entry point does that here. */
import { chmod, mkdtemp } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { isYamlAdapter } from '../adapters/load-adapter.ts';
import { describeAssumptions } from '../adapters/yaml/assumptions.ts';
import { readStore } from '../adapters/yaml/read-store.ts';
import {
  chooseCluster,
  clusterKindOf,
  type BuiltNode,
  type ClusterPreferences,
} from '../hosts/choose-cluster.ts';
import { imageFor } from '../cluster/image-for.ts';
import type { NodeSpec, Program } from '../cluster/node-spec.ts';
import { Watchdog } from '../os/watchdog/watchdog.ts';
import { buildCourse } from '../teach/raftgo/build-course.ts';
import { describeMapping, readHints, readMapping } from '../teach/raftgo/mapping.ts';
import { reportProgress, type LogLine } from '../support/report-progress.ts';
import { buildProject } from '../hosts/project/build-project.ts';

export interface BuildOptions extends Omit<ClusterPreferences, 'logLine'> {
  /** Receives progress messages and warnings. */
  readonly logLine?: LogLine | undefined;
  /** The folder for the lab's output, which is no part of a project even if it is inside. */
  readonly out?: string | undefined;
  readonly signal?: AbortSignal | undefined;
}

/** @throws LabError `usage` if the node does not build */
export async function buildNode(spec: NodeSpec, options: BuildOptions = {}): Promise<BuiltNode> {
  const { logLine = () => undefined, signal = new AbortController().signal, out } = options;
  const { program } = spec;
  const preferences = { ...options, logLine };
  if (isYamlAdapter(spec.adapter))
    for (const line of describeAssumptions(await readStore(spec.adapter))) logLine(line);
  if (program.kind === 'course') return buildCourseNode(spec, program, preferences);
  if (program.kind !== 'project') return chooseCluster(spec, program, preferences);
  const built = await buildProject(program, clusterKindOf(spec), { logLine, signal, out });
  return chooseCluster(spec, built, preferences);
}

async function buildCourseNode(
  spec: NodeSpec,
  course: Program & { readonly kind: 'course' },
  options: BuildOptions & { readonly logLine: LogLine },
): Promise<BuiltNode> {
  const { logLine, signal } = options;
  const runsIn = clusterKindOf(spec);
  const hints = course.hint === undefined ? {} : await readHints(course.hint);
  const directory = await createBuildFolder();
  const file = join(directory, 'node');
  using _ = reportProgress(logLine, `Building ${course.folder}`);
  await buildCourse(course.folder, file, { hints, signal, runsIn });
  const mapping = await readMapping(file, { env: spec.env, signal });
  if (mapping.fatal.length === 0 && mapping.partial.length > 0) logLine(describeMapping(mapping, hints));
  const path = runsIn === 'process' ? file : './node';
  const image = runsIn === 'process' ? undefined : (course.image ?? imageFor(path));
  return {
    ...(await chooseCluster(spec, { kind: 'command', argv: [path], directory, image }, options)),
    program: { ...course, image },
    name: 'course',
    unmapped: mapping.fatal.length > 0 ? describeMapping(mapping, hints) : undefined,
    labSyncsWrites: true,
  };
}

/**
 * Creates a temporary folder, which a watchdog removes even if the lab is killed. The folder is
 * world-readable, because nodes may run as other users.
 */
async function createBuildFolder(): Promise<string> {
  const watchdog = await Watchdog.start();
  const directory = await mkdtemp(join(tmpdir(), 'raft-lab-course-'));
  watchdog.guard({ kind: 'directory', path: directory });
  await chmod(directory, 0o755);
  return directory;
}
