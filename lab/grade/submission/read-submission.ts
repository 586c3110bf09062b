/**
 * Reads any folder or archive as a submission. A mistake there is its author's, and the rest of the class is
 * graded all the same.
 */
import { isUtf8 } from 'node:buffer';
import { hash } from 'node:crypto';
import { lstat, readFile, realpath } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { decodeText, TextError } from 'porcupine-ts';
import { LocatedDocument, problemLines } from '../../plan/located-document.ts';
import { printableName } from '../../printable-name.ts';
import { FolderError, readFolder, type FolderEntry } from '../../read-folder.ts';
import { contentDigest } from './content-digest.ts';
import { findNode, manifestName } from './find-node.ts';
import {
  submissionLimits,
  manifestSchema,
  nameMax,
  type ManifestProblem,
  type Submission,
} from './submission.ts';
import { LabError, messageOf } from '../../lab-error.ts';
import { unpack, withoutEnding } from './unpack.ts';

/** Two lines are usual. */
const manifestBytesMax = 16 * 1_024;
/** The folder's name becomes part of longer ones, which have 255 bytes. */
const idBytesMax = 200;
const nameBytesKept = 60;

/** Folders that tools leave behind; they are no part of a submission. */
export const leftOut: readonly string[] = ['.git', '__pycache__'];

export function isLeftOut(name: string): boolean {
  return leftOut.includes(name);
}

/** Some systems pack what was packed already. */
const archivesMax = 3;

/**
 * A link to a folder is as good as the folder.
 * @param unpacked the place for the content of archives
 */
export async function readSubmission(path: Buffer, unpacked: string): Promise<Submission> {
  const id = idOf(Buffer.from(basename(path.toString('latin1')), 'latin1'));
  const unread = (problem: ManifestProblem): Submission => ({
    id,
    directory: path.toString(),
    digest: 'unread',
    manifest: problem,
  });
  if (!isUtf8(path))
    return unread({
      problem: `The name of the submission's folder, ${id}, is not UTF-8 text. Rename the folder, and grade again.`,
      cause: 'lab',
    });
  /** @param archives those around this folder */
  const readIn = async (directory: string, archives: number): Promise<Submission> => {
    const entries = await readFolder(directory, submissionLimits, isLeftOut);
    const node = await findNode(directory, entries);
    if (node.kind === 'archive' && archives < archivesMax)
      return readIn(await unpack(directory, node.archive, unpacked), archives + 1);
    if (node.kind === 'manifest' && node.folder !== '.')
      return readIn(join(directory, node.folder), archives);
    const digest = await contentDigest(directory, entries);
    const about = { id, directory, digest };
    switch (node.kind) {
      case 'manifest':
        return { ...about, manifest: await readManifest(directory, entries) };
      case 'course':
        return { ...about, manifest: { name: withoutEnding(id).slice(0, nameMax), course: node.folder } };
      case 'archive':
        return { ...about, manifest: { problem: 'there are only archives in its archives' } };
      case 'none':
        return { ...about, manifest: { problem: node.problem } };
    }
  };
  try {
    const directory = await realpath(path.toString());
    const stats = await lstat(directory);
    if (stats.isDirectory()) return await readIn(directory, 0);
    const archive = { path: basename(directory), kind: 'file', bytes: stats.size } as const;
    return await readIn(await unpack(dirname(directory), archive, unpacked), 1);
  } catch (error) {
    if (error instanceof FolderError) return unread({ problem: error.message });
    if (error instanceof LabError) return unread({ problem: error.message, cause: 'lab' });
    return unread({ problem: `The folder cannot be read: ${messageOf(error)}`, cause: 'lab' });
  }
}

function idOf(name: Buffer): string {
  const id = printableName(name);
  if (Buffer.byteLength(id) <= idBytesMax) return id;
  return `${printableName(name.subarray(0, nameBytesKept))}~${hash('sha256', name).slice(0, 16)}`;
}

async function readManifest(
  directory: string,
  entries: readonly FolderEntry[],
): Promise<Submission['manifest']> {
  const entry = entries.find(({ path }) => path === manifestName);
  if (entry === undefined) throw new TypeError(`${directory} has no ${manifestName}`);
  if (entry.kind === 'link')
    return { problem: `${manifestName} is a link, and links are not followed. Hand in the file itself.` };
  if (entry.bytes > manifestBytesMax)
    return {
      problem: `${manifestName} has ${entry.bytes} bytes, and may have ${manifestBytesMax}. Its fields are described in docs/grading.md.`,
    };
  let text;
  try {
    text = decodeText(await readFile(join(directory, manifestName)), manifestName);
  } catch (error) {
    if (error instanceof TextError) return { problem: error.message };
    throw error;
  }
  const parsed = new LocatedDocument(text).parse(manifestSchema);
  return 'data' in parsed ? parsed.data : { problem: problemLines(manifestName, parsed.problems) };
}
