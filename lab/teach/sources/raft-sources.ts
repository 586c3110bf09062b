/**
 * Recognizes the Go files of a student's Raft implementation for MIT's course or TinyKV. The files are
 * untrusted and are read in the grader's own process, so every regular expression here runs in linear time.
 */
import { readFile } from 'node:fs/promises';
import { basename, join } from 'node:path';
import type { FolderEntry } from '../../support/read-folder.ts';
import { intendedName } from '../../hosts/project/file-names.ts';

export const raftName = 'raft.go';
/**
 * A Go file larger than this is not read. Reading a package also stops once its files exceed this total. This
 * limit and `packageFilesMax` bound the time spent comparing files.
 */
const sourceBytesMax = 2 ** 20;
const packageFilesMax = 100;

export interface GoFile {
  readonly path: string;
  readonly text: string;
}

/** Whether the name is that of a Go file, with or without the `.txt` that Windows hides. */
export function isGoFile(name: string): boolean {
  return /^[^._].*\.go(?:\.txt)?$/is.test(name);
}

/** Reads a Go file. Returns empty text for a symlink, which is not followed, and for an oversized file. */
export async function readGoFile(directory: string, { path, kind, bytes }: FolderEntry): Promise<GoFile> {
  const isRead = kind !== 'link' && bytes <= sourceBytesMax;
  return { path, text: isRead ? await readFile(join(directory, path), 'utf8') : '' };
}

/**
 * Reads the Go files of one folder until a size or count limit is reached. `raft.go` is always read first.
 */
export async function readPackage(directory: string, folder: readonly FolderEntry[]): Promise<GoFile[]> {
  const isMain = ({ path }: FolderEntry): number => Number(basename(path) === raftName);
  const files = [];
  let characters = 0;
  for (const entry of folder.toSorted((a, b) => isMain(b) - isMain(a)).slice(0, packageFilesMax)) {
    if (characters > sourceBytesMax) break;
    const file = await readGoFile(directory, entry);
    characters += file.text.length;
    files.push(file);
  }
  return files;
}

/** Detects the course from the imports: MIT's skeleton imports `labrpc`, and TinyKV's imports `eraftpb`. */
export function skeletonOf({ text }: GoFile): 'mit' | 'tinykv' | undefined {
  if (/["`/]labrpc["`]/.test(text)) return 'mit';
  return /\/proto\/pkg\/eraftpb["`]/.test(text) ? 'tinykv' : undefined;
}

/**
 * Returns whether a file could be a renamed `raft.go`. Such a file is recognized by its imports. The course's
 * test files have the same `labrpc` import, so they are excluded by name.
 */
export function isRaftFile(file: GoFile): boolean {
  const name = intendedName(basename(file.path));
  if (skeletonOf(file) === undefined || name.endsWith('_test.go')) return false;
  if (name === raftName || declaresRaft(file)) return true;
  return /^package raft\b/m.test(file.text) && !/(?:^|[-_])(?:config|server|test|proxy)\.go$/.test(name);
}

export function declaresRaft({ text }: GoFile): boolean {
  return /^type Raft struct\b/m.test(text);
}

/** Returns whether MIT's `RequestVote`, or TinyKV's `becomeFollower`, is still the skeleton's empty stub. */
export function isSkeleton({ text }: GoFile): boolean {
  return /\) (?:RequestVote|becomeFollower)\([^)\n]{0,100}\) \{\s{0,20}\/\/ Your [Cc]ode [Hh]ere[^\n]{0,40}\s{0,20}\}/.test(
    text,
  );
}

/** Whether two files in a package are versions of the same file. Go would refuse to compile them together. */
export function areVersions(first: GoFile, second: GoFile): boolean {
  if ([first, second].some(({ text }) => /^\/\/(?:go:build| \+build) /m.test(text))) return false;
  if (declaresRaft(first) && declaresRaft(second)) return true;
  if (intendedName(basename(first.path)) !== intendedName(basename(second.path))) return false;
  const [ours, theirs] = [declarationsOf(first), declarationsOf(second)];
  return ours.size === 0 || theirs.size === 0 || !ours.isDisjointFrom(theirs);
}

function declarationsOf({ text }: GoFile): ReadonlySet<string> {
  const found = text.matchAll(/^(?:func|type|var|const) (?:\(\w{1,80} \*?(\w{1,80})\) )?(\w+)/gm);
  const names = new Set(found.map(([, receiver = '', name = '']) => `${receiver}.${name}`));
  return names.difference(new Set(['.init', '._']));
}
