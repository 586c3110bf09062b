/**
 * Keeps the results of different versions of the lab apart. A test can change under the same name, so only the version
 * that began a class runs tests for it.
 */
import { join } from 'node:path';
import { someNames } from '../../hosts/project/file-names.ts';
import { usage } from '../../support/lab-error.ts';
import { labDigest, labVersion } from '../../support/lab-version.ts';
import { gradedSoFar, type ClassRubricOptions } from './class-rubric.ts';
import { outputsIn } from './outputs/outputs.ts';
import { reviewedGrade, type ReviewedGrade } from './review/reviewed-grade.ts';
import { describeVersion, type GradedClass } from './work/journal-lines.ts';
import { journalName, openJournal } from './work/journal.ts';
import { hasUnsignedJobs } from './work/unsigned-journal.ts';

export const ownVersion = `${labVersion()}+${labDigest()}`;

/** Returns the version whose results count in `out`. That is this one for a new class, and with `regrade`. */
export async function classVersion({
  out,
  regrade = false,
  logLine,
}: ClassRubricOptions): Promise<GradedClass['lab']> {
  const { gradedClass, jobs } = await gradedSoFar(out);
  const isBegun = jobs.length > 0 || (await hasUnsignedJobs(join(out, journalName)));
  const recorded = isBegun ? gradedClass?.lab : ownVersion;
  if (!regrade) return recorded;
  if (recorded !== ownVersion)
    logLine(`${out} was graded by ${describeVersion(recorded)}. All tests now run again with this one.`);
  return ownVersion;
}

/**
 * Writes the outputs of a class that another version has graded, with the instructor's decisions. Runs no test.
 * @throws LabError `usage` if a submission needs one. The grades then stay as they were.
 */
export async function showGrades(
  gradedClass: GradedClass,
  { out, logLine }: ClassRubricOptions,
): Promise<readonly ReviewedGrade[]> {
  const { lab, rubric, cluster, submissions } = gradedClass;
  await using cleanup = new AsyncDisposableStack();
  const journal = await openJournal(cleanup, out, gradedClass, logLine);
  const grades = submissions.map((submission) =>
    reviewedGrade({ ...gradedClass, out }, submission, journal.progressOf(submission)),
  );
  const versions = `${out} was graded by ${describeVersion(lab)}, and this is ${ownVersion}.`;
  const unfinished = grades.filter(({ finished }) => !finished).map(({ id }) => id);
  if (unfinished.length > 0)
    throw usage(
      `${versions} Its tests may differ, so it does not grade ${someNames(unfinished)} into that class. Use the other version, or add --regrade to grade the whole class with this one.`,
    );
  logLine(`${versions} No test runs, not even a retry. To grade the class with this version, add --regrade.`);
  await journal.begin(gradedClass);
  await outputsIn(out).writeAll(grades, { title: rubric.title, cluster, workers: [] });
  return grades;
}
