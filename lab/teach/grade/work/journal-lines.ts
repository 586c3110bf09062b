/** The schemas of the journal's lines. A line records either what is being graded, or a finished job. */
import * as z from 'zod';
import type { StoredApiFailure } from '../../../conformance/api/doctor.ts';
import { countOf } from '../../../support/count-of.ts';
import { usage } from '../../../support/lab-error.ts';
import { outcomeSchema } from './job-outcome.ts';
import { clocks } from './task.ts';
import { rubricSchema } from '../rubric/rubric.ts';
import { submissionRecordSchema } from '../submission/submission.ts';
import { decisionRecordSchema } from '../review/decision.ts';

/** The release of the lab and the digest of its code. Releases up to 0.10.0 recorded none. */
const versionSchema = z.string().optional();

export function describeVersion(lab: string | undefined): string {
  return lab === undefined ? 'an earlier version of the lab' : `version ${lab} of the lab`;
}

export const jobLineSchema = z.strictObject({
  submission: z.string(),
  digest: z.string(),
  cluster: z.string(),
  lab: versionSchema,
  job: z.string(),
  /**
   * A digest of the job's definition. `job` alone does not identify the job, because another rubric can use
   * the same name for a different plan.
   */
  content: z.string(),
  ms: z.number(),
  worker: z.string(),
  widening: z.number(),
  outcome: outcomeSchema,
});
export type JobLine = z.infer<typeof jobLineSchema>;

/**
 * What is being graded: the cluster kind, the rubric and the submissions. This is enough to render the HTML
 * pages without the submitted files or the rubric file.
 */
const gradedClassSchema = z.strictObject({
  cluster: z.enum(['docker', 'process']),
  /** Only this version's results count. */
  lab: versionSchema,
  /** The time in which students' raft.go files are graded. Earlier releases always used real time. */
  clock: z.enum(clocks).optional(),
  rubric: rubricSchema,
  submissions: z.array(submissionRecordSchema).readonly(),
  decisions: z.array(decisionRecordSchema).readonly().optional(),
});
export type GradedClass = z.infer<typeof gradedClassSchema>;

export const classLineSchema = z.strictObject({ class: gradedClassSchema });
const jobNameSchema = z.object({ submission: z.string(), job: z.string() });
/** The next grading records such a class again from its inputs. */
const undecidedClassSchema = z.object({ class: z.object({ decisions: z.never().optional() }) });

/**
 * Parses the journal. Each line records either a finished job or a class, that is, a rubric and the
 * submissions being graded. Returns the jobs, the latest class, and the rubrics of all classes. Journals of
 * earlier releases record no class. `unreadable` describes the lines that fail their schema.
 * @throws LabError `usage` if such a line may hold the instructor's decisions
 */
export function contentOf(lines: readonly string[], path = 'the grading record') {
  const jobs: JobLine[] = [];
  const unreadable: string[] = [];
  const classes: GradedClass[] = [];
  for (const line of lines) {
    const data: unknown = JSON.parse(line);
    const name = jobNameSchema.safeParse(data).data;
    if (name !== undefined) {
      const { data: job, error } = jobLineSchema.safeParse(data);
      if (error === undefined) jobs.push(withFailures(job));
      else unreadable.push(`the job ${name.job} of ${name.submission} (${firstIssueOf(error)})`);
      continue;
    }
    const { data: parsed, error } = classLineSchema.safeParse(data);
    if (error !== undefined && undecidedClassSchema.safeParse(data).success) {
      unreadable.push(`the description of the class (${firstIssueOf(error)})`);
      continue;
    }
    if (error !== undefined)
      throw usage(
        `This version of the lab cannot read a signed line of ${path} (${firstIssueOf(error)}). Use the version that wrote it, or choose a new --out.`,
      );
    const gradedClass = parsed.class;
    // Validation reorders the fields of a compiled scenario, but a job's digest covers them as they were written.
    const { rubric } = line.includes('"actions":[') ? (data as { class: GradedClass }).class : gradedClass;
    classes.push({ ...gradedClass, rubric });
  }
  return { gradedClass: classes.at(-1), rubrics: classes.map(({ rubric }) => rubric), jobs, unreadable };
}

function firstIssueOf({ issues: [issue] }: z.ZodError): string {
  return [issue?.path.join('.'), issue?.message].filter(Boolean).join(': ');
}

/** Returns a sentence for each kind of line in the journal at `path` that does not count, although it may be this user's. */
export function describeLostLines(
  path: string,
  { torn, unreadable }: { readonly torn: string | undefined; readonly unreadable: readonly string[] },
): string[] {
  const sentences = [];
  if (unreadable.length > 0)
    sentences.push(
      `This version of the lab cannot read ${countOf(unreadable.length, 'signed line')} of ${path}, starting with ${unreadable[0]}. Such a line does not count, and a job has no result until it runs again.`,
    );
  if (torn !== undefined) {
    const loss = torn.startsWith('{"submission"')
      ? 'Its job has no result until it runs again.'
      : 'It may have held your latest overrides or waivers, so pass --overrides and --waive again.';
    sentences.push(`The last line of ${path} is incomplete, and does not count. ${loss}`);
  }
  return sentences;
}

/**
 * Earlier releases stored a failed check of the stage `api` only as terminal text. This function parses
 * that text into the structured `failure` field.
 */
function withFailures(line: JobLine): JobLine {
  if (line.outcome.verdict !== 'examined') return line;
  const checks = line.outcome.checks.map((check) => {
    const failure = check.failure ?? failureIn(check.text);
    return failure === undefined ? check : { ...check, failure };
  });
  return { ...line, outcome: { ...line.outcome, checks } };
}

const releasedReport =
  /^FAIL .*?\n {15}(.*?)\n {5}expected {2}(.*?)\n {5}seen {6}(.*?)(\n {7}asked {3}.*?)?\n {5}hint {6}(.*?)(?:\n {5}output {4}(.*))?$/s;
const releasedCall = /\n {7}asked {3}(.*?)\n {15}→ (.*?)(?=\n {7}asked {3}|$)/gs;

function failureIn(text: string): StoredApiFailure | undefined {
  const [, link, expected = '', seen = '', callsText = '', hint = '', output] =
    releasedReport.exec(text) ?? [];
  if (link === undefined) return undefined;
  const calls = [...callsText.matchAll(releasedCall)].map(([, request = '', outcome = '']) => ({
    request,
    outcome,
  }));
  return { link, expected, seen, calls, hint, output: output?.split(/\n {15}/) };
}
