import { realpath } from 'node:fs/promises';
import { basename, dirname, join, relative, resolve } from 'node:path';
import { usage } from '../../../support/lab-error.ts';
import { inParallel } from '../../../support/in-parallel.ts';
import { outputFolders, type StudentEntries, type IgnoredEntry } from './class-entries.ts';
import { layoutOf } from './class-layout.ts';
import { idOf, readSubmission, type ReadSubmission } from './read-submission.ts';
import { explainUnused, readRoster, studentsOf } from './roster.ts';
import { studentKey } from './versions.ts';
import { shareOf, type Share } from './share.ts';
import type { Student, Submission } from './submission.ts';

export interface ClassOptions {
  /** The output folder. It may be inside the folder of submissions, but not inside any one submission. */
  readonly out: string;
  /** The folder for unpacked archives and collected loose files; `unpacked` in `out` by default. */
  readonly staging?: string;
  /** If set, only this share of the submissions is read, such as the second of eight. */
  readonly share?: Share | undefined;
  /** Treat the folder as one submission, regardless of its layout. */
  readonly single?: boolean | undefined;
}

export interface FoundClass {
  /** Sorted by name. */
  readonly submissions: readonly ReadSubmission[];
  /** The files and folders of all students, including those of other shares. */
  readonly uploads: readonly { readonly id: string; readonly path: string; readonly isInShare: boolean }[];
  /** The students whom the export lists, but for whom it has no submission. */
  readonly absent: readonly Student[];
  /** Every file or folder that does not belong to any submission. */
  readonly ignored: readonly IgnoredEntry[];
  /**
   * Groups of files or folders whose names are so similar that they may belong to one student. Each file or
   * folder is still graded separately.
   */
  readonly lookalikes: readonly (readonly string[])[];
  /**
   * Explains to the user how the folder was interpreted. Undefined if it directly contains the submissions.
   */
  readonly layoutNote: string | undefined;
}

const whole: Share = { number: 1, of: 1 };
/**
 * The maximum number of submissions that are read at once. A process may be limited to about a thousand open
 * files.
 */
const readAtOnceMax = 32;

/** Resolves the links in an absolute path, whose last folders need not exist yet. */
function withoutLinks(path: string): Promise<string> {
  return realpath(path).catch(async () => join(await withoutLinks(dirname(path)), basename(path)));
}

/**
 * Finds each student's submission in a folder or an archive (docs/reference/grading.md).
 * @throws LabError `usage` if there is nothing to grade
 */
export async function readClass(directory: string, options: ClassOptions): Promise<FoundClass> {
  const out = resolve(options.out);
  const { staging = join(out, 'unpacked'), share = whole, single = false } = options;
  const { folder, students, ignored, layoutNote } = await layoutOf(directory, { out, staging, single });
  const roster = await readRoster(folder, students);
  const submissions = await inParallel(
    shareOf(students, share),
    readAtOnceMax,
    async (studentEntries): Promise<ReadSubmission> => {
      const submission = await readSubmission(studentEntries, { staging });
      const owners = await studentsOf(studentEntries, roster);
      return owners.length === 0 ? submission : { ...submission, students: owners };
    },
  );
  // A submission's directory has no links.
  const realOut = await withoutLinks(out);
  const enclosing = submissions.find(
    (submission) => !relative(submission.directory, realOut).startsWith('..'),
  );
  if (enclosing !== undefined)
    throw usage(
      `${options.out} is inside the submission ${enclosing.id}. Choose another output folder with --out.`,
    );
  const inputs = [
    await withoutLinks(resolve(directory)),
    ...submissions.map((submission) => submission.directory),
  ];
  const outputs = await Promise.all(outputFolders.map((name) => withoutLinks(join(out, name))));
  const taken = outputFolders.find((_, at) =>
    inputs.some((path) => `${path}/`.startsWith(`${outputs[at]}/`)),
  );
  if (taken !== undefined)
    throw usage(
      `${join(options.out, taken)} contains submitted files, but the lab writes its own files there. Choose another output folder with --out.`,
    );
  const own = new Set(shareOf(students, share).flat());
  const alike = [...lookalikesAmong(students), ...withSameStudent(submissions)];
  return {
    submissions,
    uploads: students
      .flat()
      .map((entry) => ({ id: idOf(entry), path: entry.path.toString(), isInShare: own.has(entry) })),
    absent: roster.absent,
    layoutNote,
    lookalikes: [...new Map(alike.map((names) => [names.join('/'), names])).values()],
    ignored: [...explainUnused(ignored, roster), ...submissions.flatMap((submission) => submission.ignored)],
  };
}

/** Like `readClass`, but returns only the submissions. */
export async function findSubmissions(
  directory: string,
  out: string,
  share?: Share,
): Promise<readonly Submission[]> {
  return (await readClass(directory, { out, share })).submissions;
}

function lookalikesAmong(students: readonly StudentEntries[]): readonly (readonly string[])[] {
  const names = students.map(([{ name }]) => name);
  return [...Map.groupBy(names, studentKey).values()].filter((alike) => alike.length > 1);
}

function withSameStudent(submissions: readonly Submission[]): readonly (readonly string[])[] {
  const credits = submissions.flatMap(({ id, students = [] }) =>
    students.map((student) => ({ id, student })),
  );
  return [...Map.groupBy(credits, ({ student }) => JSON.stringify(student)).values()]
    .filter((same) => same.length > 1)
    .map((same) => same.map(({ id }) => id));
}
