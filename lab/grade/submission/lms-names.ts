/** Parses the file names that learning management systems (LMS) use when they export students' uploads. */
import { isArchive, isManifest } from '../../prepare/file-names.ts';
import { isGoFile, raftName } from '../../prepare/raft-sources.ts';

export interface Upload {
  readonly system: 'Canvas' | 'Moodle' | 'Blackboard';
  /** A key that identifies the student across all of their files. */
  readonly student: string;
  /** The original file name. Empty for Moodle's folders and for files that the LMS generated. */
  readonly file: string;
  /** A string that sorts in upload order. */
  readonly uploaded: string;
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
    const { student = '', user, file = '', uploaded = '' } = groups;
    const key = user === undefined ? student : `${student}_${user}`;
    return { system, student: key.normalize(), file, uploaded: uploaded.padStart(digitsMax, '0') };
  }
  return undefined;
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
  return isArchive(file) || isGoFile(file) || isManifest(file);
}

/**
 * Returns the students whose files really come from Canvas, rather than just having Canvas-like names.
 *
 * Canvas names a file NAME_USERID_FILEID_FILE. An unrelated name such as `lab_3_1001_raft.zip` matches that
 * pattern too, and would merge different students into one. This is likely if NAME is the same in all files.
 * Then files count as one student's only if they are resubmissions of the same file.
 */
function canvasStudents(uploads: readonly Upload[]): ReadonlySet<string> {
  const names = new Set(uploads.map(({ student }) => student.replace(/_\d+$/, '').toLowerCase()));
  if (names.size === 1 && !uploads.some(({ file }) => isCode(file))) return new Set();
  const isOneStudent = (own: readonly Upload[]): boolean => {
    // A name without an extension is probably a folder.
    const nodes = own.filter(({ file }) => isArchive(file) || /\.go$|^[^.]+$/i.test(file));
    const whole = nodes.filter(
      (upload) => !isGoFile(upload.file) || nameBeforeResubmission(upload) === raftName,
    );
    const isResubmitted =
      new Set(whole.map(nameBeforeResubmission)).size <= 1 &&
      new Set(whole.map(({ file }) => file)).size === whole.length;
    // A student may upload two archives, such as the code and a report.
    const isPair = whole.length <= 2 && whole.every(({ file }) => isCode(file));
    return (
      whole.length <= uploadsMax &&
      (names.size > 1 ? isPair || isResubmitted : isResubmitted && (whole.length > 0 || nodes.length <= 1))
    );
  };
  const byStudent = Map.groupBy(uploads, ({ student }) => student);
  return new Set([...byStudent].filter(([, own]) => isOneStudent(own)).map(([student]) => student));
}
