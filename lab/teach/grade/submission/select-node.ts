/**
 * Selects the Raft implementation to grade in a submitted folder, including any archives in that folder. Also
 * records the candidates that were not selected.
 */
import { basename, dirname, join } from 'node:path';
import { LabError, messageOf } from '../../../support/lab-error.ts';
import { FolderError, readFolder, type FolderEntry } from '../../../support/read-folder.ts';
import { courseNode } from './course-node.ts';
import { contentDigest } from './content-digest.ts';
import { isDockerfile, isLeftOut, manifestName } from '../../../hosts/project/file-names.ts';
import {
  findCandidates,
  findDockerfiles,
  ownEntries,
  ranked,
  type Candidate,
} from '../../sources/candidates.ts';
import { studentsAmong } from './lms-names.ts';
import { readManifest } from '../../../hosts/project/read-manifest.ts';
import { chooseByContent } from './choose-by-content.ts';
import type { Reading, SubmissionFiles } from './selection.ts';
import { findStarterFiles, starterNode, type StarterFile } from './starter-node.ts';
import { workIn } from './student-work.ts';
import { submissionLimits } from '../../../hosts/project/submission-limits.ts';
import type { ManifestProblem } from './submission.ts';
import { unpack } from './unpack.ts';
import { readVersions } from './versions.ts';

export const missingManifest: ManifestProblem = {
  problem: `there is no ${manifestName} or Dockerfile in the folder`,
};

/** Maximum depth of nested archives. Some learning management systems wrap a student's archive in another one. */
const nestingMax = 3;
/** Maximum number of archives unpacked per submission, because each may expand to a gigabyte. */
const archivesMax = 6;

interface Search extends Reading {
  readonly nesting: number;
  readonly budget: { archives: number };
}

/**
 * Selects the implementation to grade. Never rejects: a read error is returned in the result's `node` field.
 * @param archive the submitted archive in `directory`, if the submission is an archive and not a folder
 */
export function selectNode(
  directory: string,
  reading: Reading,
  archive?: FolderEntry,
): Promise<SubmissionFiles> {
  const search = { ...reading, nesting: 0, budget: { archives: archivesMax } };
  if (archive !== undefined) return inArchive(directory, archive, search);
  return inFolder(directory, search).catch((error: unknown) => unreadable(directory, error));
}

export function unreadable(directory: string, error: unknown): SubmissionFiles {
  const isExplained = error instanceof FolderError || error instanceof LabError;
  const problem = isExplained ? error.message : `The folder cannot be read: ${messageOf(error)}`;
  const node = error instanceof FolderError ? { problem } : { problem, cause: 'lab' as const };
  return { directory, digest: 'unread', node, selectedFile: undefined, others: [], isEmpty: false };
}

async function inArchive(directory: string, archive: FolderEntry, search: Search): Promise<SubmissionFiles> {
  try {
    search.budget.archives -= 1;
    if (search.nesting >= nestingMax) throw new FolderError('its archives are nested too deeply');
    if (search.budget.archives < 0)
      throw new FolderError(`there are more than ${archivesMax} archives. Submit only one`);
    const content = await unpack(directory, archive, search.staging);
    return await inFolder(content, { ...search, nesting: search.nesting + 1 });
  } catch (error) {
    return unreadable(join(directory, archive.path), error);
  }
}

async function inFolder(directory: string, search: Search): Promise<SubmissionFiles> {
  const entries = await readFolder(directory, submissionLimits, isLeftOut);
  const without = async (node: ManifestProblem, isEmpty = false): Promise<SubmissionFiles> => ({
    directory,
    digest: await contentDigest(directory, entries),
    node,
    selectedFile: undefined,
    others: [],
    isEmpty,
  });
  const topNames = [...new Set(entries.map(({ path }) => path.replace(/\/.*/s, '')))];
  if (!topNames.includes(manifestName) && studentsAmong(topNames) > 1)
    return without({
      problem: `This submission contains the files of ${studentsAmong(topNames)} students. Grade it with a separate grade command, as a folder of submissions.`,
      cause: 'lab',
    });
  const groups = await findCandidates(directory, entries);
  const starterFiles = await findStarterFiles(directory, entries);
  const lone = starterFiles
    .filter(({ isInProject }) => !isInProject)
    .map(({ entry }) => ranked('starter', entry));
  const folder = { directory, entries, candidates: groups.flat(), starterFiles, staging: search.staging };
  const archives = new Map<string, SubmissionFiles>();
  const open = async (candidate: Candidate): Promise<SubmissionFiles> => {
    if (candidate.kind !== 'archive') {
      const node = await nodeAt(candidate, folder);
      return { ...node, work: await workIn(node) };
    }
    const { path } = candidate.entry;
    const inner = archives.get(path) ?? within(path, await inArchive(directory, candidate.entry, search));
    archives.set(path, inner);
    return inner;
  };
  const versions = await readVersions(directory, entries);
  const dockerfiles = findDockerfiles(entries).flat();
  let chosen = await chooseByContent([...groups.flat(), ...lone], open, versions);
  // A Dockerfile counts only if there is no other kind of node, not even in an archive.
  const hasRaft = chosen?.selectedFile !== undefined && !isDockerfile(basename(chosen.selectedFile));
  if (!hasRaft && dockerfiles.length > 0)
    chosen = await chooseByContent([...dockerfiles, ...groups.flat()], open, versions);
  if (chosen !== undefined) return chosen;
  const [only, ...more] = archives.values();
  if (only !== undefined && more.length === 0) return only;
  const empty = await without(missingManifest, true);
  return {
    ...empty,
    others: ownEntries(entries).map(({ path, kind }) => (kind === 'link' ? `${path} (a link)` : path)),
  };
}

interface Folder {
  readonly directory: string;
  readonly entries: readonly FolderEntry[];
  readonly candidates: readonly Candidate[];
  readonly starterFiles: readonly StarterFile[];
  readonly staging: string;
}

async function nodeAt(chosen: Candidate, folder: Folder): Promise<SubmissionFiles> {
  const { directory, entries, starterFiles } = folder;
  const { path } = chosen.entry;
  const found = { selectedFile: path, isEmpty: false, others: [] };
  const file = chosen.kind === 'starter' ? starterFiles.find(({ entry }) => entry.path === path) : undefined;
  if (file !== undefined) return { ...found, ...(await starterNode(file, folder)), isCompleted: true };
  if (chosen.kind !== 'manifest' && chosen.kind !== 'dockerfile')
    return { ...found, ...(await courseNode({ ...folder, chosen })) };
  const root = join(directory, dirname(path));
  const inside = dirname(path) === '.' ? entries : await readFolder(root, submissionLimits, isLeftOut);
  const node =
    chosen.kind === 'dockerfile'
      ? { dockerfile: basename(path) }
      : await readManifest(root, { ...chosen.entry, path: basename(path) });
  return { ...found, directory: root, digest: await contentDigest(root, inside), node };
}

/** Prefixes the paths of a selection with the name of the enclosing folder or archive. */
export function within(name: string, selection: SubmissionFiles): SubmissionFiles {
  const { selectedFile, others, rivals = [] } = selection;
  return {
    ...selection,
    selectedFile: selectedFile && `${name}/${selectedFile}`,
    others: others.map((path) => `${name}/${path}`),
    rivals: rivals.map((path) => `${name}/${path}`),
  };
}
