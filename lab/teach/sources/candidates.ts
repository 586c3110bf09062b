/** Finds and ranks the files in a folder that could define the student's node. */
import { basename, dirname, join } from 'node:path';
import type { FolderEntry } from '../../support/read-folder.ts';
import {
  intendedName,
  isArchive,
  isBackup,
  isClutter,
  isDockerfile,
  isManifest,
  manifestName,
} from '../../hosts/project/file-names.ts';
import {
  declaresRaft,
  isGoFile,
  isRaftFile,
  isSkeleton,
  raftName,
  readPackage,
  skeletonOf,
  type GoFile,
} from './raft-sources.ts';

export interface Candidate {
  /**
   * What the file is. `mit` and `tinykv` mean a student's raft.go for that course, which needs no manifest.
   * `starter` means a starter's own file without its project, and `dockerfile` a Dockerfile without a manifest.
   */
  readonly kind: 'manifest' | 'mit' | 'tinykv' | 'dockerfile' | 'archive' | 'starter';
  readonly entry: FolderEntry;
  /**
   * Ranks this file against the others that could define the node. Ranks are compared element by element, and
   * the file with the lowest rank is graded.
   */
  readonly rank: readonly number[];
  /** Why this candidate is less preferred than others, if its name or content gives a reason. */
  readonly flaw: 'a backup' | 'the unchanged skeleton' | undefined;
}

const kindOrder = [
  'manifest',
  'raft',
  'renamed manifest',
  'renamed raft',
  'dockerfile',
  'archive',
  'starter',
] as const;
/** Folders in order of preference. MIT's course uses `src/raft1` since 2025, and used `src/raft` before. */
const courseFolders = [/(?:^|\/)src\/raft1$/, /(?:^|\/)src\/raft$/, /(?:^|\/)raft1$/, /(?:^|\/)raft$/, /^/];

/** Returns the student's own files, without dependencies and hidden files. */
export function ownEntries(entries: readonly FolderEntry[]): readonly FolderEntry[] {
  return entries.filter(({ path }) => !path.split('/').some((name) => isClutter(name) || name === 'vendor'));
}

/** Resolves with groups of equally good candidates, the best group first. */
export async function findCandidates(
  directory: string,
  entries: readonly FolderEntry[],
): Promise<readonly (readonly Candidate[])[]> {
  const own = ownEntries(entries);
  const all = [
    ...own.filter(({ path }) => isManifest(basename(path))).map((entry) => ranked('manifest', entry)),
    ...(await raftsIn(directory, own)),
    ...own
      .filter(({ path, kind }) => kind !== 'link' && isArchive(path))
      .map((entry) => ranked('archive', entry)),
  ];
  return inGroups(all);
}

/** Like `findCandidates`, for a folder that has no other node. Many projects have a Dockerfile for another purpose. */
export function findDockerfiles(entries: readonly FolderEntry[]): readonly (readonly Candidate[])[] {
  const files = ownEntries(entries).filter(({ path }) => isDockerfile(basename(path)));
  return inGroups(files.map((entry) => ranked('dockerfile', entry)));
}

function inGroups(candidates: readonly Candidate[]): readonly (readonly Candidate[])[] {
  return [...Map.groupBy(candidates.toSorted(byRank), ({ rank }) => rank.join()).values()];
}

export function byRank(a: Candidate, b: Candidate): number {
  return a.rank.map((value, at) => value - (b.rank[at] ?? 0)).find((gap) => gap !== 0) ?? 0;
}

export function ranked(kind: Candidate['kind'], entry: FolderEntry, isUnchanged = false): Candidate {
  const names = entry.path.split('/');
  const backups = (kind === 'archive' ? names : names.slice(0, -1)).filter(isBackup).length;
  const isRaft = kind === 'mit' || kind === 'tinykv';
  const what = isRaft ? 'raft' : kind;
  const isExact = [manifestName, raftName].includes(basename(entry.path));
  const order = kindOrder.indexOf(
    (what === 'manifest' || what === 'raft') && !isExact ? `renamed ${what}` : what,
  );
  const place = isRaft ? courseFolders.findIndex((pattern) => pattern.test(dirname(entry.path))) : 0;
  const skeleton = isUnchanged ? 'the unchanged skeleton' : undefined;
  return {
    kind,
    entry,
    flaw: backups > 0 ? 'a backup' : skeleton,
    rank: [backups, Number(isUnchanged), order, place, names.length],
  };
}

/** Returns one candidate for each folder that contains a Raft implementation in Go. */
async function raftsIn(directory: string, entries: readonly FolderEntry[]): Promise<Candidate[]> {
  const sources = entries.filter(({ path }) => isGoFile(basename(path)) && !path.endsWith('_test.go'));
  const folders = [...Map.groupBy(sources, ({ path }) => dirname(path)).values()];
  const search = async (some: readonly (readonly FolderEntry[])[]): Promise<Candidate[]> => {
    const found = [];
    for (const folder of some) found.push(await raftOf(directory, folder));
    return found.filter((candidate) => candidate !== undefined);
  };
  // A course repository has hundreds of Go files, so first search only folders with "raft" in a file name.
  const named = await search(
    folders.filter((folder) => folder.some(({ path }) => /raft/i.test(basename(path)))),
  );
  return named.length > 0 ? named : search(folders);
}

async function raftOf(directory: string, folder: readonly FolderEntry[]): Promise<Candidate | undefined> {
  const files = await readPackage(directory, folder);
  const skeletons = files.map(skeletonOf);
  const kind = (['mit', 'tinykv'] as const).find((candidate) => skeletons.includes(candidate));
  const main = mainFile(files);
  const entry = folder.find(({ path }) => path === main?.path);
  return kind && main && entry && ranked(kind, entry, isSkeleton(main));
}

/**
 * Picks the main file of a Go package. The first choice is `raft.go`. The second is the highest-numbered
 * duplicate, such as `raft (2).go`. The third is any file that declares the type `Raft`. The course's
 * unchanged skeleton file is picked only if there is nothing else.
 */
function mainFile(files: readonly GoFile[]): GoFile | undefined {
  const exact = files.filter(({ path, text }) => basename(path) === raftName && text !== '');
  const others = files
    .filter(isRaftFile)
    .toSorted((a, b) => b.path.localeCompare(a.path, 'en', { numeric: true }));
  const versions = [
    ...exact,
    ...others.filter(({ path }) => intendedName(basename(path)) === raftName),
    ...others.filter(declaresRaft),
  ];
  return versions.find((file) => !isSkeleton(file)) ?? versions[0] ?? others[0];
}

/** Whether a TinyKV submission includes the Go module that defines its Raft messages (`eraftpb`). */
export function hasTinyKvModule(entries: readonly FolderEntry[]): boolean {
  const paths = entries.map(({ path }) => path);
  const roots = paths.filter((path) => basename(path) === 'go.mod').map((path) => dirname(path));
  const folders = new Set(paths.map((path) => dirname(path)));
  return roots.some((root) => folders.has(join(root, 'proto/pkg/eraftpb')));
}
