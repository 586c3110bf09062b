/** Builds a student's raft.go or TinyKV into a node that a real host can start. */
import { chmod, mkdtemp } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type BuiltNode, chooseCluster, clusterKindOf } from '../../hosts/choose-cluster.ts';
import { reportProgress } from '../../support/report-progress.ts';
import type { NodeSpec, Program } from '../../cluster/node-spec.ts';
import { Watchdog } from '../../os/watchdog/watchdog.ts';
import { buildCourse } from './build-course.ts';
import { describeMapping, readFieldMap, readMapping } from './mapping.ts';
import { imageFor } from '../../cluster/image-for.ts';
import type { BuildOptions } from '../../hosts/project/build-runnable.ts';

export async function buildCourseNode(
  spec: NodeSpec,
  course: Program & { readonly kind: 'course' },
  options: BuildOptions,
): Promise<BuiltNode> {
  const { logLine = () => undefined, signal } = options;
  const runsIn = clusterKindOf(spec);
  const fieldMap = course.hint === undefined ? {} : await readFieldMap(course.hint);
  const directory = await createBuildFolder();
  const file = join(directory, 'node');
  using _ = reportProgress(logLine, `Building ${course.folder}`);
  await buildCourse(course.folder, file, { fieldMap, signal, runsIn });
  const mapping = await readMapping(file, { env: spec.env, signal });
  if (mapping.fatal.length === 0 && mapping.partial.length > 0) logLine(describeMapping(mapping, fieldMap));
  const path = runsIn === 'process' ? file : './node';
  const image = runsIn === 'process' ? undefined : (course.image ?? imageFor(path));
  return {
    ...(await chooseCluster(
      spec,
      { kind: 'command', argv: [path], directory, image },
      { ...options, logLine },
    )),
    program: { ...course, image },
    name: 'course',
    unmapped: mapping.fatal.length > 0 ? describeMapping(mapping, fieldMap) : undefined,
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
