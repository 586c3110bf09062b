/**
 * Journals of the first release are not signed. Their lines are taken over once, and signed: a class that is
 * graded stays graded.
 */
import { copyFile, readFile, stat } from 'node:fs/promises';
import { dirname } from 'node:path';
import * as z from 'zod';
import { formerSections } from '../../support/former-names.ts';
import { notStored, usage } from '../../support/lab-error.ts';
import { parseJson } from '../../support/parse-json.ts';
import { replaceFile } from '../../support/replace-file.ts';
import { calibrationSchema, wideningFor } from './calibration.ts';
import type { JobOutcome } from './job.ts';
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
 * @param rubric the digest that the first release gave to the rubric by which the class is graded
 * @throws LabError `usage` if others may have written the lines, or all are about another rubric
 */
export async function takeOverUnsigned(
  path: string,
  key: Buffer,
  rubric: string | undefined,
  say: (line: string) => void,
): Promise<void> {
  const text = await readFile(path, 'utf8').catch(() => '');
  const unsigned = unsignedJobs(linesBeforeSigned(text));
  if (unsigned.length === 0) return;
  const { lines } = await readSignedLines(path, key);
  // A later version may have graded some of it again. Then that counts.
  const again = new Set(contentOf(lines).jobs.map(aboutOf));
  const jobs = unsigned.filter((line) => !again.has(aboutOf(line)));
  if (jobs.length === 0) return;

  const others = await othersMayWrite(path);
  if (others !== undefined)
    throw usage(
      `${path} has grades from an earlier version of the lab, which did not sign them, and ${others}: somebody else may have written them. Nothing was changed. If you trust them, copy the folder to a place that only you can write to, and grade there; else name a new folder with --out.`,
    );
  if (!jobs.some(({ content }) => content === rubric))
    throw usage(
      `${path} has grades from an earlier version of the lab, by another rubric than this one, so that all of it would be graded again. Nothing was changed. Give the rubric of then with --rubric (the lab's own was lab/grade/rubrics/default.yaml), or name a new folder with --out.`,
    );

  const original = `${path}.unsigned`;
  await copyFile(path, original).catch((cause: unknown) => {
    throw notStored(`cannot write ${original}`, cause, 'Make room; the same command then goes on.');
  });
  await replaceFile(path, signLines([...jobs.map((line) => JSON.stringify(line)), ...lines], key));
  say(
    `${jobs.length} finished jobs in ${path} are from an earlier version of the lab, which did not sign them. They count, and are signed now; ${original} is the journal as it was.`,
  );
}

function aboutOf({ submission, digest, cluster, job }: JobLine): string {
  return JSON.stringify([submission, digest, cluster, job]);
}

/** Lines that are of no kind are passed over, as they always were. */
function unsignedJobs(lines: readonly string[]): JobLine[] {
  const jobs: JobLine[] = [];
  let widening = 1;
  for (const line of lines) {
    const { data } = lineSchema.safeParse(parseJson(line));
    if (data === undefined) continue;
    if ('calibrations' in data) widening = wideningFor(data.calibrations).factor;
    else {
      const { rubric, outcome, ms, ...about } = data;
      jobs.push({ ...about, content: rubric, ms, worker: '', widening, outcome: inNamesOfNow(outcome) });
    }
  }
  return jobs;
}

function inNamesOfNow(outcome: JobOutcome): JobOutcome {
  if (outcome.verdict !== 'examined') return outcome;
  const checks = outcome.checks.map((check) => ({
    ...check,
    section: formerSections.get(check.section) ?? check.section,
  }));
  return { ...outcome, checks };
}

/** Whether another user than this one and root may have written a file, as a clause that says why. */
async function othersMayWrite(path: string): Promise<string | undefined> {
  const user = process.getuid?.() ?? 0;
  const everybody = 0o002;
  // In a sticky folder (/tmp is one), files are safe from others.
  const sticky = 0o1000;
  const folder = await stat(dirname(path));
  const file = await stat(path);
  if (![folder, file].every(({ uid }) => uid === user || uid === 0)) return 'another user owns it';
  const isOpen = (file.mode & everybody) !== 0 || (folder.mode & (everybody | sticky)) === everybody;
  return isOpen ? 'everybody can write to it' : undefined;
}
