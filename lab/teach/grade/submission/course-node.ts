/** Turns a student's raft.go from a university course, which comes without a manifest, into a submission. */
import { basename, dirname, join } from 'node:path';
import { storedDigest } from '../../../formats/migrate/submission.ts';
import { readFolder, type FolderEntry } from '../../../support/read-folder.ts';
import { contentDigest } from './content-digest.ts';
import { intendedName, isCalledOld } from '../../../hosts/project/file-names.ts';
import { hasTinyKvModule, type Candidate } from '../../sources/candidates.ts';
import {
  areVersions,
  isGoFile,
  isSkeleton,
  raftName,
  readPackage,
  type GoFile,
} from '../../sources/raft-sources.ts';
import { stageFiles } from './staging.ts';
import { codeDigest } from './student-work.ts';
import { submissionLimits } from '../../../hosts/project/submission-limits.ts';
import type { ManifestProblem } from './submission.ts';

interface CourseChoice {
  readonly directory: string;
  readonly entries: readonly FolderEntry[];
  readonly chosen: Candidate;
  readonly candidates: readonly Candidate[];
  readonly staging: string;
}

interface ProgramNode {
  readonly directory: string;
  readonly digest: string;
  readonly node: { readonly course: string } | ManifestProblem;
  readonly others: readonly string[];
  readonly rivals?: readonly string[];
}

const withoutModule: ManifestProblem = {
  problem:
    'This is a Raft for TinyKV without its module: go.mod and proto/pkg/eraftpb are missing. Put its raft folder into a copy of TinyKV, and grade that.',
  cause: 'lab',
};

/**
 * Returns the folder to grade for a student's raft.go. If that file is misnamed, or its Go package contains
 * duplicate files, the result is a corrected copy of the folder.
 */
export async function courseNode({
  directory,
  entries,
  chosen,
  candidates,
  staging,
}: CourseChoice): Promise<ProgramNode> {
  const main = chosen.entry.path;
  const course = dirname(main);
  const node = chosen.kind === 'tinykv' && !hasTinyKvModule(entries) ? withoutModule : { course };
  const sources = entries.filter(({ path }) => dirname(path) === course && isGoFile(basename(path)));
  const goFiles = await readPackage(directory, sources);
  const copies = copiesAmong(goFiles, main);
  const others = copies.map((path) => `${path} (another version of a file that is graded)`);
  if (copies.length === 0 && basename(main) === raftName)
    return {
      directory,
      digest: storedDigest(await contentDigest(directory, entries), main, candidates),
      node,
      others,
    };
  const files = entries
    .filter(({ path, kind }) => kind !== 'link' && !copies.includes(path))
    .map((entry) => ({ directory, entry, as: entry.path === main ? join(course, raftName) : entry.path }));
  const staged = await stageFiles(files, staging);
  const digest = await contentDigest(staged, await readFolder(staged, submissionLimits));
  return {
    directory: staged,
    digest: storedDigest(digest, main, candidates),
    node,
    others,
    rivals: rivalsAmong(goFiles, copies),
  };
}

/** Returns the copies that have other code than the graded files, and that the student does not call backups. */
function rivalsAmong(files: readonly GoFile[], copies: readonly string[]): string[] {
  const graded = files.filter(({ path }) => !copies.includes(path)).map(({ text }) => codeDigest(text));
  return files
    .filter((file) => !graded.includes(codeDigest(file.text)) && !isSkeleton(file))
    .map(({ path }) => path)
    .filter((path) => !isCalledOld(basename(path)) && !intendedName(basename(path)).endsWith('_test.go'));
}

/**
 * Returns the duplicate files that would break compilation, such as `raft (1).go`, `util copy.go` and
 * `raft_test (1).go`.
 */
function copiesAmong(files: readonly GoFile[], main: string): string[] {
  const order = ({ path }: GoFile): number => (path === main ? 0 : path.length);
  const kept: GoFile[] = [];
  const copies = [];
  for (const file of files.toSorted((a, b) => order(a) - order(b))) {
    const name = basename(file.path);
    if (file.path !== main && (name.endsWith('_test.go') || !name.endsWith('.go'))) continue;
    const isCopy =
      name === raftName ||
      intendedName(name).endsWith('_test.go') ||
      kept.some((candidate) => areVersions(candidate, file));
    if (file.path !== main && isCopy) copies.push(file.path);
    else kept.push(file);
  }
  return copies;
}
