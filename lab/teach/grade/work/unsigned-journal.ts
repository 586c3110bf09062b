/**
 * The lab's first release did not sign its journals. This module imports and signs their lines once, so that
 * students who were already graded need not be graded again.
 */
import { copyFile, readFile, stat } from 'node:fs/promises';
import { dirname } from 'node:path';
import * as z from 'zod';
import { formerSections } from '../../../formats/migrate/names.ts';
import { writeError, usage } from '../../../support/lab-error.ts';
import { parseJson } from '../../../support/parse-json.ts';
import { replaceFile } from '../../../support/replace-file.ts';
import { calibrationSchema, wideningFor } from './calibration.ts';
import type { JobOutcome } from './job-outcome.ts';
import { contentOf, jobLineSchema, type JobLine } from './journal-lines.ts';
import { linesBeforeSigned, readSignedLines, signLines } from './signed-lines.ts';

const jobSchema = jobLineSchema
  .omit({ content: true, worker: true, widening: true })
  .extend({ rubric: z.string() });
const calibratedSchema = z.strictObject({
  cluster: z.string(),
  workers: z.number(),
  calibrations: z.array(calibrationSchema),
});
const lineSchema = z.union([jobSchema, calibratedSchema]);

/**
 * Signs the unsigned job lines of the journal at `path`.
 * @param rubric the digest of the current rubric, computed as in the lab's first release
 * @throws LabError `usage` if another user could have written the lines, or if they were all graded with a
 * different rubric
 */
export async function importUnsigned(
  path: string,
  key: Buffer,
  rubric: string | undefined,
  logLine: (line: string) => void,
): Promise<void> {
  const unsigned = await readUnsigned(path);
  if (unsigned.length === 0) return;
  const { lines } = await readSignedLines(path, key);
  // If a job has both a signed and an unsigned outcome, keep only the signed one, which is newer.
  const rerun = new Set(contentOf(lines, path).jobs.map(jobIdentity));
  const jobs = unsigned.filter((line) => !rerun.has(jobIdentity(line)));
  if (jobs.length === 0) return;

  const others = await othersMayWrite(path);
  if (others !== undefined)
    throw usage(
      `${path} has unsigned grades from an earlier version of the lab, and ${others}, so they may be forged. Nothing was changed. If you trust them, copy the folder to a location that only you can write to and grade there. Otherwise choose a new folder with --out.`,
    );
  if (!jobs.some(({ content }) => content === rubric))
    throw usage(
      `${path} has grades from an earlier version of the lab that used a different rubric, so everything would be graded again. Nothing was changed. Pass the original rubric with --rubric (the default was lab/teach/grade/rubrics/default.yaml), or choose a new folder with --out.`,
    );

  const original = `${path}.unsigned`;
  await copyFile(path, original).catch((cause: unknown) => {
    throw writeError(`cannot write ${original}`, cause, 'Run the same command to resume.');
  });
  await replaceFile(path, signLines([...jobs.map((line) => JSON.stringify(line)), ...lines], key));
  logLine(
    `${jobs.length} finished jobs in ${path} are from an earlier version of the lab, which did not sign them. They are kept and have now been signed. The original file is saved as ${original}.`,
  );
}

export async function hasUnsignedJobs(path: string): Promise<boolean> {
  return (await readUnsigned(path)).length > 0;
}

async function readUnsigned(path: string): Promise<JobLine[]> {
  return unsignedJobs(linesBeforeSigned(await readFile(path, 'utf8').catch(() => '')));
}

function jobIdentity({ submission, digest, cluster, job }: JobLine): string {
  return JSON.stringify([submission, digest, cluster, job]);
}

/** Parses the job lines of an unsigned journal. Invalid lines are ignored, as the first release also did. */
function unsignedJobs(lines: readonly string[]): JobLine[] {
  const jobs: JobLine[] = [];
  let widening = 1;
  for (const line of lines) {
    const { data } = lineSchema.safeParse(parseJson(line));
    if (data === undefined) continue;
    if ('calibrations' in data) widening = wideningFor(data.calibrations).factor;
    else {
      const { rubric, outcome, ms, ...about } = data;
      jobs.push({
        ...about,
        content: rubric,
        ms,
        worker: '',
        widening,
        outcome: withCurrentSectionNames(outcome),
      });
    }
  }
  return jobs;
}

function withCurrentSectionNames(outcome: JobOutcome): JobOutcome {
  if (outcome.verdict !== 'examined') return outcome;
  const checks = outcome.checks.map((check) => ({
    ...check,
    section: formerSections.get(check.section) ?? check.section,
  }));
  return { ...outcome, checks };
}

/**
 * Checks that only the current user and root can write the file. Returns a description of the problem if
 * other users can, and undefined otherwise.
 */
async function othersMayWrite(path: string): Promise<string | undefined> {
  const user = process.getuid?.() ?? 0;
  const everybody = 0o002;
  // In a sticky folder such as /tmp, other users cannot replace the file.
  const sticky = 0o1000;
  const folder = await stat(dirname(path));
  const file = await stat(path);
  if (![folder, file].every(({ uid }) => uid === user || uid === 0)) return 'another user owns it';
  const isOpen = (file.mode & everybody) !== 0 || (folder.mode & (everybody | sticky)) === everybody;
  return isOpen ? 'it is world-writable' : undefined;
}
