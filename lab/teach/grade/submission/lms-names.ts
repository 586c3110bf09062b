/** Parses the file names that learning management systems (LMS) use when they export students' uploads. */
import { isArchive, isDockerfile, isManifest, looseKey, stemOf } from '../../../hosts/project/file-names.ts';
import { isGoFile, raftName } from '../../sources/raft-sources.ts';
import { sortableTime } from './brightspace-time.ts';
import { isNamedRaft } from './starter-files.ts';
import type { Student } from './submission.ts';

export interface Upload {
  readonly system: 'Canvas' | 'Moodle' | 'Blackboard' | 'Brightspace' | 'Autolab';
  /** A key that identifies the student across all of their files. */
  readonly student: string;
  /** The original file name. Empty for Moodle's folders and for files that the LMS generated. */
  readonly file: string;
  /** A string that sorts in upload order. Empty if the name has no time that the lab can read. */
  readonly uploaded: string;
  /** The same for all files that were handed in together, if the LMS shows that. */
  readonly batch: string | undefined;
  readonly owner: Student | undefined;
}

/** The word "attempt" in Blackboard's file names, which Blackboard translates into the course's language. */
const attempt = 'attempt|intento|poging|tentativ[aeo]|versuch|f[oö]rs[öø][gk]|尝试';

const patterns: readonly (readonly [Upload['system'], RegExp])[] = [
  ['Moodle', /^(?<student>.+?)_assignsubmission_[a-z]+(?:_(?<file>.*))?$/s],
  [
    'Blackboard',
    new RegExp(
      String.raw`^(?<student>.+)_(?:${attempt})_(?<uploaded>\d{4}(?:-\d\d){5})(?:\.txt|_(?<file>.+))$`,
      'is',
    ),
  ],
  [
    'Brightspace',
    /^(?<student>\d+-\d+) - (?<person>.+?) ?- (?<time>(?:(?! - ).){0,24}\b20\d\d\b(?:(?! - ).){0,16}\d\d(?:(?! - ).){0,16})(?: - (?<file>.+))?$/s,
  ],
  // `EMAIL_VERSION_FILE`. An address after two numbers is in the name of a file that was uploaded to Canvas.
  ['Autolab', /^(?![^@]*\d_\d+_)(?<student>[^@\s]+@[^@_\s]+)_(?<uploaded>\d{1,4})_(?<file>.+)$/s],
  // With anonymous grading, Canvas omits the student's name and may replace the user id.
  [
    'Canvas',
    /^(?:(?<student>.*?)_)??(?:late_)?(?<user>anon_[a-z\d]{5}|\d+)_(?:(?<uploaded>\d+)_(?<file>.+)|(?:text|link)\.html)$/is,
  ],
];
/**
 * The maximum number of code uploads by one Canvas student. If more file names start with the same student,
 * the match is assumed to be false and the files to belong to different students.
 */
const uploadsMax = 6;
const digitsMax = 20;

function uploadOf(name: string): Upload | undefined {
  for (const [system, pattern] of patterns) {
    const groups: Partial<Record<string, string>> | undefined = pattern.exec(name)?.groups;
    if (groups === undefined) continue;
    const {
      student = '',
      user,
      person = '',
      file = '',
      time,
      uploaded = sortableTime(stemOf(time ?? '')),
    } = groups;
    const key = user === undefined ? student : `${student}_${user}`;
    return {
      system,
      student: key.normalize(),
      file,
      uploaded: uploaded === '' ? '' : uploaded.padStart(digitsMax, '0'),
      batch: system === 'Blackboard' || system === 'Autolab' ? uploaded : time,
      owner: ownerOf(system, key.normalize(), person.normalize()),
    };
  }
  return undefined;
}

/** Finds the name and the id in an upload's `student`. Blackboard's `TASK_USER` is ambiguous with more underscores. */
const ownerPatterns: Readonly<Record<Upload['system'], RegExp>> = {
  Canvas: /^(?<name>.*?)_(?<id>anon_\w+|\d+)$/s,
  Moodle: /^(?<name>.+?)(?:_(?<id>\d+))?$/s,
  Blackboard: /^[^_]+_(?<id>[^_]+)$/,
  Brightspace: /^(?<id>\d+)/,
  Autolab: /^(?<email>.+)$/,
};

function ownerOf(system: Upload['system'], student: string, person: string): Student | undefined {
  const groups: Partial<Record<string, string>> | undefined = ownerPatterns[system].exec(student)?.groups;
  return groups && { name: groups.name ?? person, id: groups.id ?? '', email: groups.email ?? '' };
}

/** Whether the names show which of two uploads is the later one. */
export function areOrdered(first: Upload | undefined, second: Upload | undefined): boolean {
  const times = [first?.uploaded ?? '', second?.uploaded ?? ''];
  return !times.includes('') && times[0] !== times[1];
}

/**
 * Returns the original file name, without the `-1`, `-2` and so on that Canvas appends to a repeated upload.
 */
export function nameBeforeResubmission({ system, file }: Upload): string {
  return system === 'Canvas' ? file.replace(/(?<=.)-\d+(?=(?:\.tar)?(?:\.\w+)?$)/, '') : file;
}

/** Returns the parsed upload for each name that follows the pattern of an LMS. */
export function uploadsAmong(names: readonly string[]): ReadonlyMap<string, Upload> {
  const all = names.flatMap((name) => {
    const upload = uploadOf(name);
    return upload === undefined ? [] : [[name, upload] as const];
  });
  const onCanvas = canvasStudents(
    all.map(([, upload]) => upload).filter(({ system }) => system === 'Canvas'),
  );
  return new Map(all.filter(([, { system, student }]) => system !== 'Canvas' || onCanvas.has(student)));
}

/** Returns how many students have code among these entries, based on the names only. */
export function studentsAmong(names: readonly string[]): number {
  const uploads = [...uploadsAmong(names).values()].filter(
    ({ system, file }) => system !== 'Canvas' || isCode(file),
  );
  const gradescope = names.filter((name) => /^submission_\d+$/.test(name));
  return new Set([...uploads.map(({ student }) => student), ...gradescope]).size;
}

function isCode(file: string): boolean {
  return (
    isArchive(file) ||
    isGoFile(file) ||
    isManifest(file) ||
    isDockerfile(file.replace(/-\d+$/, '')) ||
    isNamedRaft(file)
  );
}

/**
 * Returns the students whose files really come from Canvas, rather than just having Canvas-like names.
 *
 * Canvas names a file NAME_USERID_FILEID_FILE. An unrelated name such as `lab_3_1001_raft.zip` matches that
 * pattern too, and would merge different students into one. This is likely if NAME is the same in all files,
 * so those need more evidence.
 */
function canvasStudents(uploads: readonly Upload[]): ReadonlySet<string> {
  const names = new Set(uploads.map(({ student }) => student.replace(/_\d+$/, '').toLowerCase()));
  const hasOneName = names.size === 1;
  if (hasOneName && !uploads.some(({ file }) => isCode(file))) return new Set();
  const isOneStudent = hasOneName ? mustBeOneStudent : mayBeOneStudent;
  const byStudent = Map.groupBy(uploads, ({ student }) => student);
  return new Set([...byStudent].filter(([, own]) => isOneStudent(own)).map(([student]) => student));
}

/** A student resubmits one file, or uploads two archives, such as the code and a report. */
function mayBeOneStudent(uploads: readonly Upload[]): boolean {
  const solutions = uploads.filter(isWholeSolution);
  const isPair = solutions.length <= 2 && solutions.every(({ file }) => isCode(file));
  return isPair || areResubmissions(solutions);
}

/** Whether the uploads hold only one solution, perhaps in several versions. */
function mustBeOneStudent(uploads: readonly Upload[]): boolean {
  // Canvas would have numbered a second file of the same name.
  if (hasDuplicates(uploads.map(({ file }) => file).filter(isNamedRaft))) return false;
  const solutions = uploads.filter(isWholeSolution);
  if (solutions.length > 0) return areResubmissions(solutions);
  // Without a raft.go, each Go file could be another student's solution.
  return uploads.filter(mayHoldCode).length <= 1;
}

/** A name without an extension is probably a folder. */
function mayHoldCode({ file }: Upload): boolean {
  return isArchive(file) || /\.go$|^[^.]+$/i.test(file);
}

/** An archive, a folder or a raft.go, but no other Go file, which only accompanies one. */
function isWholeSolution(upload: Upload): boolean {
  return mayHoldCode(upload) && (!isGoFile(upload.file) || nameBeforeResubmission(upload) === raftName);
}

/** Whether the uploads are versions of one file, which Canvas has numbered. */
function areResubmissions(uploads: readonly Upload[]): boolean {
  const originals = new Set(uploads.map((upload) => looseKey(nameBeforeResubmission(upload))));
  return (
    uploads.length <= uploadsMax && originals.size <= 1 && !hasDuplicates(uploads.map(({ file }) => file))
  );
}

function hasDuplicates(files: readonly string[]): boolean {
  return new Set(files).size < files.length;
}
