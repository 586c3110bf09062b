import { randomBytes } from 'node:crypto';
import { chooseCluster, type ChosenCluster, type NodeChoice } from '../../cluster/choose-cluster.ts';
import { courseProgram } from '../../course/lay-course.ts';
import type { LoneNode } from '../../conformance/runner/lone-nodes.ts';
import type { SubmissionRecord, Manifest } from '../submission/submission.ts';
import type { Widening } from './calibration.ts';
import type { ClusterWish } from './task.ts';

const readyTimeoutMs = 10_000;

export interface NodeUnderTest extends ChosenCluster, Pick<LoneNode, 'labSyncsWrites'> {
  readonly choice: NodeChoice;
  /** Environment variables of each node, beside the lab's own. */
  readonly env: Readonly<Record<string, string>>;
}

/** Builds a Raft for MIT's course in a container, and runs it: any image could do that. */
export const goImage = 'golang:1.26';

/** The tag of a submission's own image. Its content decides, so that it is built once. */
export const imageOf = (digest: string): string => `raft-lab/submission:${digest}`;

/**
 * The node of a submission, in a cluster that can run it.
 * @param directory the copy in which the submission was built
 */
export async function nodeUnderTest(
  { manifest, digest }: SubmissionRecord,
  wish: ClusterWish,
  directory: string,
): Promise<NodeUnderTest> {
  if ('problem' in manifest) throw new TypeError('there is nothing to run');
  const cluster = clusterOf(manifest, wish) ?? wish;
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

/** Without a command or an image, the choice is the lab's own node. */
export async function gradedNode(choice: NodeChoice, name?: string): Promise<NodeUnderTest> {
  const chosen = await chooseCluster(
    { ...choice, isStrangers: true },
    (line) => void process.stderr.write(`${line}\n`),
  );
  return { ...chosen, name: name ?? chosen.name, choice, env: {} };
}

/** Options that all clusters of a grading share. */
export function gradedClusterOptions({ factor }: Pick<Widening, 'factor'>) {
  const runId = `grade-${process.pid}-${randomBytes(4).toString('hex')}`;
  return { runId, readyTimeoutMs: readyTimeoutMs * factor };
}

/**
 * The cluster for a submission: the wanted one if the submission can run there, otherwise the other one;
 * undefined if it can run in neither.
 */
export function clusterOf(manifest: Manifest, wish: ClusterWish): ClusterWish | undefined {
  const { command, image, dockerfile, course, reference, mutant } = manifest;
  if (course !== undefined || reference === true || mutant !== undefined) return wish;
  const contained = image !== undefined || dockerfile !== undefined;
  if (wish === 'docker') return contained ? 'docker' : undefined;
  return command === undefined ? 'docker' : 'process';
}

/** As `clusterOf`, and the wanted one for a submission that cannot run. */
export function clusterFor({ manifest }: SubmissionRecord, wish: ClusterWish): ClusterWish {
  return 'problem' in manifest ? wish : (clusterOf(manifest, wish) ?? wish);
}
