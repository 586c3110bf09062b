import { randomBytes } from 'node:crypto';
import { chooseCluster, type ChosenCluster, type NodeChoice } from '../../cluster/choose-cluster.ts';
import { courseProgram } from '../../course/write-bridge.ts';
import type { SingleNode } from '../../conformance/runner/node-launcher.ts';
import type { SubmissionRecord, Manifest } from '../submission/submission.ts';
import type { Widening } from './calibration.ts';
import type { GradingCluster } from './task.ts';

const readyTimeoutMs = 10_000;

export interface NodeUnderTest extends ChosenCluster, Pick<SingleNode, 'labSyncsWrites'> {
  readonly choice: NodeChoice;
  /** Extra environment variables for each node. */
  readonly env: Readonly<Record<string, string>>;
}

/**
 * The container image in which a student's raft.go is built. The built node also runs in this image, although
 * any image would do for that.
 */
export const goImage = 'golang:1.26';

/**
 * Returns the image tag for a submission. It depends on the content digest, so each version is built once.
 */
export const imageOf = (digest: string): string => `raft-lab/submission:${digest}`;

/**
 * Returns the options for running a submission's node, including the kind of cluster to run it in.
 * @param directory the folder of the built copy of the submission
 */
export async function nodeUnderTest(
  { manifest, digest }: SubmissionRecord,
  preferred: GradingCluster,
  directory: string,
): Promise<NodeUnderTest> {
  if ('problem' in manifest) throw new TypeError('there is nothing to run');
  const cluster = clusterOf(manifest, preferred) ?? preferred;
  const { command, dockerfile, mutant, course } = manifest;
  if (course !== undefined) {
    const cmd = [`./${courseProgram}`] as const;
    const image = cluster === 'docker' ? (manifest.buildImage ?? goImage) : undefined;
    return { ...(await gradedNode({ cluster, cmd, image, directory }, 'course')), labSyncsWrites: true };
  }
  if (cluster === 'process' && command !== undefined)
    return gradedNode({ cluster, cmd: command, directory }, [command].flat().join(' '));
  const image = dockerfile === undefined ? manifest.image : imageOf(digest);
  return gradedNode({ cluster, image, mutant }, image);
}

/**
 * Returns the node that `choice` describes. A choice without a command or an image means the reference node.
 */
export async function gradedNode(choice: NodeChoice, name?: string): Promise<NodeUnderTest> {
  const chosen = await chooseCluster(
    { ...choice, isUntrusted: true },
    (line) => void process.stderr.write(`${line}\n`),
  );
  return { ...chosen, name: name ?? chosen.name, choice, env: {} };
}

/** Returns the options shared by all clusters that grading starts. */
export function gradedClusterOptions({ factor }: Pick<Widening, 'factor'>) {
  const runId = `grade-${process.pid}-${randomBytes(4).toString('hex')}`;
  return { runId, readyTimeoutMs: readyTimeoutMs * factor };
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
