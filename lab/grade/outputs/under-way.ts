/** While a class is being graded: how far it is, how long the rest will take, and the workers. */
import { escaped } from '../../support/escape.ts';
import { pointsOf } from '../rubric/rubric.ts';
import { itemsOf, type Grade } from '../score/grade.ts';
import type { WorkerNote } from '../work/workforce.ts';
import { isPending } from './points.ts';

/** Nothing when all is graded. The page's program renews the page as long as this section is there. */
export function underWaySection(grades: readonly Grade[], workers: readonly WorkerNote[]): string[] {
  const finished = grades.filter((grade) => grade.finished).length;
  if (finished === grades.length) return [];
  const processes = workers.reduce((sum, worker) => sum + worker.processes, 0);
  const restMs = remainingMs(grades, processes);
  return [
    '<section class="under-way" id="under-way">',
    `<h2>${finished} of ${grades.length} graded${restMs === undefined ? '' : `, ${inWords(restMs)} to go`}</h2>`,
    `<progress max="${grades.length}" value="${finished}" aria-label="graded submissions"></progress>`,
    workers.length === 0
      ? '<p>No worker is there. If the grading was ended, the same command goes on where it stopped.</p>'
      : `<ul>${workers.map(workerLine).join('')}</ul>`,
    '<label class="scripted"><input type="checkbox" id="renew" checked> Keep this page up to date</label>',
    '</section>',
  ];
}

function workerLine({ name, busy, processes, measured }: WorkerNote, at: number): string {
  const work = `<b>${escaped(name)}</b>: ${busy} of ${processes} ${processes === 1 ? 'process' : 'processes'} busy`;
  if (measured === undefined) return `<li>${work}, has not measured itself yet</li>`;
  const { factor, says } = measured;
  return `<li><details id="worker-${at}"><summary>${work}, time limits × ${factor}</summary><p>${escaped(says)}</p></details></li>`;
}

/** Early parts take less time a point than later ones, so one submission must have come this far. */
const leastShare = 0.5;

/**
 * How long the rest of a class will take, by the time that its jobs took so far; undefined while too little is
 * known. Points stand for the work that it takes to decide them.
 * @param processes that grade, all workers' together
 */
export function remainingMs(grades: readonly Grade[], processes: number): number | undefined {
  // A submission that was given up early tells nothing about the others.
  const work = grades.filter(({ obstacle }) => obstacle === undefined).map(pointsOfWork);
  const isKnown = work.some(({ done, rest }) => done > 0 && done >= leastShare * (done + rest));
  if (processes === 0 || !isKnown) return undefined;
  const msPerPoint = sum(work.map(({ ms }) => ms)) / sum(work.map(({ done }) => done));
  const rests = work.map(({ rest }) => rest * msPerPoint);
  // The jobs of one submission are done one after another.
  return Math.max(...rests, sum(rests) / processes);
}

/** Items that take no run, since the submission leaves them out, are no work. */
function pointsOfWork(grade: Grade): { done: number; rest: number; ms: number } {
  const items = itemsOf(grade).filter(
    ({ standing }) => standing.state !== 'not-attempted' && standing.state !== 'unsupported',
  );
  const rest = pointsOf(items.filter(isPending));
  return { done: pointsOf(items) - rest, rest, ms: grade.ms };
}

/** `about 40 minutes`: no more exact than an estimate can be. */
export function inWords(ms: number): string {
  const minutes = ms / 60_000;
  if (minutes < 1) return 'less than a minute';
  if (minutes < 1.5) return 'about a minute';
  if (minutes < 10) return `about ${Math.round(minutes)} minutes`;
  if (minutes < 90) return `about ${Math.round(minutes / 5) * 5} minutes`;
  return `about ${Math.round(minutes / 30) / 2} hours`;
}

function sum(numbers: readonly number[]): number {
  return numbers.reduce((all, one) => all + one, 0);
}
