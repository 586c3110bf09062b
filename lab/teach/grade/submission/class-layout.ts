/**
 * Detects whether a folder holds the submissions of many students (directly or inside a wrapper folder), or
 * is itself a single submission.
 */
import { existsSync } from 'node:fs';
import { readdir } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { usage } from '../../../support/lab-error.ts';
import { FolderError } from '../../../support/read-folder.ts';
import {
  entryAt,
  fileOf,
  listClass,
  type ClassEntries,
  type ClassEntry,
  type StudentEntries,
  type ListOptions,
} from './class-entries.ts';
import {
  intendedName,
  isArchive,
  isBackup,
  isClutter,
  isDockerfile,
  isManifest,
  manifestName,
  someNames,
} from '../../../hosts/project/file-names.ts';
import { studentsAmong } from './lms-names.ts';
import { raftName } from '../../sources/raft-sources.ts';
import { readRoster } from './roster.ts';
import type { Reading } from './selection.ts';
import { isNamedRaft } from './starter-files.ts';
import { unpack } from './unpack.ts';

interface ClassLayout extends ClassEntries {
  /**
   * Explains to the user how the folder was interpreted. Undefined if it directly contains the submissions.
   */
  readonly layoutNote: string | undefined;
}

interface LayoutOptions extends Reading {
  readonly out: string;
  readonly single: boolean;
}

/** Maximum depth to search. Learning management systems and students often wrap folders in more folders. */
const depthMax = 5;
/** The paths of `raft.go` in the repositories of MIT's course and of TinyKV. */
const repositoryPaths = ['src/raft1', 'src/raft', 'raft1', 'raft'].map((folder) => join(folder, raftName));

/** @throws LabError `usage` if there is nothing to grade */
export async function layoutOf(
  directory: string,
  { out, staging, single }: LayoutOptions,
): Promise<ClassLayout> {
  const root = await entryAt(Buffer.from(resolve(directory)));
  const asOne = (layoutNote?: string): ClassLayout => ({ students: [[root]], ignored: [], layoutNote });
  if (single && root.kind !== 'broken link' && root.kind !== 'special') return asOne();
  const options = { out, followsLinks: root.kind !== 'archive' };
  const folder = root.kind === 'archive' ? await unpackClass(root, staging) : resolve(directory);
  const listed = await listClass(folder, options);
  const marker = await singleSubmissionMarker(folder, listed.students);
  if (marker !== undefined)
    return asOne(
      `${directory} is read as one submission, because it has ${marker}. If the folder holds the submissions of several students, move that file elsewhere.`,
    );
  const inner = await classInside(listed, options, staging, 0);
  if (inner !== undefined) return inner;
  if (
    listed.students.some(([{ upload }]) => upload !== undefined) ||
    (await studentsWithNodes(listed.students, isNodeOrDockerfile)).length > 0
  )
    return { ...listed, layoutNote: undefined };
  if (listed.students.length + listed.ignored.length > 0 && !`${out}/`.startsWith(join(folder, '/')))
    return asOne(
      `${directory} is read as one submission, because nothing in it has a ${manifestName}, a Dockerfile or a ${raftName}.`,
    );
  throw usage(
    `${directory} contains no submissions: expected folders or archives, each with a ${manifestName}, a Dockerfile or a raft.go (docs/reference/grading.md).`,
  );
}

async function unpackClass(archive: ClassEntry, staging: string): Promise<string> {
  const { directory, entry } = await fileOf(archive);
  return unpack(directory, entry, staging).catch((error: unknown) => {
    throw error instanceof FolderError
      ? usage(`${error.message} Alternatively, unpack it and pass the folder.`)
      : error;
  });
}

/**
 * Detects a folder that is one student's submission, and returns the name of the file that shows this, such
 * as raft-lab.json. Returns undefined if there is no such file, or if the folder also contains the work of
 * other students.
 */
async function singleSubmissionMarker(
  folder: string,
  students: readonly StudentEntries[],
): Promise<string | undefined> {
  const names = students.flat().map(({ name }) => name);
  if (studentsAmong(names) > 1) return undefined;
  if (names.includes(manifestName)) {
    await refuseTemplate(folder, students);
    return manifestName;
  }
  // A path such as `src/raft/raft.go` suggests that the folder is one student's repository. Ignore this sign
  // if `src` or `raft` is the folder's only entry, so that this subfolder becomes the submission.
  const inRepository =
    students.length > 1 ? repositoryPaths.find((path) => existsSync(join(folder, path))) : undefined;
  const marker = existsSync(join(folder, raftName)) ? raftName : (names.find(isNodeFile) ?? inRepository);
  if (marker === undefined) return ownDockerfile(folder, students);
  const otherStudents = (await studentsWithNodes(students)).filter(
    ([{ name, kind }]) => !isOwn(name) && !isBackup(name) && (kind !== 'file' || marker !== raftName),
  );
  // If the folder has a student's raft.go, one other Raft implementation may be present too. That one is more
  // likely the student's earlier attempt than the work of a second student.
  return otherStudents.length <= (marker === raftName || marker.startsWith('src/') ? 1 : 0)
    ? marker
    : undefined;
}

/** Returns the folder's Dockerfile, unless it may be the instructor's, which lies beside a class. */
async function ownDockerfile(
  folder: string,
  students: readonly StudentEntries[],
): Promise<string | undefined> {
  const dockerfile = (await readdir(folder)).find(isDockerfile);
  if (dockerfile === undefined) return undefined;
  const others = (await studentsWithNodes(students, isNodeOrDockerfile)).filter(
    ([{ name }]) => !isOwn(name) && !isBackup(name) && name !== 'vendor',
  );
  return others.length <= 1 ? dockerfile : undefined;
}

function isOwn(name: string): boolean {
  return isNodeFile(name) || /^(?:src|raft1?|lab\w+-handin\..*)$/.test(name);
}

/** @throws LabError `usage` if a manifest may be the instructor's template, which lies beside a class */
async function refuseTemplate(folder: string, students: readonly StudentEntries[]): Promise<void> {
  const others = (await studentsWithNodes(students))
    .filter(([{ name, kind }]) => kind !== 'file' && !isOwn(name) && !isBackup(name))
    .map(([{ name }]) => name);
  if (others.length > 1)
    throw usage(
      `${folder} has a ${manifestName} beside what may be the work of ${others.length} students: ${someNames(others)}. For a class, move that file and the rest of its project elsewhere. For one student's project, pass --single.`,
    );
}

/**
 * If the folder contains just one subfolder or archive, looks for the students' submissions inside it.
 * Classroom 50 and Gradescope wrap their exports in this way.
 */
async function classInside(
  outer: ClassEntries,
  options: ListOptions,
  staging: string,
  depth: number,
): Promise<ClassLayout | undefined> {
  const [[wrapper, ...duplicates] = [], ...others] = outer.students;
  if (wrapper === undefined || others.length > 0 || wrapper.upload !== undefined || depth === depthMax)
    return undefined;
  if (wrapper.kind !== 'folder' && wrapper.kind !== 'archive') return undefined;
  const inside = { ...options, followsLinks: options.followsLinks && wrapper.kind === 'folder' };
  // A wrapper folder or archive that cannot be opened is treated as a submission, so that the error is
  // reported as that submission's problem.
  const folder =
    wrapper.kind === 'folder'
      ? wrapper.path.toString()
      : await unpackClass(wrapper, staging).catch(() => undefined);
  const listed = folder === undefined ? undefined : await listClass(folder, inside).catch(() => undefined);
  if (
    folder === undefined ||
    listed === undefined ||
    (await singleSubmissionMarker(folder, listed.students)) !== undefined
  )
    return undefined;
  const hasSeveral = async (isNode: IsNode): Promise<boolean> =>
    (await studentsWithNodes(listed.students, isNode)).filter(([{ name }]) => !isBackup(name)).length > 1;
  // The folder holds a class if it has an export's list of students, if the file names identify several
  // students, or if the outermost wrapper folder directly contains several Raft implementations. One
  // Dockerfile beside one Raft is more likely a part of its project.
  const isClass =
    (await readRoster(folder, listed.students)).file !== undefined ||
    studentsAmong(listed.students.flat().map(({ name }) => name)) > 1 ||
    (depth === 0 &&
      wrapper.kind === 'folder' &&
      ((await hasSeveral(isNodeFile)) || (await hasSeveral(isDockerfile))));
  const found = isClass
    ? {
        ...listed,
        layoutNote: `The students' submissions were found in ${wrapper.name}. If ${wrapper.name} is the work of a single student, pass --single.`,
      }
    : await classInside(listed, inside, staging, depth + 1);
  if (found === undefined) return undefined;
  const unpacked = duplicates.map(({ name }) => ({
    name,
    reason: 'the folder of the same name is read instead',
  }));
  return { ...found, ignored: [...outer.ignored, ...unpacked, ...found.ignored] };
}

type IsNode = (name: string) => boolean;

function isNodeFile(name: string): boolean {
  return isManifest(name) || isNamedRaft(name);
}

function isNodeOrDockerfile(name: string): boolean {
  return isNodeFile(name) || isDockerfile(name);
}

/** Returns the students whose file names suggest that they submitted a Raft implementation or an archive. */
async function studentsWithNodes(
  students: readonly StudentEntries[],
  isNode: IsNode = isNodeFile,
): Promise<readonly StudentEntries[]> {
  const found = [];
  for (const studentEntries of students) {
    const [{ kind, path }] = studentEntries;
    const isPacked = studentEntries.some((entry) => entry.kind === 'archive' || entry.kind === 'file');
    if (isPacked || (kind === 'folder' && (await containsNode(path.toString(), depthMax, isNode))))
      found.push(studentEntries);
  }
  return found;
}

async function containsNode(folder: string, depth: number, isNode: IsNode): Promise<boolean> {
  if (depth === 0) return false;
  const all = await readdir(folder, { withFileTypes: true }).catch(() => []);
  const entries = all.filter(({ name }) => !isClutter(name));
  const endsInRaft = (name: string): boolean => isNamedRaft(intendedName(name).replace(/^.*[-_ ]/s, ''));
  if (
    entries.some(
      (entry) => isNode(entry.name) || endsInRaft(entry.name) || (entry.isFile() && isArchive(entry.name)),
    )
  )
    return true;
  for (const entry of entries)
    if (entry.isDirectory() && (await containsNode(join(folder, entry.name), depth - 1, isNode))) return true;
  return false;
}
