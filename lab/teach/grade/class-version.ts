/**
 * Keeps the versions of the lab apart. A test can change under the same name, and so can the formula. So only the
 * version that graded a class tests and scores it, and any other shows the grades that were recorded.
 */
import { readFile, stat } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { gradesInGradebook, unsignedJobs } from '../../formats/migrate/unrecorded-grades.ts';
import { someNames } from '../../hosts/project/file-names.ts';
import { messageOf, usage, type LabError } from '../../support/lab-error.ts';
import { gradedSoFar, waiversIn } from './class-rubric.ts';
import { recordOf } from './review/recorded-grade.ts';
import { reviewedGrade } from './review/reviewed-grade.ts';
import {
  classOutlineSchema,
  describeVersion,
  ownVersion,
  type GradedClass,
  type GradesLine,
} from './work/journal-lines.ts';
import { journalName } from './work/journal.ts';

type Requested = Pick<GradedClass, 'rubric' | 'cluster'>;

/** Returns the version that has graded into `out`, unless it is this one, or there is no result yet. */
export async function otherVersionIn(out: string): Promise<{ readonly lab: string | undefined } | undefined> {
  const { outline, grades } = await gradedSoFar(out);
  const lab = outline?.lab;
  if (lab === ownVersion()) return undefined;
  const isBegun =
    grades?.grades.some(({ finished }) => finished) === true || (await jobsOf(lab, out)).length > 0;
  return isBegun ? { lab } : undefined;
}

async function jobsOf(lab: string | undefined, out: string) {
  const { outline, otherJobs } = await gradedSoFar(out);
  if (outline !== undefined || otherJobs.length > 0) return otherJobs.filter((job) => job.lab === lab);
  return unsignedJobs(await readFile(join(out, journalName), 'utf8').catch(() => ''));
}

function refusal(out: string, lab: string | undefined, why: string): LabError {
  return usage(
    `${out} was graded by ${describeVersion(lab)}, and this is ${ownVersion()}. ${why} Use the other version, or add --regrade to grade the whole class with this one.`,
  );
}

/**
 * Reads the grades of a folder that another version has graded.
 * @param requested stands in for a class that the journal does not record
 * @throws LabError `usage` if it has no grades that can be trusted
 */
export async function recordedGrades(out: string, requested?: Requested): Promise<GradesLine> {
  const { outline, storedClass, grades, isCutOff } = await gradedSoFar(out);
  if (grades !== undefined) return grades;
  const lab = outline?.lab;
  if (lab !== undefined) throw refusal(out, lab, 'Its grading record is unfinished or damaged.');
  const [journal, gradebook] = [join(out, journalName), join(out, 'grades.csv')];
  try {
    if (isCutOff) throw new Error(`the last lines of ${journal} have no valid signature`);
    for (const path of [journal, gradebook]) await requireOwnFile(path);
    const described = outline ?? (requested && classOutlineSchema.parse(requested));
    if (described === undefined) throw new Error(`${journal} does not record its class`);
    const nobody = { id: '', digest: '', manifest: { problem: '' } };
    const parts = requested === undefined ? [] : recordOf(reviewedGrade(requested, nobody, new Map())).parts;
    const stored = { gradebook: await readFile(gradebook, 'utf8'), storedClass, parts };
    return { class: described, grades: gradesInGradebook({ ...stored, jobs: await jobsOf(lab, out) }) };
  } catch (error) {
    throw refusal(out, lab, `Its grades cannot be taken from ${gradebook}: ${messageOf(error)}.`);
  }
}

/** No signature protects such a file. */
async function requireOwnFile(path: string): Promise<void> {
  const owners = [0, process.getuid?.(), Number(process.env.SUDO_UID)];
  const everybody = 0o002;
  // In a sticky folder such as /tmp, other users cannot replace the file.
  const sticky = 0o1000;
  const [folder, file] = [await stat(dirname(path)), await stat(path)];
  const isOpen = (file.mode & everybody) !== 0 || (folder.mode & (everybody | sticky)) === everybody;
  if (isOpen || ![folder, file].every(({ uid }) => owners.includes(uid)))
    throw new Error(
      `another user can write ${path}, so it may be forged. If you trust it, copy the folder to where only you can write`,
    );
}

/** @throws LabError `usage` if the recorded grades are not those that the command asks for */
export function requireSameClass(
  { class: recorded, grades }: GradesLine,
  { rubric, cluster, submissions }: GradedClass,
  out: string,
): void {
  const choices = (outline: GradesLine['class']): unknown[] => [
    outline.cluster,
    new Set(outline.rubric.parts.map(({ name }) => name)),
    new Set(waiversIn(outline)),
  ];
  if (!isDeepStrictEqual(choices(recorded), choices(classOutlineSchema.parse({ rubric, cluster }))))
    throw refusal(out, recorded.lab, 'It was graded with other parts, other waivers or another --cluster.');
  const untested = submissions
    .filter(
      ({ id, digest }) => !grades.some((each) => each.id === id && each.digest === digest && each.finished),
    )
    .map(({ id }) => id);
  if (untested.length > 0)
    throw refusal(
      out,
      recorded.lab,
      `Its tests may differ, so it does not grade ${someNames(untested)} into that class.`,
    );
}
