/** The page of the class: the points of each submission, and the items that the instructor should look at. */
import { readFileSync } from 'node:fs';
import { escaped } from '../../support/escape.ts';
import { htmlPage } from '../../results/report/html-page.ts';
import { joinedScript } from '../../results/report/page-script.ts';
import { isUngraded, ungradedPoints, type Grade, type ItemGrade, type PartGrade } from '../score/grade.ts';
import type { WorkerNote } from '../work/workforce.ts';
import { limitWords, skippedWords } from './standing-words.ts';
import { isComplete } from './summary.ts';
import { underWaySection } from './under-way.ts';
import { figure, isPending, shareClass, soFar } from './points.ts';

const css = ['./page.css', './page/class.css']
  .map((file) => readFileSync(new URL(file, import.meta.url), 'utf8'))
  .join('\n');
const script = joinedScript(new URL('./page/main.mjs', import.meta.url));

/** Facts about the class, shown beside the grades. */
export interface ClassInfo {
  readonly title: string;
  readonly cluster: 'docker' | 'process';
  /** The workers that are at work now; none when everything is graded. */
  readonly workers: readonly WorkerNote[];
}

export function renderClassPage(grades: readonly Grade[], info: ClassInfo): string {
  const facts = [
    `${grades.length} ${grades.length === 1 ? 'submission' : 'submissions'}`,
    ...(grades.every(({ finished }) => finished)
      ? [grades.every(isComplete) ? 'all graded' : 'finished, with items not graded']
      : []),
    info.cluster === 'docker' ? 'in containers' : 'in processes',
  ];
  const body = [
    '<header><div class="wide">',
    `<div class="headline"><h1>${escaped(info.title)}</h1></div>`,
    `<p class="soft">${facts.join(' · ')}</p>`,
    '</div></header>',
    '<main>',
    '<div class="beside">',
    ...underWaySection(grades, info.workers),
    ...mostLostSection(grades),
    '</div>',
    ...skippedSection(grades),
    ...notGradedSection(grades),
    ...classTable(grades),
    `<footer><p>${limitWords(Math.max(1, ...grades.map(({ widening }) => widening)))}</p><p>The same for programs: <a href="grades.csv">grades.csv</a>, <a href="junit.xml">junit.xml</a>, and results for Gradescope, PrairieLearn and Autolab beside each submission’s page.</p></footer>`,
    '</main>',
    `<script type="module">${script}</script>`,
  ];
  return htmlPage(info.title, css, body, 'scripts');
}

const lossesMax = 5;
/** A mistake of one submission says nothing about the class. */
const lostByMin = 2;

/** The items that cost most submissions their points, most first: subjects for the next lecture. */
export function mostLost(grades: readonly Grade[]) {
  const losses = (grades[0]?.parts ?? []).flatMap((part, at) =>
    part.items.map((item, i) => {
      const having = (state: ItemGrade['standing']['state']): Grade[] =>
        grades.filter((grade) => grade.parts[at]?.items[i]?.standing.state === state);
      const lostBy = having('lost');
      // In others it was not tried, or not decided.
      const graded = lostBy.length + having('earned').length;
      return { part: part.name, item, lostBy, graded };
    }),
  );
  return losses
    .filter(({ lostBy }) => lostBy.length >= lostByMin)
    .toSorted((a, b) => b.lostBy.length - a.lostBy.length)
    .slice(0, lossesMax);
}

function mostLostSection(grades: readonly Grade[]): string[] {
  const losses = mostLost(grades);
  if (losses.length === 0) return [];
  return ['<section class="losses"><h2>Most often lost</h2><ol>', ...losses.map(lossLine), '</ol></section>'];
}

/** The first link is for the page's program, which shows these submissions; the last needs none. */
function lossLine({ part, item, lostBy, graded }: ReturnType<typeof mostLost>[number]): string {
  // A good submission shows one mistake, and not ten.
  const [example] = lostBy.toSorted((a, b) => b.earned - a.earned);
  return [
    `<li><a class="filter" href="#lost=${part}.${item.name}">${part}: ${item.name}</a>`,
    `<b>${lostBy.length} of ${graded}</b> <span>${escaped(item.says)}</span>`,
    example && ` <span>such as <a href="${partLink(example, part)}">${escaped(example.name)}</a></span>`,
    '</li>',
  ].join('');
}

/** A skip usually concerns the whole class, so each reason is given once. */
function skippedSection(grades: readonly Grade[]): string[] {
  const reasons = skippedWords(grades).map((line) => `<p>${escaped(line)}</p>`);
  if (reasons.length === 0) return [];
  return [
    `<section class="begin doubt" id="skipped"><h2>Grading is incomplete</h2>${reasons.join('')}`,
    '<p>These points are out of score and maximum. The same command grades them on a machine that can test them.</p></section>',
  ];
}

/** The items that the lab could not decide, submission by submission. */
function notGradedSection(grades: readonly Grade[]): string[] {
  const lines = grades.flatMap((grade) => grade.parts.flatMap((part) => linesOf(grade, part)));
  if (lines.length === 0) return [];
  return [
    `<details class="begin doubt" id="not-graded"><summary><h2>Not graded: ${lines.length} ${lines.length === 1 ? 'item' : 'items'}</h2></summary>`,
    '<p>These points are out of score and maximum, since the lab or this machine is the reason. The same command tries them again.</p>',
    `<ul>${lines.join('')}</ul></details>`,
  ];
}

function linesOf(grade: Grade, { name: part, items }: PartGrade): string[] {
  return items.flatMap(({ name, points, standing }) =>
    standing.state === 'not-graded'
      ? [
          `<li><a href="${partLink(grade, part)}">${escaped(grade.name)}</a>, ${part}: ${name} (${points}): ${escaped(standing.why.split('\n')[0] ?? '')}</li>`,
        ]
      : [],
  );
}

/**
 * A row for each submission, a column for each part. Names of parts and items need no escaping: `rubric.ts`
 * allows a-z, 0-9 and hyphens.
 */
function classTable(grades: readonly Grade[]): string[] {
  const parts = grades[0]?.parts ?? [];
  return [
    filterForm(parts, grades.length),
    `<table class="class" style="--parts:${parts.length}">`,
    `<thead><tr><th scope="col"><span>submission</span></th><th scope="col" class="total"><span>score</span></th>${parts.map(({ name, points }) => `<th scope="col" class="part"><span>${name} <i>${points}</i></span></th>`).join('')}</tr></thead>`,
    '<tbody>',
    ...grades.map(row),
    '</tbody></table>',
  ];
}

/** Does nothing without the page's program, and is not shown then. */
function filterForm(parts: readonly PartGrade[], count: number): string {
  const choices = parts.map(({ name, items }) => {
    const each = items.map((item) => `<option value="${name}.${item.name}">${name}: ${item.name}</option>`);
    return `<optgroup label="${name}"><option value="${name}">${name}</option>${each.join('')}</optgroup>`;
  });
  return [
    '<form class="scripted" id="filter">',
    '<label>Name <input type="search" id="name" autocomplete="off"></label>',
    `<label>Lost points in <select id="lost"><option value="">any part or none</option>${choices.join('')}</select></label>`,
    `<output>${count} of ${count}</output>`,
    '</form>',
  ].join('');
}

function row(grade: Grade): string {
  const lost = grade.parts.flatMap(lostIn).join(' ');
  const note = grade.obstacle?.why.split('\n')[0];
  return [
    `<tr${lost === '' ? '' : ` data-lost="${lost}"`}>`,
    `<th scope="row"><a href="${partLink(grade)}">${escaped(grade.name)}</a>${note === undefined ? '' : `<small>${escaped(note)}</small>`}</th>`,
    `<td class="total"><span class="score ${shareClass(grade)}">${figure(grade)}</span></td>`,
    ...grade.parts.map((part) => cell(grade, part)),
    '</tr>',
  ].join('');
}

function cell(grade: Grade, part: PartGrade): string {
  const missing = ungradedPoints(part);
  const title = missing > 0 ? ` title="${missing} points not graded"` : '';
  const mark = missing > 0 ? '<sup>?</sup>' : '';
  return `<td class="part ${shareClass(part)}"${title}><a href="${partLink(grade, part.name)}">${part.maximum === 0 ? '–' : soFar(part)}${mark}</a></td>`;
}

/** `reads` if the part lost points, and `reads.deposed` for an item that was tried and lost. */
function lostIn({ name, items }: PartGrade): string[] {
  const isLost = (item: ItemGrade): boolean =>
    !isPending(item) && item.standing.state !== 'earned' && !isUngraded(item);
  const lostItems = items.filter(({ standing }) => standing.state === 'lost');
  return [...(items.some(isLost) ? [name] : []), ...lostItems.map((item) => `${name}.${item.name}`)];
}

/** From the class's page to a submission's, or to the evidence for one part of it; as an attribute. */
function partLink({ id }: Grade, part?: string): string {
  const page = `submissions/${escaped(encodeURIComponent(id))}/index.html`;
  return part === undefined ? page : `${page}#${part}`;
}
