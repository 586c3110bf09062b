/**
 * Reads one student's files and folders as a submission. A read error is recorded as that submission's
 * problem, and does not affect the other students.
 */
import { isUtf8 } from 'node:buffer';
import { hash } from 'node:crypto';
import { existsSync } from 'node:fs';
import { realpath } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { LabError } from '../../../support/lab-error.ts';
import { printableName } from '../../../support/printable-name.ts';
import { fileOf, type ClassEntry, type StudentEntries, type IgnoredEntry } from './class-entries.ts';
import {
  downloadNumber,
  isCalledOld,
  isDockerfile,
  isManifest,
  manifestName,
  someNames,
  stemOf,
} from '../../../hosts/project/file-names.ts';
import { gatherFiles } from './loose-files.ts';
import { raftName } from '../../sources/raft-sources.ts';
import { haveSameFiles } from './same-files.ts';
import { selectNode, unreadable, within } from './select-node.ts';
import type { Reading, SubmissionFiles } from './selection.ts';
import { withoutWork } from './choose-by-content.ts';
import { areOrdered, nameBeforeResubmission } from './lms-names.ts';
import { hasWork, haveSameCode } from './student-work.ts';
import { sourceFile } from '../../../hosts/project/own-folders.ts';
import { nameMax } from '../../../formats/manifest.ts';
import type { Submission } from './submission.ts';

export { isLeftOut, leftOut } from '../../../hosts/project/file-names.ts';

export interface ReadSubmission extends Submission {
  /**
   * The selected manifest, Dockerfile or raft.go, relative to the folder of all submissions. Undefined if there is none.
   */
  readonly selectedFile: string | undefined;
  /**
   * The student's other uploads that were ignored, because they have no Raft code or duplicate the graded
   * one.
   */
  readonly ignored: readonly IgnoredEntry[];
}

/** One upload by a student: a folder, an archive, or a set of loose files. */
interface Attempt extends SubmissionFiles {
  /** The entry that gives the submission its id. */
  readonly entry: ClassEntry;
  readonly used: readonly ClassEntry[];
  /** The loose files that are still as they were handed out. */
  readonly unchanged?: readonly ClassEntry[];
}

/** Maximum length of an id. It becomes part of longer file names, which are limited to 255 bytes. */
const idBytesMax = 200;
const nameBytesKept = 60;

/** Reads the student's newest upload that contains their own Raft implementation. */
export async function readSubmission(
  studentEntries: StudentEntries,
  reading: Reading,
): Promise<ReadSubmission> {
  const attempts: Attempt[] = [];
  for (const entries of attemptsOf(studentEntries)) attempts.push(await readAttempt(entries, reading));
  attempts.sort(byRecency);
  const chosen =
    attempts.find((attempt) => isDecisive(attempt) && attempt.work?.isUnchanged !== true) ??
    attempts.find(isDecisive) ??
    attempts.find(({ selectedFile }) => selectedFile !== undefined) ??
    attempts.find(({ isEmpty }) => !isEmpty) ??
    attempts[0];
  if (chosen === undefined) throw new TypeError(`${studentEntries[0].name} has no attempt`);
  const others = [...chosen.others];
  const ignored: IgnoredEntry[] = [];
  for (const entry of studentEntries.filter((candidate) => !chosen.used.includes(candidate))) {
    const attempt = attempts.find(({ used }) => used.includes(entry));
    if (attempt?.isEmpty === true)
      ignored.push({ name: entry.name, reason: 'contains no node, and the student has another entry' });
    else if (
      attempt?.selectedFile !== undefined &&
      (await haveSameFiles(attempt.directory, chosen.directory))
    )
      ignored.push({ name: entry.name, reason: 'a copy of the graded entry of the same student' });
    else others.push(`${entry.name} (${whyNotSelected(entry, attempts, chosen)})`);
  }
  const { directory, digest, node, selectedFile } = chosen;
  const id = idOf(chosen.entry);
  const manifest =
    'problem' in node || 'name' in node ? node : { name: stemOf(id).slice(0, nameMax), ...node };
  const selection = selectionOf(chosen, others);
  const doubt = doubtAbout(chosen, attempts);
  return {
    id,
    directory,
    digest,
    manifest,
    selectedFile: selectedFile && escapeControls(selectedFile),
    ignored,
    ...(selection.length > 0 && { selection }),
    ...(doubt !== undefined && { doubt: escapeControls(doubt) }),
  };
}

/** Loose files are as recent as their code, whatever report was uploaded later. */
function byRecency(a: Attempt, b: Attempt): number {
  const timeOf = ({ entry, used }: Attempt): string =>
    (used.find((file) => file === entry || sourceFile.test(file.name)) ?? entry).upload?.uploaded ?? '';
  return (
    timeOf(b).localeCompare(timeOf(a)) ||
    ageOf(a) - ageOf(b) ||
    Number(a.isCompleted ?? false) - Number(b.isCompleted ?? false) ||
    downloadNumber(b.entry.name) - downloadNumber(a.entry.name)
  );
}

function ageOf({ entry }: Attempt): number {
  return Number(isCalledOld(entry.upload?.file ?? ''));
}

/** Returns why the student may have meant other files than the chosen ones. */
function doubtAbout(chosen: Attempt, attempts: readonly Attempt[]): string | undefined {
  const { entry, selectedFile, work } = chosen;
  if (work === undefined) return undefined;
  const others = attempts.filter((other) => other !== chosen && (!other.isEmpty || hasFileOf(other, chosen)));
  const isRival = (other: Attempt): boolean => {
    if (other.work === undefined) return work.isUnchanged || byRecency(other, chosen) < 0;
    // A folder that differs from its archive has the instructor's repairs.
    const isSettled =
      stemOf(other.entry.name) === entry.name ||
      (areOrdered(entry.upload, other.entry.upload)
        ? ageOf(other) >= ageOf(chosen)
        : ageOf(other) > ageOf(chosen));
    return !isSettled && isDecisive(other) && hasWork(other) && !haveSameCode(other, chosen);
  };
  const rivals = [...(chosen.rivals ?? []), ...others.filter(isRival).map((other) => other.entry.name)];
  if (rivals.length > 0)
    return `The lab selected ${selectedFile}, but the student may have meant ${someNames(rivals)}.`;
  const fuller = others.find((other) => (other.work?.sources.size ?? 0) > work.sources.size);
  return chosen.isCompleted === true && fuller !== undefined
    ? `The lab selected ${selectedFile}, which may need the further source files in ${fuller.entry.name}.`
    : undefined;
}

/** Whether an upload has a source file that the chosen one has too, such as a corrected helper without its project. */
function hasFileOf({ used }: Attempt, { directory, node }: Attempt): boolean {
  const folders = ['.', 'src', ('course' in node ? node.course : undefined) ?? '.'];
  return used
    .map(({ upload }) => (upload === undefined ? '' : nameBeforeResubmission(upload)))
    .some(
      (name) => sourceFile.test(name) && folders.some((folder) => existsSync(join(directory, folder, name))),
    );
}

/** Returns whether this upload is the one to grade, so that older uploads are not considered. */
function isDecisive({ entry: { kind, upload }, used, selectedFile, node }: Attempt): boolean {
  // An unreadable attempt in Blackboard, Brightspace or Autolab could contain the student's newest code. Do not grade
  // an older upload in its place.
  if (selectedFile === undefined) return 'cause' in node && upload?.batch !== undefined;
  // An upload that consists of only a manifest or a Dockerfile has no code to run.
  const name = upload === undefined ? '' : nameBeforeResubmission(upload);
  return !(kind === 'file' && used.length === 1 && (isManifest(name) || isDockerfile(name)));
}

/**
 * Groups a student's files and folders into uploads, newest first. A folder comes before an archive with the
 * same timestamp, from which it may have been unpacked. Loose files from Blackboard, Brightspace and Autolab
 * form one upload per timestamp or version. All other loose files form a single upload.
 */
function attemptsOf(studentEntries: StudentEntries): readonly StudentEntries[] {
  const timeOf = ({ upload }: ClassEntry): string => upload?.uploaded ?? '';
  const isFolder = ({ kind }: ClassEntry): number => Number(kind === 'folder');
  const newestFirst = studentEntries.toSorted(
    (a, b) => timeOf(b).localeCompare(timeOf(a)) || isFolder(b) - isFolder(a),
  );
  const attempts = Map.groupBy(newestFirst, (entry) => {
    if (entry.kind !== 'file' || entry.upload?.file === '') return entry;
    return entry.upload?.batch ?? 'files';
  });
  return [...attempts.values()].flatMap(([first, ...rest]) =>
    first === undefined ? [] : [[first, ...rest]],
  );
}

async function readAttempt(entries: StudentEntries, reading: Reading): Promise<Attempt> {
  const [entry] = entries;
  try {
    if (entry.kind === 'broken link')
      throw new LabError(
        'environment',
        `${entry.name} is a broken link. Restore its target, and grade again.`,
      );
    if (!entries.every(({ path }) => isUtf8(path)))
      throw new LabError(
        'environment',
        `The name of the submission's ${entry.kind}, ${idOf(entry)}, is not UTF-8 text. Rename the ${entry.kind}, and grade again.`,
      );
    if (entry.kind === 'file') return await readLooseFiles(entries, reading);
    const archive = entry.kind === 'archive' ? await fileOf(entry) : undefined;
    const selection = await (archive === undefined
      ? selectNode(await realpath(entry.path), reading)
      : selectNode(archive.directory, reading, { ...archive.entry, kind: 'file' }));
    return { ...within(entry.name, selection), entry, used: entries };
  } catch (error) {
    return { ...unreadable(entry.path.toString(), error), entry, used: entries };
  }
}

async function readLooseFiles(files: StudentEntries, reading: Reading): Promise<Attempt> {
  const { directory, used, unchanged } = await gatherFiles(files, reading);
  const selection = await selectNode(directory, reading);
  const main = used.get(selection.selectedFile ?? '');
  return {
    ...selection,
    selectedFile: main?.name,
    entry: main ?? files[0],
    used: [...used.values()],
    unchanged,
  };
}

function whyNotSelected(entry: ClassEntry, attempts: readonly Attempt[], chosen: Attempt): string {
  const attempt = attempts.find(({ used }) => used.includes(entry));
  if (attempt?.work?.isUnchanged === true || attempts.some(({ unchanged }) => unchanged?.includes(entry)))
    return withoutWork;
  const problem =
    attempt?.selectedFile === undefined && attempt && 'problem' in attempt.node
      ? attempt.node.problem
      : undefined;
  if (stemOf(entry.name) === chosen.entry.name)
    return problem === undefined
      ? 'it differs from its folder; remove the folder to grade the archive'
      : 'it cannot be compared with its folder';
  if (problem !== undefined) return problem;
  const hasOtherTime = areOrdered(entry.upload, chosen.entry.upload);
  return hasOtherTime ? 'an earlier upload' : 'another upload of the same student';
}

/** Describes which file was selected and which were not. Empty if there was no choice to make. */
function selectionOf(
  { selectedFile, isEmpty, entry }: Attempt,
  others: readonly string[],
): readonly string[] {
  const rest =
    others.length === 0
      ? []
      : [`${isEmpty ? 'Submitted' : 'Not selected'}: ${escapeControls(someNames(others))}`];
  if (selectedFile === undefined) return rest;
  const isRenamed =
    entry.kind !== 'file' && ![manifestName, raftName, 'Dockerfile'].includes(basename(selectedFile));
  return isRenamed || rest.length > 0 ? [`Selected: ${escapeControls(selectedFile)}`, ...rest] : [];
}

/** Escapes control characters, so that a student's file name cannot control the instructor's terminal. */
function escapeControls(text: string): string {
  return text.replaceAll(/[\p{Cc}\p{Zl}\p{Zp}]/gu, (character) => printableName(Buffer.from(character)));
}

export function idOf({ path, name }: ClassEntry): string {
  if (Buffer.byteLength(name) <= idBytesMax) return name;
  const bytes = path.subarray(path.lastIndexOf('/') + 1);
  return `${printableName(bytes.subarray(0, nameBytesKept))}~${hash('sha256', bytes).slice(0, 16)}`;
}
