/**
 * Renders the progress section of the grade overview page: the number of finished submissions, the estimated
 * remaining time, and the workers.
 */
import { markup, type Markup } from '../../../support/escape.ts';
import { pointsOf } from '../rubric/rubric.ts';
import type { WorkerStatus } from '../work/worker-pool.ts';
import type { PublishedGrade } from './published-grade.ts';
import { sum } from '../../../support/sum.ts';

/**
 * Renders the progress section, or nothing once every submission is graded. The page keeps reloading itself
 * as long as it contains this section.
 */
export function progressSection(
  grades: readonly PublishedGrade[],
  workers: readonly WorkerStatus[],
): Markup[] {
  const finished = grades.filter((grade) => grade.finished).length;
  if (finished === grades.length) return [];
  const processes = workers.reduce((sum, worker) => sum + worker.processes, 0);
  const restMs = remainingMs(grades, processes);
  return [
    markup`<section class="progress" id="progress">`,
    markup`<h2>${finished} of ${grades.length} graded${restMs === undefined ? '' : `, ${formatEstimate(restMs)} to go`}</h2>`,
    markup`<progress max="${grades.length}" value="${finished}" aria-label="graded submissions"></progress>`,
    workers.length === 0
      ? markup`<p>No worker is running. If grading was stopped, run the same command to resume.</p>`
      : markup`<ul>${workers.map(workerLine)}</ul>`,
    markup`<label class="scripted"><input type="checkbox" id="renew" checked> Keep this page up to date</label>`,
    markup`</section>`,
  ];
}

function workerLine({ name, busy, processes, measured }: WorkerStatus, at: number): Markup {
  const work = markup`<b>${name}</b>: ${busy} of ${processes} ${processes === 1 ? 'process' : 'processes'} busy`;
  if (measured === undefined) return markup`<li>${work}, not calibrated yet</li>`;
  const { factor, says } = measured;
  return markup`<li><details id="worker-${at}"><summary>${work}, time limits × ${factor}</summary><p>${says}</p></details></li>`;
}

/**
 * No time estimate is shown until one submission is graded this far, as a fraction of its points. The first
 * rubric parts are quicker to grade than later ones, so an earlier estimate would be too low.
 */
const progressMin = 0.5;

/**
 * Estimates the remaining time from the average time per point so far. Returns undefined while there is too
 * little data.
 * @param processes the total number of grading processes on all workers
 */
export function remainingMs(grades: readonly PublishedGrade[], processes: number): number | undefined {
  // Submissions that could not be run (after a failed build, for example) would distort the average.
  const work = grades.filter(({ blocker }) => blocker === undefined).map(pointsOfWork);
  const isKnown = work.some(({ done, rest }) => done > 0 && done >= progressMin * (done + rest));
  if (processes === 0 || !isKnown) return undefined;
  const msPerPoint = sum(work.map(({ ms }) => ms)) / sum(work.map(({ done }) => done));
  const rests = work.map(({ rest }) => rest * msPerPoint);
  // The jobs of one submission run sequentially, so grading takes at least as long as the slowest submission.
  return Math.max(...rests, sum(rests) / processes);
}

/**
 * Returns how many of a submission's points are already graded and how many are pending. Rubric items that
 * are not attempted or not supported are never run, so they are not counted.
 */
function pointsOfWork(grade: PublishedGrade): { done: number; rest: number; ms: number } {
  const items = grade.parts
    .flatMap((part) => part.items)
    .filter(({ status }) => status.state !== 'not-attempted' && status.state !== 'unsupported');
  const rest = pointsOf(items.filter(({ status }) => status.state === 'pending'));
  return { done: pointsOf(items) - rest, rest, ms: grade.ms };
}

/** Formats a rough duration, such as `about 40 minutes`. */
export function formatEstimate(ms: number): string {
  const minutes = ms / 60_000;
  if (minutes < 1) return 'less than a minute';
  if (minutes < 1.5) return 'about a minute';
  if (minutes < 10) return `about ${Math.round(minutes)} minutes`;
  if (minutes < 90) return `about ${Math.round(minutes / 5) * 5} minutes`;
  return `about ${Math.round(minutes / 30) / 2} hours`;
}
