/**
 * The outcomes of all jobs, one JSON object a line, on disk before they count. A grading that was killed
 * reads the journal and goes on. Points depend on it, so only lines that this user's grader has signed count.
 */
import { isDeepStrictEqual } from 'node:util';
import { hash } from 'node:crypto';
import { notStored } from '../../lab-error.ts';
import { contentOf, type GradedClass, type JobLine } from './journal-lines.ts';
import type { HandedIn } from '../submission/submission.ts';
import { openSignedLines, type SignedLines } from './signed-lines.ts';
import { attemptsMax, standing, jobKey, type Outcome, type Progress, type Tried, type Job } from './job.ts';
import { takeOverUnsigned } from './unsigned-journal.ts';
import type { DoneBy } from './workforce.ts';
import { formerDigest } from '../rubric/former-digest.ts';
import { questionsOf, type Rubric } from '../rubric/rubric.ts';

/** The journal's file, relative to the outputs. */
export const journalName = 'journal.jsonl';

/** The circumstances of a grade, beside the submission. */
export interface Circumstances {
  readonly cluster: string;
  /** A digest of the content of each job of the rubric, by the job's key. */
  readonly jobs: ReadonlyMap<string, string>;
  /** The digest of the whole rubric, which lines from unsigned journals have as their content. */
  readonly formerRubric?: string;
}

/**
 * A digest of the content of each job, by the job's key. So a change of the rubric repeats only the jobs that
 * it concerns, and none after a change of points or words.
 */
export function jobContents({ parts, buildSeconds }: Rubric): ReadonlyMap<string, string> {
  const contents = new Map<string, string>();
  const add = (job: Job, content: unknown): void =>
    void contents.set(jobKey(job), hash('sha256', JSON.stringify(content)).slice(0, 16));
  add({ kind: 'prepare' }, buildSeconds);
  add({ kind: 'contract' }, 'contract');
  const questions = questionsOf({ parts });
  if (questions.length > 0) add({ kind: 'rules' }, questions);
  for (const { name, judgedBy, items } of parts)
    for (const item of items) {
      const planned = item.kind === 'rules' ? item.otherwise : item;
      if (planned?.kind !== 'plan') continue;
      for (const seed of planned.seeds)
        add({ kind: 'plan', part: name, item: item.name, seed }, [planned.plan, judgedBy, seed]);
    }
  return contents;
}

/** The circumstances by which a journal tells which of its jobs count for a class. */
export function circumstancesOf({ cluster, rubric }: Omit<GradedClass, 'submissions'>): Circumstances {
  return { cluster, jobs: jobContents(rubric), formerRubric: formerDigest(rubric) };
}

export interface JournalOptions {
  readonly path: string;
  readonly key: Buffer;
  readonly circumstances: Circumstances;
  /** Takes warnings for the user about lines that others wrote into the journal. */
  readonly say: (line: string) => void;
}

export class Journal implements AsyncDisposable {
  readonly #lines: SignedLines;
  readonly #path: string;
  readonly #say: (line: string) => void;
  readonly #circumstances: Circumstances;
  /** By submission, and then by the submission's digest, the job's key, and the job's digest. */
  readonly #tried = new Map<string, Map<string, Tried>>();
  #writing: Promise<void> = Promise.resolve();
  readonly #jobs: JobLine[] = [];
  #gradedClass: GradedClass | undefined;
  /** The user knows that somebody else writes into the journal. */
  #wasTold = false;

  private constructor(lines: SignedLines, { path, circumstances, say }: JournalOptions) {
    this.#lines = lines;
    this.#path = path;
    this.#circumstances = circumstances;
    this.#say = say;
  }

  static async open(options: JournalOptions): Promise<Journal> {
    const { path, key, say, circumstances } = options;
    await takeOverUnsigned({ path, key, say, rubric: circumstances.formerRubric });
    const lines = await openSignedLines(path, key);
    const journal = new Journal(lines, options);
    const { gradedClass, jobs } = contentOf(lines.lines);
    journal.#gradedClass = gradedClass;
    for (const line of jobs) journal.#take(line);
    if (lines.foreign > 0)
      say(
        `${lines.foreign} lines of ${path} do not count, and what they are about is graded again: this user's grader did not sign them. Another user or another machine wrote them, or a submission did.`,
      );
    return journal;
  }

  /** Writes the class into the journal, unless it stands there already. */
  async begin({ cluster, rubric, submissions }: GradedClass): Promise<void> {
    const handedIn = submissions.map(({ id, digest, manifest }) => ({ id, digest, manifest }));
    const gradedClass = { cluster, rubric, submissions: handedIn };
    if (isDeepStrictEqual(gradedClass, this.#gradedClass)) return;
    await this.#append({ class: gradedClass });
    this.#gradedClass = gradedClass;
  }

  progressOf({ id, digest }: HandedIn): Progress {
    const tried = this.#tried.get(id);
    const progress = new Map<string, Tried>();
    for (const [job, content] of this.#circumstances.jobs) {
      const latest = tried?.get(`${digest} ${job} ${content}`);
      if (latest !== undefined) progress.set(job, latest);
    }
    return progress;
  }

  /** Whether an earlier version of the submission was graded, or this one by another rubric. */
  wasGradedBefore(submission: HandedIn): boolean {
    return (this.#tried.get(submission.id)?.size ?? 0) > this.progressOf(submission).size;
  }

  /** All jobs that were done, for other rubrics and clusters too. */
  get jobs(): readonly JobLine[] {
    return this.#jobs;
  }

  /** Whether a line is about this version of the submission, and about a job as this rubric has it. */
  counts({ id, digest }: HandedIn, line: JobLine): boolean {
    const { cluster, jobs } = this.#circumstances;
    const isAlike = line.cluster === cluster && this.#contentOf(line) === jobs.get(line.job);
    return isAlike && line.submission === id && line.digest === digest;
  }

  async done(
    { id, digest }: HandedIn,
    job: string,
    outcome: Outcome,
    { ms, by: { worker, widening } }: { readonly ms: number; readonly by: DoneBy },
  ): Promise<void> {
    const { cluster, jobs } = this.#circumstances;
    const content = jobs.get(job);
    if (content === undefined) throw new TypeError(`${job} is not in the rubric`);
    const about = { submission: id, digest, cluster, job, content };
    await this.add({ ...about, ms: Math.round(ms), worker, widening, outcome });
  }

  /** Takes over a line, as it may stand in another journal. */
  async add(line: JobLine): Promise<void> {
    await this.#append(line);
    this.#take(line);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#writing.catch(() => undefined);
    await this.#tellIfTouched().catch(() => undefined);
    await this.#lines[Symbol.asyncDispose]();
  }

  #take(line: JobLine): void {
    this.#jobs.push(line);
    const { submission, digest, cluster, job, outcome, ms, widening } = line;
    if (cluster !== this.#circumstances.cluster) return;
    const tried = this.#tried.get(submission) ?? new Map<string, Tried>();
    this.#tried.set(submission, tried);
    const what = `${digest} ${job} ${this.#contentOf(line)}`;
    const before = tried.get(what);
    const attempts = (before?.attempts ?? 0) + 1;
    const stands = before === undefined ? outcome : standing(before.outcome, outcome);
    tried.set(what, {
      outcome: stands,
      settled: stands.verdict !== 'undecided' || attempts >= attemptsMax,
      attempts,
      ms: (before?.ms ?? 0) + ms,
      widening: Math.max(before?.widening ?? 1, widening),
    });
  }

  #contentOf({ job, content }: JobLine): string | undefined {
    const { jobs, formerRubric } = this.#circumstances;
    return content === formerRubric ? jobs.get(job) : content;
  }

  #append(entry: JobLine | { readonly class: GradedClass }): Promise<void> {
    this.#writing = this.#writing.then(async () => {
      try {
        await this.#tellIfTouched();
        await this.#lines.append(JSON.stringify(entry));
      } catch (cause) {
        throw notStored(`cannot write ${this.#path}`, cause, 'Make room; the same command then goes on.');
      }
    });
    return this.#writing;
  }

  async #tellIfTouched(): Promise<void> {
    if (!(await this.#lines.wasTouched()) || this.#wasTold) return;
    this.#wasTold = true;
    this.#say(
      `Somebody else wrote into ${this.#path} while grading was at work: a submission, as it seems. It does not count. Grade this class in containers (--cluster docker).`,
    );
  }
}
