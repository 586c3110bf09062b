/** Finds the node in what was handed in: students pack the folder instead of its content, or nothing but a `raft.go`. */
import { readFile } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import type { FolderEntry } from '../../read-folder.ts';
import { isArchive } from './unpack.ts';

export const manifestName = 'raft-lab.json';

/** Folders are relative to the one that was handed in, and `.` is that one. */
export type FoundNode =
  | { readonly kind: 'manifest'; readonly folder: string }
  /** A Raft for MIT's course, without a manifest. */
  | { readonly kind: 'course'; readonly folder: string }
  | { readonly kind: 'archive'; readonly archive: FolderEntry }
  | { readonly kind: 'none'; readonly problem: string };

/** Folders whose content is nobody's own work. macOS adds one to each zip. */
const passedOver = /(?:^|\/)(?:node_modules|vendor|__MACOSX|\.[^/]*)\//;

/** Of several places, the one that is least deep counts. */
export async function findNode(directory: string, entries: readonly FolderEntry[]): Promise<FoundNode> {
  const own = entries.filter(({ path }) => !passedOver.test(path));
  const manifests = leastDeep(own.filter(({ path }) => basename(path) === manifestName));
  if (manifests.length > 0) return oneOf(manifests, 'manifest');
  const rafts = [];
  for (const entry of own)
    if (basename(entry.path) === 'raft.go' && (await isForCourse(directory, entry))) rafts.push(entry);
  if (rafts.length > 0) return oneOf(leastDeep(rafts), 'course');
  const archives = leastDeep(own.filter(({ path, kind }) => kind !== 'link' && isArchive(path)));
  const [archive, ...more] = archives;
  if (archive !== undefined && more.length === 0) return { kind: 'archive', archive };
  if (archive !== undefined) return none(`there are several archives, ${listed(archives)}. Hand in one`);
  return none(`there is no ${manifestName} in the folder`);
}

function oneOf(entries: readonly FolderEntry[], kind: 'manifest' | 'course'): FoundNode {
  const [only, ...more] = entries;
  if (only !== undefined && more.length === 0) return { kind, folder: dirname(only.path) };
  return none(`there are several nodes, ${listed(entries)}. Hand in one`);
}

function none(problem: string): FoundNode {
  return { kind: 'none', problem };
}

const bytesMax = 2 ** 20;

/** The skeleton's network is in the package `labrpc`. */
async function isForCourse(directory: string, { path, kind, bytes }: FolderEntry): Promise<boolean> {
  if (kind === 'link' || bytes > bytesMax) return false;
  return /^\s*(?:import\s+)?"(?:[^"\n]*\/)?labrpc"/m.test(await readFile(join(directory, path), 'utf8'));
}

function leastDeep(entries: readonly FolderEntry[]): readonly FolderEntry[] {
  const depthOf = ({ path }: FolderEntry): number => path.split('/').length;
  const least = Math.min(...entries.map(depthOf));
  return entries.filter((entry) => depthOf(entry) === least);
}

const listedMax = 5;

function listed(entries: readonly FolderEntry[]): string {
  const names = entries.slice(0, listedMax).map(({ path }) => path);
  return `${names.join(', ')}${entries.length > listedMax ? ', …' : ''}`;
}
