/**
 * Renders the progress section of the grade overview page: the number of finished submissions, the estimated
 * remaining time, and the workers.
 */
import { markup, type Markup } from '../../../support/escape.ts';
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
 * Estimates the remaining time from the average of the finished submissions. Returns undefined while there is none.
 * @param processes the total number of grading processes on all workers
 */
export function remainingMs(grades: readonly PublishedGrade[], processes: number): number | undefined {
  // Submissions that could not be run (after a failed build, for example) would distort the average.
  const tested = grades.filter(({ blocker }) => blocker === undefined);
  const finished = tested.filter((grade) => grade.finished);
  if (processes === 0 || finished.length === 0) return undefined;
  const averageMs = sum(finished.map(({ ms }) => ms)) / finished.length;
  const rests = tested.map((grade) => (grade.finished ? 0 : Math.max(0, averageMs - grade.ms)));
  // The jobs of one submission run sequentially, so grading takes at least as long as the slowest submission.
  return Math.max(...rests, sum(rests) / processes);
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
