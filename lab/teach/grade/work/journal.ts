/**
 * The journal records the outcome of every grading job as one line of JSON. A line is flushed to disk before
 * its outcome counts, so a grader that was killed can resume from the journal. Grades are computed from these
 * lines, so only lines signed with this user's key are accepted.
 */
import { apiChecksOf } from '../rubric/api-checks.ts';
import { isDeepStrictEqual } from 'node:util';
import { hash } from 'node:crypto';
import { realpath } from 'node:fs/promises';
import { join } from 'node:path';
import { LabError, writeError } from '../../../support/lab-error.ts';
import { lockName } from '../../../support/lock-name.ts';
import { hasEpisodes } from '../rubric/counterexample-names.ts';
import { requireGradingSystem } from './require-grading-system.ts';
import { hideGrades, journalName, openGradesFolder } from './grades-folder.ts';
import { keyForJournal } from './journal-key.ts';
import {
  classOutlineSchema,
  contentOf,
  describeLostLines,
  ownVersion,
  type GradedClass,
  type GradesLine,
  type JobLine,
} from './journal-lines.ts';
import type { SubmissionRecord } from '../submission/submission.ts';
import { openSignedLines, type SignedLines } from './signed-lines.ts';
import { progressAfter } from './attempts.ts';
import { runKey, searchKey, type SubmissionProgress } from './job.ts';
import type { JobOutcome } from './job-outcome.ts';
import type { TaskResult } from './worker-pool.ts';
import { caseNamesOf, type Rubric } from '../rubric/rubric.ts';

export { journalName };

/** The current grading settings. A journal line counts only if it was recorded with the same settings. */
export interface Circumstances {
  readonly cluster: string;
  /** A digest of the definition of each job in the rubric, by job key. */
  readonly jobs: ReadonlyMap<string, string>;
}

const digestOf = (content: unknown): string => hash('sha256', JSON.stringify(content)).slice(0, 16);

/**
 * Returns a digest of each job's definition, by job key. After a rubric change, only the jobs whose digest
 * changed are rerun. Points and descriptions are not part of these digests.
 */
export function jobContents({ parts, buildSeconds, skeleton }: Rubric): ReadonlyMap<string, string> {
  const contents = new Map<string, string>();
  const add = (job: string, ...content: unknown[]): void => void contents.set(job, digestOf(content));
  // The features that a part or an item needs decide whether its tests run.
  const needs = parts.map((part) => [part.needs, part.items.map((item) => item.needs)]);
  const scenarios = parts.flatMap((part) => part.scenarios ?? []);
  const cases = caseNamesOf({ parts });
  const checks = parts.flatMap(({ items }) => items.flatMap(apiChecksOf)).map(({ name }) => name);
  add('prepare', buildSeconds);
  add('contract', checks.toSorted());
  add('course-tests', [...new Set(parts.map(({ name }) => name))]);
  if (skeleton !== undefined)
    add(
      'skeleton-tests',
      skeleton,
      parts.map(({ courseTests }) => courseTests),
    );
  const reads = parts.some(({ hasReadScenarios }) => hasReadScenarios) ? ['reads'] : [];
  if (scenarios.length + reads.length > 0) add('counterexamples', scenarios, ...reads);
  if (cases.length > 0) add('rules', cases, needs);
  if (parts.some(hasEpisodes)) add('aimed', scenarios, cases);
  for (const { name, judgedBy, items, search } of parts) {
    if (search !== undefined && search.seeds > 0) add(searchKey(name), search);
    for (let seed = 1; seed <= (search?.clusterRuns ?? 0); seed += 1)
      add(runKey(name, undefined, seed), search?.without);
    for (const item of items) {
      const planned = item.kind === 'rules' ? item.otherwise : item;
      if (planned?.kind !== 'plan') continue;
      for (const seed of planned.seeds) add(runKey(name, item.name, seed), planned.plan, judgedBy, seed);
    }
  }
  return contents;
}

export function circumstancesOf({ cluster, rubric }: Pick<GradedClass, 'cluster' | 'rubric'>): Circumstances {
  return { cluster, jobs: jobContents(rubric) };
}

/**
 * Creates and locks the output folder, and opens its journal.
 * @param cleanup receives the journal and the lock. Dispose of it to close the journal and release the lock.
 * @throws LabError `store` if another grader holds the lock
 */
export async function openJournal(
  cleanup: AsyncDisposableStack,
  out: string,
  circumstances: Circumstances,
  logLine: (line: string) => void,
): Promise<Journal> {
  requireGradingSystem();
  await openGradesFolder(out);
  const lock = cleanup.use(await lockName(`grade-${hash('sha256', await realpath(out)).slice(0, 32)}`));
  if (lock === undefined)
    throw new LabError(
      'store',
      `another grader is using ${out}. Wait for it to finish, or choose another folder with --out.`,
    );
  const path = join(out, journalName);
  const journal = cleanup.use(
    await Journal.open({ path, key: await keyForJournal(path), circumstances, logLine }),
  );
  await hideGrades(out);
  return journal;
}

/** Like `openJournal`, and records what is being graded. */
export async function beginGrading(
  cleanup: AsyncDisposableStack,
  out: string,
  gradedClass: GradedClass,
  logLine: (line: string) => void,
): Promise<Journal> {
  const journal = await openJournal(cleanup, out, circumstancesOf(gradedClass), logLine);
  await journal.begin(gradedClass);
  return journal;
}

export interface JournalOptions {
  readonly path: string;
  readonly key: Buffer;
  readonly circumstances: Circumstances;
  /** Receives warnings about journal lines that this grader did not write. */
  readonly logLine: (line: string) => void;
}

export class Journal implements AsyncDisposable {
  readonly #file: SignedLines;
  readonly #path: string;
  readonly #logLine: (line: string) => void;
  readonly #circumstances: Circumstances;
  /** The job lines, by submission id. */
  readonly #jobs = new Map<string, JobLine[]>();
  #writing: Promise<void> = Promise.resolve();
  #gradedClass: GradedClass | undefined;
  /** The recorded grades, until a line follows them. */
  #grades: GradesLine | undefined;
  #isUserWarned = false;

  private constructor(file: SignedLines, { path, circumstances, logLine }: JournalOptions) {
    this.#file = file;
    this.#path = path;
    this.#circumstances = circumstances;
    this.#logLine = logLine;
  }

  static async open(options: JournalOptions): Promise<Journal> {
    const { path, key, logLine } = options;
    await using opening = new AsyncDisposableStack();
    const file = opening.use(await openSignedLines(path, key));
    const journal = new Journal(file, options);
    const { outline, gradedClass, grades, jobs, unreadable } = contentOf(file.lines, path);
    journal.#gradedClass = outline?.lab === ownVersion() ? gradedClass : undefined;
    journal.#grades = grades;
    for (const line of jobs) journal.#remember(line);
    if (file.foreign > 0)
      logLine(
        `${file.foreign} lines of ${path} are not signed with this user's key, so they are ignored and their jobs are rerun. They were written by another user, another machine, or a submission. To resume as root a grading that another user started, run sudo from that user's account.`,
      );
    for (const sentence of describeLostLines(path, { torn: file.torn, unreadable })) logLine(sentence);
    opening.move();
    return journal;
  }

  /** Records the cluster kind, version, clock, rubric, submissions and decisions in the journal, unless they are unchanged. */
  async begin({ cluster, clock, rubric, submissions, decisions = [] }: GradedClass): Promise<void> {
    const records = submissions.map(({ id, digest, manifest, selection, doubt, students, directory }) => ({
      id,
      digest,
      manifest,
      ...(selection === undefined ? {} : { selection }),
      ...(doubt === undefined ? {} : { doubt }),
      ...(students === undefined ? {} : { students }),
      ...(directory === undefined ? {} : { directory }),
    }));
    const gradedClass = {
      cluster,
      lab: ownVersion(),
      ...(clock === undefined ? {} : { clock }),
      rubric,
      submissions: records,
      ...(decisions.length > 0 && { decisions }),
    };
    if (isDeepStrictEqual(gradedClass, this.#gradedClass)) return;
    await this.#append({ class: gradedClass });
    this.#gradedClass = gradedClass;
  }

  /** Records the grades that follow from the results so far, for other versions of the lab. */
  finish(gradedClass: GradedClass, grades: GradesLine['grades']): Promise<void> {
    const { decisions = [], ...outline } = classOutlineSchema.parse({ ...gradedClass, lab: ownVersion() });
    return this.recordGrades({ class: { ...outline, decisions }, grades });
  }

  async recordGrades(line: GradesLine): Promise<void> {
    if (isDeepStrictEqual(JSON.parse(JSON.stringify(line)), this.#grades)) return;
    await this.#append(line);
  }

  progressOf(submission: SubmissionRecord): SubmissionProgress {
    const lines = this.jobsOf(submission.id).filter((line) => this.counts(submission, line));
    const byJob = Map.groupBy(lines, ({ job }) => job);
    return new Map([...byJob].map(([job, attempts]) => [job, progressAfter(attempts)]));
  }

  /**
   * Returns whether the journal has results for another version of this submission, or for another rubric.
   */
  wasGradedBefore(submission: SubmissionRecord): boolean {
    const { cluster } = this.#circumstances;
    return this.jobsOf(submission.id).some(
      (line) => line.cluster === cluster && !this.counts(submission, line),
    );
  }

  /** Returns all recorded jobs of a submission, including those for other versions, rubrics and clusters. */
  jobsOf(id: string): readonly JobLine[] {
    return this.#jobs.get(id) ?? [];
  }

  /**
   * Returns whether a journal line counts toward the grade. It must have been recorded for this version of
   * the submission, this cluster kind, and the current definition of the job.
   */
  counts({ id, digest }: SubmissionRecord, line: JobLine): boolean {
    const { cluster, jobs } = this.#circumstances;
    return (
      line.content === jobs.get(line.job) &&
      line.cluster === cluster &&
      line.submission === id &&
      line.digest === digest
    );
  }

  async done(
    { id, digest }: SubmissionRecord,
    job: string,
    outcome: JobOutcome,
    { ms, by: { worker, widening } }: Pick<TaskResult, 'ms' | 'by'>,
  ): Promise<void> {
    const { cluster, jobs } = this.#circumstances;
    const content = jobs.get(job);
    if (content === undefined) throw new TypeError(`${job} is not in the rubric`);
    const about = { submission: id, digest, cluster, lab: ownVersion(), job, content };
    await this.add({ ...about, ms: Math.round(ms), worker, widening, outcome });
  }

  /** Appends a job line, which may come from another journal. */
  async add(line: JobLine): Promise<void> {
    await this.#append(line);
    this.#remember(line);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#writing.catch(() => undefined);
    await this.#warnIfModified().catch(() => undefined);
    await this.#file[Symbol.asyncDispose]();
  }

  #remember(line: JobLine): void {
    this.#jobs.set(line.submission, [...this.jobsOf(line.submission), line]);
  }

  #append(entry: JobLine | GradesLine | { readonly class: GradedClass }): Promise<void> {
    this.#grades = undefined;
    this.#writing = this.#writing.then(async () => {
      try {
        await this.#warnIfModified();
        await this.#file.append(JSON.stringify(entry));
      } catch (cause) {
        throw writeError(`cannot write ${this.#path}`, cause, 'Run the same command to resume.');
      }
    });
    return this.#writing;
  }

  async #warnIfModified(): Promise<void> {
    if (!(await this.#file.wasModified()) || this.#isUserWarned) return;
    this.#isUserWarned = true;
    this.#logLine(
      `Another process, probably a submission, wrote to ${this.#path} during grading. Its lines are ignored. Grade this class without --no-sandbox, or in containers (--cluster docker).`,
    );
  }
}
