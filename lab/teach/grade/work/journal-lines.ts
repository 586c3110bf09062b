/** The schemas of the journal's lines. A line records either what is being graded, or a finished job. */
import * as z from 'zod';
import type { StoredApiFailure } from '../../../conformance/api/doctor.ts';
import { outcomeSchema } from './job-outcome.ts';
import { clocks } from './task.ts';
import { rubricSchema } from '../rubric/rubric.ts';
import { submissionRecordSchema } from '../submission/submission.ts';
import { decisionRecordSchema } from '../review/decision.ts';

export const jobLineSchema = z.strictObject({
  submission: z.string(),
  digest: z.string(),
  cluster: z.string(),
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
  /** The time in which students' raft.go files are graded. Earlier releases always used real time. */
  clock: z.enum(clocks).optional(),
  rubric: rubricSchema,
  submissions: z.array(submissionRecordSchema).readonly(),
  decisions: z.array(decisionRecordSchema).readonly().optional(),
});
export type GradedClass = z.infer<typeof gradedClassSchema>;

export const classLineSchema = z.strictObject({ class: gradedClassSchema });

/**
 * Parses the journal. Each line records either a finished job or a class, that is, a rubric and the
 * submissions being graded. Returns the jobs, the latest class, and the rubrics of all classes. Journals of
 * earlier releases record no class.
 */
export function contentOf(lines: readonly string[]) {
  const jobs: JobLine[] = [];
  const classes: GradedClass[] = [];
  for (const line of lines) {
    const data: unknown = JSON.parse(line);
    const job = jobLineSchema.safeParse(data).data;
    if (job !== undefined) jobs.push(withFailures(job));
    const gradedClass = job === undefined ? classLineSchema.safeParse(data).data?.class : undefined;
    if (gradedClass === undefined) continue;
    // Validation reorders the fields of a compiled scenario, but a job's digest covers them as they were written.
    const { rubric } = line.includes('"actions":[') ? (data as { class: GradedClass }).class : gradedClass;
    classes.push({ ...gradedClass, rubric });
  }
  return { gradedClass: classes.at(-1), rubrics: classes.map(({ rubric }) => rubric), jobs };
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
