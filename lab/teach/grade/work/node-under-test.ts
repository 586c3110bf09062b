/** Describes a submission's built copy as a node. */
import type { NodeSpec } from '../../../cluster/node-spec.ts';
import type { Manifest } from '../../../formats/manifest.ts';
import type { BuiltNode, Runnable } from '../../../hosts/choose-cluster.ts';
import { manifestProgram } from '../../../hosts/project/build-project.ts';
import { imageOf } from '../../../hosts/project/run-build.ts';
import { courseProgram } from '../../raftgo/write-bridge.ts';
import type { SubmissionRecord } from '../submission/submission.ts';
import type { GradingCluster, Task } from './task.ts';
import { buildRunnable } from '../../../hosts/project/build-runnable.ts';

/**
 * The container image in which a student's raft.go is built. The built node also runs in this image, although
 * any image would do for that.
 */
export const goImage = 'golang:1.27';

/** @param directory the folder of the built copy of the submission */
export async function nodeUnderTest(task: Task, directory: string): Promise<BuiltNode> {
  const { manifest, digest } = task.submission;
  if ('problem' in manifest) throw new TypeError('there is nothing to run');
  const cluster = clusterOf(manifest, task.cluster) ?? task.cluster;
  const image = cluster === 'docker' ? (manifest.buildImage ?? goImage) : undefined;
  const programIn = (folder: string): Runnable =>
    manifest.course === undefined
      ? manifestProgram(manifest, {
          directory: folder,
          tag: imageOf(digest),
          runsCommand: cluster === 'process',
        })
      : { kind: 'command', argv: [`./${courseProgram}`], directory: folder, image };
  const node = await gradedNode(cluster, programIn(directory));
  // A replay starts on the grader's machine, which need not be this one.
  const program = programIn(task.kind === 'plan' ? task.replayedFrom : directory);
  const spec: NodeSpec =
    task.simulation === undefined
      ? { ...node.spec, program }
      : { ...node.spec, cluster: 'auto', program: sourceOf(manifest, task.simulation.folder) ?? program };
  return { ...node, spec, program, labSyncsWrites: manifest.course !== undefined };
}

/** A simulation is replayed from the node's source. The reference node has none. */
function sourceOf(manifest: Manifest, folder: string): NodeSpec['program'] | undefined {
  if (manifest.course !== undefined) return { kind: 'course', folder };
  return manifest.simulation && { kind: 'project', folder, manifest };
}

/** Without a program, returns the reference node. */
export function gradedNode(
  cluster: GradingCluster,
  program: Runnable = { kind: 'reference' },
): Promise<BuiltNode> {
  const logLine = (line: string): void => void process.stderr.write(`${line}\n`);
  return buildRunnable({ program, cluster, env: {} }, program, { isUntrusted: true, logLine });
}

/**
 * Returns the cluster kind in which a submission runs, which is `preferred` if possible. A submission that
 * has only an image runs in containers even if processes are preferred. Returns undefined if containers are
 * preferred but the submission has no image.
 */
export function clusterOf(manifest: Manifest, preferred: GradingCluster): GradingCluster | undefined {
  const { command, image, dockerfile, course, reference, mutant } = manifest;
  if (course !== undefined || reference === true || mutant !== undefined) return preferred;
  const contained = image !== undefined || dockerfile !== undefined;
  if (preferred === 'docker') return contained ? 'docker' : undefined;
  return command === undefined ? 'docker' : 'process';
}

/** Like `clusterOf`, but returns `preferred` if the submission cannot run. */
export function clusterFor({ manifest }: SubmissionRecord, preferred: GradingCluster): GradingCluster {
  return 'problem' in manifest ? preferred : (clusterOf(manifest, preferred) ?? preferred);
}
