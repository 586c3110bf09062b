import { existsSync } from 'node:fs';
import { cp, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { replayCommand } from '../../../support/lab-command.ts';
import { writeError, LabError, messageOf, usage } from '../../../support/lab-error.ts';
import { contentOf, describeLostLines, type GradedClass, type JobLine } from '../work/journal-lines.ts';
import { outputsIn } from '../outputs/outputs.ts';
import { reviewedGrade, type ReviewedGrade } from '../review/reviewed-grade.ts';
import { decisiveOutcome } from '../work/attempts.ts';
import { buildLogOf } from '../work/task.ts';
import { beginGrading, journalName, type Journal } from '../work/journal.ts';
import { readSignedLines } from '../work/signed-lines.ts';
import { keyForJournal } from '../work/journal-key.ts';
import { recordOf } from '../review/recorded-grade.ts';

/** The content of the journal in an output folder of `raft-lab grade`. */
export interface GradedFolder {
  readonly folder: string;
  readonly gradedClass: GradedClass;
  readonly jobs: readonly JobLine[];
}

/** @throws LabError `usage` if the journal has no line signed with this user's key */
export async function readGradedFolder(
  folder: string,
  logLine: (line: string) => void,
): Promise<GradedFolder> {
  const path = join(folder, journalName);
  const key = await keyForJournal(path);
  const { lines, foreign, torn } = await readSignedLines(path, key).catch((cause: unknown) => {
    throw new LabError(
      'usage',
      `${folder} contains no grades: ${messageOf(cause)}. Pass the --out folders of raft-lab grade, one for each share.`,
      { cause },
    );
  });
  if (lines.length === 0 && foreign > 0)
    throw usage(
      `${path} is signed with a different key. Merge as the same user and on the same machine that graded it, or use the same RAFT_LAB_JOURNAL_KEY for grading and merging (docs/reference/grading.md).`,
    );
  if (foreign > 0)
    logLine(`${foreign} lines of ${path} are ignored, because they are not signed with this grader's key.`);
  const { gradedClass, jobs, unreadable } = contentOf(lines, path);
  for (const sentence of describeLostLines(path, { torn, unreadable })) logLine(sentence);
  if (gradedClass === undefined)
    throw usage(
      `${path} does not record which class was graded: grading was interrupted early. Grade into ${folder} again.`,
    );
  return { folder, gradedClass, jobs };
}

/**
 * Copies the journal entries, build logs and stored runs of several output folders into `out`, and writes all
 * output files. Grades that are already in `out` are kept.
 * @throws LabError `store` if the disk is full, or another grader is using `out`
 */
export async function gather(
  gradedClass: GradedClass,
  folders: readonly GradedFolder[],
  out: string,
  logLine: (line: string) => void,
): Promise<readonly ReviewedGrade[]> {
  const { cluster, rubric, submissions } = gradedClass;
  await using cleanup = new AsyncDisposableStack();
  const journal = await beginGrading(cleanup, out, gradedClass, logLine);
  const submissionOf = new Map(submissions.map((record) => [record.id, record]));
  for (const { folder, jobs } of folders)
    for (const line of newLines(journal, jobs)) {
      const submission = submissionOf.get(line.submission);
      if (submission === undefined || !journal.counts(submission, line)) continue;
      const before = journal.progressOf(submission).get(line.job)?.outcome;
      if (before === undefined || decisiveOutcome(before, line.outcome) === line.outcome)
        await copyEvidence(line, folder, out);
      await journal.add(lineFor(out, line));
    }
  const grades = submissions.map((record) =>
    reviewedGrade({ ...gradedClass, out }, record, journal.progressOf(record)),
  );
  await journal.finish(gradedClass, grades.map(recordOf));
  await outputsIn(out).writeAll(grades, { title: rubric.title, cluster, workers: [] });
  return grades;
}

/**
 * Returns the lines in `others` that the journal `own` does not have yet. Merging the same journals twice
 * therefore adds nothing. Identical lines within one journal are all kept, because each records a separate
 * attempt at a job.
 */
function newLines(own: Journal, others: readonly JobLine[]): readonly JobLine[] {
  const ids = new Set(others.map(({ submission }) => submission));
  const counts = new Map<string, number>();
  for (const line of [...ids].flatMap((id) => own.jobsOf(id)))
    counts.set(attemptOf(line), (counts.get(attemptOf(line)) ?? 0) + 1);
  return others.filter((line) => {
    const attempt = attemptOf(line);
    const left = counts.get(attempt) ?? 0;
    counts.set(attempt, left - 1);
    return left <= 0;
  });
}

/**
 * Returns a key that identifies one attempt at a job. The key omits the replay command, which changes when
 * the stored run is copied to another folder.
 */
function attemptOf(line: JobLine): string {
  return JSON.stringify(line, (key, value: unknown) => (key === 'replay' ? undefined : value));
}

/** The jobs whose reports are in a folder beside the build log. */
const reportFolders = new Map([
  ['contract', 'api'],
  ['rules', 'rules'],
  ['counterexamples', 'scenarios'],
  ['aimed', 'aimed'],
]);

/** Copies the build log, the reports or the stored run of a job from one output folder into another. */
async function copyEvidence({ submission, job, outcome }: JobLine, from: string, to: string): Promise<void> {
  const folder = reportFolders.get(job);
  const reports = folder && join(buildLogOf(submission), '..', folder);
  const name = job === 'prepare' ? buildLogOf(submission) : 'run' in outcome ? outcome.run : reports;
  if (name === undefined || !existsSync(join(from, name))) return;
  const target = join(to, name);
  try {
    await rm(target, { recursive: true, force: true });
    await cp(join(from, name), target, { recursive: true, verbatimSymlinks: true });
  } catch (cause) {
    throw writeError(`cannot copy ${join(from, name)} to ${target}`, cause, 'Then merge again.');
  }
}

/** Returns the journal line with its replay command changed to point to the copy of the run in `folder`. */
function lineFor(folder: string, line: JobLine): JobLine {
  const { outcome } = line;
  if (outcome.verdict === 'examined' || outcome.run === undefined) return line;
  return { ...line, outcome: { ...outcome, replay: replayCommand(join(folder, outcome.run)) } };
}
