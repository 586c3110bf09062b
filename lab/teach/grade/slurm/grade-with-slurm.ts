/**
 * `raft-lab grade --slurm`: splits the submissions into shares (shards). Each job of a Slurm job array grades
 * one share into a separate folder, and the results are then merged. The folders and the key that signs the
 * user's results must be on a shared file system.
 */
import { hash } from 'node:crypto';
import { readdir, readFile, realpath } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Skip } from '../../../support/check-outcome.ts';
import { isRoot } from '../../../os/sandbox-user.ts';
import { shellWord } from '../../../support/shell-word.ts';
import { announceSkips } from '../announce-skips.ts';
import { classClock } from '../class-clock.ts';
import { classDecisions, type DecisionOptions } from '../class-decisions.ts';
import { gradedSoFar } from '../class-rubric.ts';
import { openGradesFolder } from '../work/grades-folder.ts';
import type { GradedClass } from '../work/journal-lines.ts';
import { gather, readGradedFolder, type GradedFolder } from '../merge/gather.ts';
import { isSkipped, isUngraded, itemsOf } from '../score/grade.ts';
import type { ReviewedGrade } from '../review/reviewed-grade.ts';
import { probeMachine } from '../work/probe-disks.ts';
import type { GradingCluster } from '../work/task.ts';
import { shareOf } from '../submission/share.ts';
import { cancelJobs, openJobs, submitJobs, type OpenJob } from './job-array.ts';

/** Slurm's controller serves all users, so the lab asks it seldom. */
const pollIntervalMs = 5_000;
/** Slurm sends SIGTERM this long before a job's time limit, so that the current run can shut down cleanly. */
const warningSeconds = 60;

export interface SlurmOptions extends DecisionOptions {
  readonly gradedClass: GradedClass;
  /** The number of Slurm jobs, each of which grades one share of the submissions. */
  readonly jobs: number;
  /**
   * Returns the shell command that grades one share of the submissions. Its arguments are already
   * shell-quoted.
   */
  readonly command: (share: string, out: string) => string;
  /** Options for sbatch. */
  readonly options: readonly string[];
  readonly signal: AbortSignal;
}

/** @throws LabError `environment` if Slurm is missing or rejects the jobs */
export async function gradeWithSlurm(slurm: SlurmOptions): Promise<readonly ReviewedGrade[]> {
  const { out, jobs, command, options, signal, logLine } = slurm;
  // The clock is chosen once, here. Each Slurm job reads it from the journal that `prepareShares` writes for it.
  const gradedClass = {
    ...slurm.gradedClass,
    decisions: await classDecisions(slurm),
    clock: await classClock(slurm.gradedClass.clock, { ...slurm.gradedClass, out, logLine }),
  };
  await openGradesFolder(out);
  const realOut = await realpath(out);
  /** The folder that contains each Slurm job's output folder and log. */
  const shares = join(realOut, 'shares');
  const jobsName = `raft-lab-${hash('sha256', realOut).slice(0, 16)}`;
  const logOf = (number: string, folder = shares): string => join(folder, `${number}.log`);
  const isStopped = (): boolean => signal.aborted;

  const gatherShares = async (): Promise<readonly ReviewedGrade[]> => {
    const names = await readdir(shares).catch(() => []);
    const parts: GradedFolder[] = [];
    for (const folder of names.filter((name) => !name.endsWith('.log')).map((name) => join(shares, name)))
      if ((await gradedSoFar(folder)).gradedClass !== undefined)
        parts.push(await readGradedFolder(folder, logLine));
    return gather(gradedClass, parts, out, logLine);
  };

  /** Waits for all Slurm jobs, or cancels them on abort. Merges their results whenever a job has finished. */
  const waitUntilFinished = async (): Promise<readonly ReviewedGrade[]> => {
    let most = 0;
    let latestProgress = '';
    let grades: readonly ReviewedGrade[] | undefined;
    for (let before = -1; ;) {
      const open = await openJobs(jobsName, signal);
      if (isStopped() && open.length > 0) await cancelJobs(jobsName);
      if (open.length !== before || isStopped()) grades = await gatherShares();
      if (grades !== undefined && (open.length === 0 || isStopped())) return grades;
      before = open.length;
      most = Math.max(most, open.length);
      const progress = describeProgress(open, most);
      if (progress !== latestProgress) logLine(progress);
      latestProgress = progress;
      await sleep(pollIntervalMs, undefined, { signal }).catch(() => undefined);
    }
  };

  /** Returns the numbers of the shares (one per Slurm job) that still have submissions to grade. */
  const unfinished = (
    grades: readonly ReviewedGrade[],
    isOpen = (grade: ReviewedGrade) => !grade.finished,
  ): readonly number[] =>
    Array.from({ length: jobs }, (_, at) => at + 1).filter((number) =>
      shareOf(grades, { number, of: jobs }).some(isOpen),
    );

  /**
   * Copies the outcomes recorded so far into the output folder of each Slurm job. Finished work is then not
   * repeated, even if the submissions are divided among the jobs differently this time.
   */
  const prepareShares = async (numbers: readonly number[]): Promise<void> => {
    const whole = await readGradedFolder(out, logLine);
    for (const number of numbers) {
      const submissions = shareOf(gradedClass.submissions, { number, of: jobs });
      await gather({ ...gradedClass, submissions }, [whole], join(shares, String(number)), logLine);
    }
  };

  const submit = async (numbers: readonly number[]): Promise<void> => {
    const share = `"$SLURM_ARRAY_TASK_ID"`;
    // `exec` replaces the shell, so that Slurm's signals reach the lab.
    const script = `#!/bin/sh\nexec ${command(`${share}/${jobs}`, `${shellWord(shares)}/${share}`)}\n`;
    const log = logOf('%a', shares.replaceAll('%', '%%'));
    const own = ['--array', numbers.join(','), '--output', log, '--signal', `B:TERM@${warningSeconds}`];
    await submitJobs(jobsName, script, [...own, ...options]);
  };

  // Jobs of an earlier invocation that was killed may still be running.
  const before = await waitUntilFinished();
  const hasDiskFaults = await announceSkips(gradedClass, before, { whyNoDiskFaults }, logLine);
  const able = new Set(gradedClass.submissions.filter(hasDiskFaults).map(({ id }) => id));
  const isOpen = (grade: ReviewedGrade): boolean =>
    !grade.finished ||
    itemsOf(grade).some((item) => isUngraded(item) && (!isSkipped(item) || able.has(grade.id)));
  const open = unfinished(before, isOpen);
  if (open.length === 0 || isStopped()) return before;
  await prepareShares(open);
  await submit(open);
  logLine(`Submitted to Slurm, one job for each unfinished share: ${open.join(', ')}.`);
  const grades = await waitUntilFinished();
  if (isStopped()) return grades;
  for (const number of unfinished(grades))
    logLine(
      `Share ${number}/${jobs} is not finished: its job failed or hit its time limit. ${await describeLogEnd(logOf(String(number)))}`,
    );
  return grades;
}

/**
 * Returns why the Slurm jobs will be unable to inject disk faults, if that is known in advance. The jobs run
 * as the current user. For plain processes, a non-root user needs the recorder, which is assumed not to work
 * on the cluster's machines if it does not work here. Otherwise each job has to probe its own machine.
 */
function whyNoDiskFaults(cluster: GradingCluster): Promise<Skip | undefined> {
  return cluster === 'process' && !isRoot() ? probeMachine(cluster) : Promise.resolve(undefined);
}

function describeProgress(open: readonly OpenJob[], all: number): string {
  const waiting = open.filter(({ isWaiting }) => isWaiting);
  const reasons = new Set(waiting.map(({ reason }) => reason));
  const wait = waiting.length === 0 ? '' : `, ${waiting.length} pending (${[...reasons].join(', ')})`;
  return `Slurm: ${all - open.length} of ${all} jobs are done, ${open.length - waiting.length} running${wait}.`;
}

/** Returns a sentence that quotes the last line of a job's log. */
async function describeLogEnd(log: string): Promise<string> {
  const text = await readFile(log, 'utf8').catch(() => undefined);
  const last = text?.trimEnd().split('\n').at(-1)?.trim();
  if (last === undefined) return `The job never started: ${log} does not exist.`;
  return last === '' ? `Its log, ${log}, is empty.` : `Its log, ${log}, ends with: ${last}`;
}
