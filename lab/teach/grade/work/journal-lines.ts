/** The schemas of the journal's lines. A line records what is being graded, a finished job, or the grades. */
import * as z from 'zod';
import { recordedGradeSchema } from '../../../formats/recorded-grade.ts';
import { countOf } from '../../../support/count-of.ts';
import { usage } from '../../../support/lab-error.ts';
import { labDigest, labVersion } from '../../../support/lab-version.ts';
import { outcomeSchema } from './job-outcome.ts';
import { clocks } from './task.ts';
import { rubricSchema } from '../rubric/rubric.ts';
import { submissionRecordSchema } from '../submission/submission.ts';
import { decisionRecordSchema } from '../review/decision.ts';

let version: string | undefined;

/** Returns the release of the lab and the digest of its code. */
export const ownVersion = (): string => (version ??= `${labVersion()}+${labDigest()}`);

export function describeVersion(lab: string | undefined): string {
  return lab === undefined ? 'an earlier version of the lab' : `version ${lab} of the lab`;
}

/** What every version can read of a job. */
const anyJobSchema = z.object({
  submission: z.string(),
  digest: z.string(),
  lab: z.string().optional(),
  job: z.string(),
});

const jobLineSchema = z.strictObject({
  ...anyJobSchema.shape,
  cluster: z.string(),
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

const settings = {
  cluster: z.enum(['docker', 'process']),
  lab: z.string().optional(),
  /** The time in which students' raft.go files and starters are graded. */
  clock: z.enum(clocks).optional(),
  decisions: z.array(decisionRecordSchema).readonly().optional(),
};

/** What every version can read of a class: the instructor's choices. */
export const classOutlineSchema = z.object({
  ...settings,
  rubric: z.object({
    title: z.string(),
    service: z.string().optional(),
    skeleton: z.string().optional(),
    parts: z.array(
      z.object({ name: z.string(), items: z.array(z.object({ waived: z.array(z.string()).optional() })) }),
    ),
  }),
});
export type ClassOutline = z.infer<typeof classOutlineSchema>;

/**
 * What is being graded: the cluster kind, the rubric and the submissions. This is enough to render the HTML
 * pages without the submitted files or the rubric file.
 */
const gradedClassSchema = z.strictObject({
  ...settings,
  rubric: rubricSchema,
  submissions: z.array(submissionRecordSchema).readonly(),
});
export type GradedClass = Omit<z.infer<typeof gradedClassSchema>, 'lab'>;

/** Ends a grading. It is all that another version needs to show the class. */
const gradesLineSchema = z.object({ class: classOutlineSchema, grades: z.array(recordedGradeSchema) });
export type GradesLine = z.infer<typeof gradesLineSchema>;

const anyLineSchema = z.object({
  class: z.looseObject({ decisions: z.unknown().optional() }).optional(),
  grades: z.unknown().optional(),
});

export interface JournalContent {
  /** The latest class, whichever version graded it, and the line from which that was read. */
  outline?: ClassOutline;
  storedClass?: unknown;
  /** The latest class of this version. */
  gradedClass?: GradedClass;
  /** Set unless grading has gone on since they were recorded. */
  grades?: GradesLine;
  /** The jobs of this version, and what can be read of the others. */
  readonly jobs: JobLine[];
  readonly otherJobs: z.infer<typeof anyJobSchema>[];
  /** Describes the lines that fail their schema. */
  readonly unreadable: string[];
}

/** @throws LabError `usage` if a line that fails its schema may hold the instructor's decisions */
export function contentOf(lines: readonly string[], path = 'the grading record'): JournalContent {
  const content: JournalContent = { jobs: [], otherJobs: [], unreadable: [] };
  for (const line of lines) {
    delete content.grades;
    const data: unknown = JSON.parse(line);
    const { class: stored, grades } = anyLineSchema.safeParse(data).data ?? {};
    const error = stored === undefined ? addJob(content, data) : addClass(content, stored, grades);
    if (error === undefined) continue;
    const issue = [error.issues[0]?.path.join('.'), error.issues[0]?.message].filter(Boolean).join(': ');
    if (stored?.decisions !== undefined)
      throw usage(
        `This version of the lab cannot read a signed line of ${path} (${issue}). Use the version that wrote it, or choose a new --out.`,
      );
    const job = anyJobSchema.safeParse(data).data;
    const what =
      job === undefined ? 'the description of the class' : `the job ${job.job} of ${job.submission}`;
    content.unreadable.push(`${what} (${issue})`);
  }
  return content;
}

function addJob(content: JournalContent, data: unknown): z.ZodError | undefined {
  const any = anyJobSchema.safeParse(data);
  if (!any.success) return any.error;
  if (any.data.lab !== ownVersion()) return void content.otherJobs.push(any.data);
  const own = jobLineSchema.safeParse(data);
  return own.success ? void content.jobs.push(own.data) : own.error;
}

function addClass(content: JournalContent, stored: unknown, grades: unknown): z.ZodError | undefined {
  const outline = classOutlineSchema.safeParse(stored);
  if (!outline.success) return outline.error;
  if (grades !== undefined) {
    const line = gradesLineSchema.safeParse({ class: stored, grades });
    if (!line.success) return line.error;
    content.grades = line.data;
  } else if (outline.data.lab === ownVersion()) {
    const own = gradedClassSchema.safeParse(stored);
    if (!own.success) return own.error;
    content.gradedClass = own.data;
  }
  Object.assign(content, { outline: outline.data, storedClass: stored });
  return undefined;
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
