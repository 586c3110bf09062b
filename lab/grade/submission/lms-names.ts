/** The names that learning management systems give to the files of a class's download. */
import { isArchive, isManifest } from './file-names.ts';
import { isGoFile, raftName } from './raft-sources.ts';

export interface Upload {
  readonly system: 'Canvas' | 'Moodle' | 'Blackboard';
  /** The same for all files of one student. */
  readonly student: string;
  /** The student's own name for the file; empty for Moodle's folders and for what the system itself wrote. */
  readonly file: string;
  /** Sorts in the order of uploading. */
  readonly uploaded: string;
}

/** Blackboard writes the word in the language of the course. */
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
  // Anonymous grading leaves out the name, and may replace the user's number.
  [
    'Canvas',
    /^(?:(?<student>.*?)_)??(?:late_)?(?<user>anon_[a-z\d]{5}|\d+)_(?:(?<uploaded>\d+)_(?<file>.+)|(?:text|link)\.html)$/is,
  ],
];
/** More nodes than this under one name from Canvas are those of several students. */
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

/** Canvas appends `-1`, `-2` and so on to a file that a student has uploaded before. */
export function nameBeforeResubmission({ system, file }: Upload): string {
  return system === 'Canvas' ? file.replace(/(?<=.)-\d+(?=(?:\.tar)?(?:\.\w+)?$)/, '') : file;
}

/** The entries of a folder that a system has named, by name. */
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

/** The number of students who have code among these entries, going by their names. */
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
 * Canvas's NAME_USER_FILEID_FILE also fits names such as `lab_3_1001_raft.zip`, and to group those would merge a
 * whole class into one student. So if NAME is the same throughout, only resubmissions of one file are grouped.
 */
function canvasStudents(uploads: readonly Upload[]): ReadonlySet<string> {
  const names = new Set(uploads.map(({ student }) => student.replace(/_\d+$/, '').toLowerCase()));
  if (names.size === 1 && !uploads.some(({ file }) => isCode(file))) return new Set();
  const isOneStudent = (own: readonly Upload[]): boolean => {
    // A name without an extension is likely to be a folder's.
    const nodes = own.filter(({ file }) => isArchive(file) || /\.go$|^[^.]+$/i.test(file));
    const whole = nodes.filter((one) => !isGoFile(one.file) || nameBeforeResubmission(one) === raftName);
    const isResubmitted =
      new Set(whole.map(nameBeforeResubmission)).size <= 1 &&
      new Set(whole.map(({ file }) => file)).size === whole.length;
    // Such as the code and a report, each in an archive.
    const isPair = whole.length <= 2 && whole.every(({ file }) => isCode(file));
    return (
      whole.length <= uploadsMax &&
      (names.size > 1 ? isPair || isResubmitted : isResubmitted && (whole.length > 0 || nodes.length <= 1))
    );
  };
  const byStudent = Map.groupBy(uploads, ({ student }) => student);
  return new Set([...byStudent].filter(([, own]) => isOneStudent(own)).map(([student]) => student));
}
