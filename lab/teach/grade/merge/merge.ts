/** `raft-lab grade merge`: combines the grades in several output folders, based only on their journals. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { usage } from '../../../support/lab-error.ts';
import { classDecisions } from '../class-decisions.ts';
import { gradedSoFar } from '../class-rubric.ts';
import { otherVersionIn } from '../class-version.ts';
import { mergeRecorded } from './merge-recorded.ts';
import { readOverrides, scoresOfRubric } from '../review/read-overrides.ts';
import type { ReviewedGrade } from '../review/reviewed-grade.ts';
import { haveSameScoring } from '../rubric/rubric.ts';
import { dependsOnClock, type SubmissionRecord } from '../submission/submission.ts';
import { describeVersion, ownVersion, type GradedClass } from '../work/journal-lines.ts';
import { journalName } from '../work/journal.ts';
import { gather, readGradedFolder, type GradedFolder } from './gather.ts';

/**
 * @param out the destination folder; any grades that it already contains are kept
 * @throws LabError `usage` if the folders were graded with different versions, rubrics, cluster kinds or clocks
 */
export async function merge(
  [first, ...others]: readonly [string, ...string[]],
  out: string,
  logLine: (line: string) => void,
  overridesFile?: string,
): Promise<readonly ReviewedGrade[]> {
  const [recorded, ...moreRecorded] = await foldersOfOtherVersion([out, first, ...others]);
  if (recorded !== undefined) return mergeRecorded([recorded, ...moreRecorded], out, logLine, overridesFile);
  const read = (folder: string) => readGradedFolder(folder, logLine);
  const parts = [await read(first), ...(await Promise.all(others.map(read)))] as const;
  const before = existsSync(join(out, journalName)) ? await read(out) : undefined;
  const gradedClass = joinClasses(before === undefined ? parts : [before, ...parts], logLine);
  const overrides =
    overridesFile === undefined
      ? undefined
      : await readOverrides(overridesFile, {
          ...gradedClass,
          scoresOf: scoresOfRubric(gradedClass.rubric),
          out,
        });
  const merged = parts.flatMap((part) => part.gradedClass.decisions ?? []);
  const decisions = await classDecisions({ out, overrides, logLine }, merged);
  return gather({ ...gradedClass, decisions }, parts, out, logLine);
}

/**
 * Combines the submissions of several output folders into one list, sorted by id. If two folders have
 * different versions of a submission, the version in the later folder is used.
 * @throws LabError `usage` if the folders were graded with different rubrics, cluster kinds or clocks
 */
function joinClasses(
  parts: readonly [GradedFolder, ...GradedFolder[]],
  logLine: (line: string) => void,
): GradedClass {
  const [{ folder: first, gradedClass }] = parts;
  const { cluster, rubric } = gradedClass;
  // The clock matters only for raft.go files and starters.
  const clocked = parts.filter((part) => part.gradedClass.submissions.some(dependsOnClock));
  const clocks = new Map(clocked.map((part) => [part.gradedClass.clock ?? 'real', part.folder]));
  if (clocks.size > 1)
    throw usage(
      `${clocks.get('virtual')} was graded in virtual time, and ${clocks.get('real')} in real time. Grade one of them again into a new folder, with the other's --clock.`,
    );
  const { clock } = (clocked[0] ?? parts[0]).gradedClass;
  const submissions = new Map<string, SubmissionRecord>();
  for (const { folder, gradedClass: other } of parts) {
    if (!haveSameScoring(other.rubric, rubric))
      throw usage(
        `${first} and ${folder} were graded with different rubrics. Repeat the grading of one folder with the other folder's rubric; runs that both rubrics share are kept.`,
      );
    if (other.cluster !== cluster)
      throw usage(
        `${first} was graded with --cluster ${cluster}, and ${folder} with --cluster ${other.cluster}. Repeat the grading of one folder with the other folder's --cluster.`,
      );
    for (const submission of other.submissions) {
      const before = submissions.get(submission.id);
      if (before !== undefined && before.digest !== submission.digest)
        logLine(`${submission.id} was graded in two versions. The version in ${folder} is used.`);
      submissions.set(submission.id, submission);
    }
  }
  const inOrder = [...submissions.values()].toSorted((a, b) =>
    Buffer.compare(Buffer.from(a.id), Buffer.from(b.id)),
  );
  return { cluster, clock, rubric, submissions: inOrder };
}

/**
 * Returns the folders with results, if another version of the lab has graded them.
 * @throws LabError `usage` if they have the results of different versions
 */
async function foldersOfOtherVersion(folders: readonly string[]): Promise<string[]> {
  const begun: { folder: string; lab: string | undefined }[] = [];
  for (const folder of folders) {
    const own = (await gradedSoFar(folder)).jobs.length > 0 ? { lab: ownVersion() } : undefined;
    const version = (await otherVersionIn(folder)) ?? own;
    if (version !== undefined) begun.push({ folder, ...version });
  }
  const [first] = begun;
  const other = begun.find(({ lab }) => lab !== first?.lab);
  if (first !== undefined && other !== undefined)
    throw usage(
      `${first.folder} was graded by ${describeVersion(first.lab)}, and ${other.folder} by ${describeVersion(other.lab)}. Their tests may differ. Repeat the grading of one folder with the other's version and --regrade.`,
    );
  return first?.lab === ownVersion() ? [] : begun.map(({ folder }) => folder);
}
