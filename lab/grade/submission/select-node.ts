/**
 * Selects the Raft implementation to grade in a submitted folder, including any archives in that folder. Also
 * records the candidates that were not selected.
 */
import { basename, dirname, join } from 'node:path';
import { LabError, messageOf } from '../../support/lab-error.ts';
import { FolderError, readFolder, type FolderEntry } from '../../support/read-folder.ts';
import { courseNode } from './course-node.ts';
import { contentDigest } from './content-digest.ts';
import { isLeftOut, manifestName, someNames } from '../../prepare/file-names.ts';
import { findCandidates, ownEntries, type Candidate } from '../../prepare/candidates.ts';
import { studentsAmong } from './lms-names.ts';
import { readManifest } from '../../prepare/read-manifest.ts';
import type { Manifest } from '../../formats/manifest.ts';
import { submissionLimits, type ManifestProblem } from './submission.ts';
import { unpack } from './unpack.ts';

export interface Selection {
  /** The folder that is copied and built. */
  readonly directory: string;
  readonly digest: string;
  /**
   * The parsed manifest, or the reason why there is no usable one. A student's raft.go needs no manifest, and
   * `course` is then its folder.
   */
  readonly node: Manifest | { readonly course: string } | ManifestProblem;
  /**
   * The selected manifest or Raft file. The path includes any enclosing archives. Undefined if there is none.
   */
  readonly selectedFile: string | undefined;
  /** The candidates that were not selected, each with the reason if known. */
  readonly others: readonly string[];
  /** True if the folder was read successfully and contains no implementation to grade. */
  readonly isEmpty: boolean;
}

export const missingManifest: ManifestProblem = { problem: `there is no ${manifestName} in the folder` };

/** Maximum depth of nested archives. Some learning management systems wrap a student's archive in another one. */
const nestingMax = 3;
/** Maximum number of archives unpacked per submission, because each may expand to a gigabyte. */
const archivesMax = 6;

interface Search {
  readonly staging: string;
  readonly nesting: number;
  readonly budget: { archives: number };
}

/**
 * Selects the implementation to grade. Never rejects: a read error is returned in the result's `node` field.
 * @param archive the submitted archive in `directory`, if the submission is an archive and not a folder
 */
export function selectNode(directory: string, staging: string, archive?: FolderEntry): Promise<Selection> {
  const search = { staging, nesting: 0, budget: { archives: archivesMax } };
  if (archive !== undefined) return inArchive(directory, archive, search);
  return inFolder(directory, search).catch((error: unknown) => unreadable(directory, error));
}

export function unreadable(directory: string, error: unknown): Selection {
  const isExplained = error instanceof FolderError || error instanceof LabError;
  const problem = isExplained ? error.message : `The folder cannot be read: ${messageOf(error)}`;
  const node = error instanceof FolderError ? { problem } : { problem, cause: 'lab' as const };
  return { directory, digest: 'unread', node, selectedFile: undefined, others: [], isEmpty: false };
}

async function inArchive(directory: string, archive: FolderEntry, search: Search): Promise<Selection> {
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

async function inFolder(directory: string, search: Search): Promise<Selection> {
  const entries = await readFolder(directory, submissionLimits, isLeftOut);
  const without = async (node: ManifestProblem, isEmpty = false): Promise<Selection> => ({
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
  const candidates = groups.flat();
  const failed = new Map<Candidate, Selection>();
  for (const group of groups) {
    const found = new Map<Candidate, Selection | undefined>();
    for (const candidate of group) {
      const inner =
        candidate.kind === 'archive' ? await inArchive(directory, candidate.entry, search) : undefined;
      if (inner === undefined || inner.selectedFile !== undefined) found.set(candidate, inner);
      else failed.set(candidate, inner);
    }
    const paths = [...found.keys()].map(({ entry }) => entry.path);
    // Several candidates rank equally, and any could be the one that the student intended. The submission is
    // therefore left ungraded instead of getting zero points.
    if (found.size > 1)
      return without({
        problem: `there are several nodes, ${someNames(paths)}. Submit only one`,
        cause: 'lab',
      });
    // If an archive could not be read, stop here. Otherwise a less likely file, such as a backup, would be
    // graded in its place.
    if (found.size === 0 && group.some((other) => failed.get(other)?.isEmpty === false)) break;
    for (const [chosen, inner] of found) {
      const rest = candidates.filter((other) => other !== chosen && failed.get(other)?.isEmpty !== true);
      const selection =
        inner === undefined
          ? await nodeAt(directory, entries, chosen, candidates, search)
          : within(chosen.entry.path, inner);
      return { ...selection, others: [...selection.others, ...rest.map(described)] };
    }
  }
  const unread = [...failed.values()].find(({ isEmpty }) => !isEmpty);
  if (unread !== undefined) return unread;
  const [only, ...more] = failed;
  if (only !== undefined && more.length === 0) return within(only[0].entry.path, only[1]);
  const empty = await without(missingManifest, true);
  return {
    ...empty,
    others: ownEntries(entries).map(({ path, kind }) => (kind === 'link' ? `${path} (a link)` : path)),
  };
}

async function nodeAt(
  directory: string,
  entries: readonly FolderEntry[],
  chosen: Candidate,
  candidates: readonly Candidate[],
  { staging }: Search,
): Promise<Selection> {
  const { path } = chosen.entry;
  const found = { selectedFile: path, isEmpty: false };
  if (chosen.kind !== 'manifest')
    return { ...found, ...(await courseNode({ directory, entries, chosen, candidates, staging })) };
  const root = join(directory, dirname(path));
  const inside = dirname(path) === '.' ? entries : await readFolder(root, submissionLimits, isLeftOut);
  const node = await readManifest(root, { ...chosen.entry, path: basename(path) });
  return { ...found, directory: root, digest: await contentDigest(root, inside), node, others: [] };
}

/** Prefixes the paths of a selection with the name of the enclosing folder or archive. */
export function within(name: string, selection: Selection): Selection {
  const { selectedFile, others } = selection;
  return {
    ...selection,
    selectedFile: selectedFile && `${name}/${selectedFile}`,
    others: others.map((path) => `${name}/${path}`),
  };
}

function described({ entry, flaw }: Candidate): string {
  return flaw === undefined ? entry.path : `${entry.path} (${flaw})`;
}
