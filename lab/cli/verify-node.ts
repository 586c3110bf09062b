/** Decides what `raft-lab verify` tests: the node that the flags name, or the one in a folder. */
import { glob, stat } from 'node:fs/promises';
import { basename, dirname, join, resolve, sep } from 'node:path';
import { argvOf, type NodeChoice } from '../cluster/choose-cluster.ts';
import { imageFor } from '../cluster/docker/images/image-for.ts';
import { clusterKindForSuite } from '../conformance/runner/test-node.ts';
import { rejectOtherNodeFlags } from '../course/choose-node.ts';
import { isArchive, isClutter, manifestName } from '../grade/submission/file-names.ts';
import { findCandidates, type Candidate } from '../grade/submission/find-node.ts';
import { readManifest } from '../grade/submission/read-manifest.ts';
import type { Manifest } from '../grade/submission/submission.ts';
import { labCommand } from '../support/lab-command.ts';
import { usage } from '../support/lab-error.ts';
import type { FolderEntry } from '../support/read-folder.ts';
import { shellWord } from '../support/shell-word.ts';
import { labRoot } from './lab-root.ts';
import { nameNode } from './describe-node.ts';

export interface FoundNode {
  readonly choice: NodeChoice & { readonly cluster: 'docker' | 'process' };
  /** What is tested, for the first line of the output. */
  readonly description: string;
  /** Whether the node may be a student's unfinished work. */
  readonly isCoursework: boolean;
  /** Set if the manifest says how to build the node. */
  readonly project?: { readonly directory: string; readonly manifest: Manifest };
}

const courseNames = { mit: "a Raft for MIT's course", tinykv: 'a Raft for TinyKV' };

export async function findNode(folder: string | undefined, flags: NodeChoice): Promise<FoundNode> {
  const { cluster, cmd, image, mutant, variant, course, hint, adapter } = flags;
  const given = { cluster, cmd, image, mutant, variant, course, hint, adapter };
  const [other] = Object.entries({ course, mutant, variant }).find(([, value]) => value !== undefined) ?? [];
  if (folder !== undefined && other !== undefined)
    throw usage(
      `The folder ${folder} and --${other} both select the node under test. Pass only one of them.`,
    );
  if (course !== undefined) return courseNode(given, course, course);
  if (folder === undefined && (other ?? cmd ?? image) !== undefined) return namedNode(given);
  const directory = await folderAt(folder ?? '.');
  if (cmd !== undefined) return namedNode({ ...given, directory: resolve(directory) });
  const { kind, entry } = await onlyCandidate(directory);
  const place = join(directory, dirname(entry.path));
  if (kind === 'mit' || kind === 'tinykv')
    return courseNode(given, place, `${join(directory, entry.path)}, ${courseNames[kind]}`);
  const manifest = await readManifest(place, { ...entry, path: manifestName });
  if ('problem' in manifest) throw usage(`The manifest in ${resolve(place)} is invalid. ${manifest.problem}`);
  const description = `${manifest.name} (${join(place, manifestName)})`;
  if (manifest.course !== undefined) return courseNode(given, join(place, manifest.course), description);
  return {
    ...manifestNode(given, resolve(place), manifest),
    description,
    isCoursework: adapter === undefined,
  };
}

function inCluster(choice: NodeChoice): FoundNode['choice'] {
  return { ...choice, cluster: clusterKindForSuite(choice.image, choice.cluster) };
}

function namedNode(choice: NodeChoice): FoundNode {
  const adapter = typeof choice.adapter === 'string' ? `, with the adapter ${choice.adapter}` : '';
  return { choice: inCluster(choice), description: `${nameNode(choice)}${adapter}`, isCoursework: false };
}

function courseNode(given: NodeChoice, course: string, description: string): FoundNode {
  rejectOtherNodeFlags(given);
  return { choice: withImage({ ...given, course }, './node'), description, isCoursework: true };
}

/** Adds an image in which the program can run, if the nodes have to run in containers. */
function withImage(choice: NodeChoice, program: string): FoundNode['choice'] {
  const placed = inCluster(choice);
  return placed.cluster === 'docker' ? { ...placed, image: placed.image ?? imageFor(program) } : placed;
}

function manifestNode(
  given: NodeChoice,
  directory: string,
  manifest: Manifest,
): Pick<FoundNode, 'choice' | 'project'> {
  const { command, image, dockerfile, mutant } = manifest;
  const project = { directory, manifest };
  const usesOwnImage =
    image !== undefined && given.image === undefined && inCluster(given).cluster === 'docker';
  if (command !== undefined && !usesOwnImage)
    return { choice: withImage({ ...given, cmd: command, directory }, argvOf(command)[0]), project };
  if (image === undefined && dockerfile === undefined) return { choice: inCluster({ ...given, mutant }) };
  if (given.cluster === 'process')
    throw usage(
      `${join(directory, manifestName)} has no command, so it needs containers. Omit --cluster process.`,
    );
  return { choice: { ...given, cluster: 'docker', image }, ...(image === undefined && { project }) };
}

/** Returns the folder that a path names. The path may also be a file in that folder, such as `raft.go`. */
async function folderAt(path: string): Promise<string> {
  const found = await stat(path).catch(() => undefined);
  if (found === undefined) throw usage(`There is no folder ${path}, or it cannot be read.`);
  if (found.isDirectory()) return path;
  if (basename(path) === manifestName || path.endsWith('.go')) return dirname(path);
  const advice = isArchive(path)
    ? 'Unpack it first.'
    : `If it is your node, use --cmd ${shellWord(resolve(path))}.`;
  throw usage(`${path} is not a folder. ${advice}`);
}

/** The search goes three folders deep, which reaches `src/raft1` in a folder that contains the repository. */
const depths = ['', '*/', '*/*/', '*/*/*/'];
const choicesShown = 5;

/** Finds the node by the rules of grading, which prefer a manifest, `src/raft1`, and anything to a backup. */
async function onlyCandidate(directory: string): Promise<Candidate> {
  const patterns = depths.flatMap((depth) => [`${depth}${manifestName}`, `${depth}*.go`]);
  const entries: FolderEntry[] = [];
  // The lab's examples count only if the user names them. Otherwise one could pass in place of the user's node.
  const isHidden = (path: string): boolean => isExample(join(directory, path)) && !isExample(directory);
  for await (const path of glob(patterns, { cwd: directory, exclude: (name) => isClutter(basename(name)) })) {
    const file = await stat(join(directory, path)).catch(() => undefined);
    if (file?.isFile() === true && !isHidden(path)) entries.push({ path, kind: 'file', bytes: file.size });
  }
  const [[only, ...others] = []] = await findCandidates(directory, entries);
  if (only === undefined) throw usage(nothingFound(directory));
  if (others.length === 0) return only;
  const folders = [only, ...others].map(({ entry }) => join(directory, dirname(entry.path))).toSorted();
  const commands = folders.slice(0, choicesShown).map((path) => `  ${labCommand} verify ${shellWord(path)}`);
  throw usage(
    [`${resolve(directory)} contains ${folders.length} nodes. Name one, such as:`, ...commands].join('\n'),
  );
}

function isExample(path: string): boolean {
  return join(resolve(path), sep).startsWith(join(labRoot, 'examples', sep));
}

function nothingFound(directory: string): string {
  return [
    `There is no node in ${resolve(directory)}, or up to three folders below it. The lab looked for:`,
    `  ${manifestName}   says how to build and start a node; every starter has one`,
    "  raft.go         from MIT's course (it imports labrpc) or from TinyKV (it imports eraftpb)",
    'Name another folder, say how your node starts, or create one:',
    `  ${labCommand} verify --cmd './my-node'`,
    `  ${labCommand} verify --image my-node:latest`,
    `  ${labCommand} new python my-raft`,
  ].join('\n');
}
