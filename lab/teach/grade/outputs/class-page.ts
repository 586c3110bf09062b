/**
 * Renders the overview page for a class of students: the points of each submission, and the rubric items that
 * need the instructor's attention.
 */
import { joined, markup, nothing, type Markup } from '../../../support/escape.ts';
import { htmlPage, inlineScripts, moduleScript } from '../../../results/report/html-page.ts';
import { pageScript, styleSheet } from '../../../results/report/page-script.ts';
import { wholePart } from '../rubric/rubric.ts';
import type { GradedStatus } from '../score/grade.ts';
import type { ItemFinding } from '../score/item-status.ts';
import { finalScore, isFinal, type PublishedGrade, type PublishedPart } from './published-grade.ts';
import type { WorkerStatus } from '../work/worker-pool.ts';
import { describeTimeLimits, describeSkips } from './describe-grade.ts';
import { describeClocks, describeHosts } from './describe-clock.ts';
import { titleOf, feedbackOf } from './feedback.ts';
import { progressSection } from './progress.ts';
import { renderScore, scoreClass, formatScore, withheldLabels } from './points.ts';
import { describeDecision, describeDoubts, describeReview, overridesTemplate } from './describe-review.ts';

const css = ['teach/grade/outputs/page.css', 'teach/grade/outputs/page/class.css'].map(styleSheet).join('\n');

/** General information about the grading, shown above the grades. */
export interface ClassInfo {
  readonly title: string;
  readonly cluster: 'docker' | 'process';
  /** The active workers. Empty once everything is graded. */
  readonly workers: readonly WorkerStatus[];
}

export function renderClassPage(grades: readonly PublishedGrade[], info: ClassInfo): string {
  const provisional = grades.filter(({ score }) => score === 'provisional');
  const facts = [
    `${grades.length} ${grades.length === 1 ? 'submission' : 'submissions'}`,
    ...(grades.every(({ finished }) => finished)
      ? [grades.every(({ ungraded }) => ungraded === 0) ? 'all graded' : 'finished, with items not graded']
      : []),
    ...(provisional.length > 0 ? [`${provisional.length} provisional`] : []),
    describeHosts(grades, info.cluster),
  ];
  const body = [
    markup`<main>`,
    ...reviewSection(provisional),
    markup`<div class="beside">`,
    ...progressSection(grades, info.workers),
    ...mostLostSection(grades),
    markup`</div>`,
    ...describeClocks(grades).map((line) => markup`<p>${line}</p>`),
    ...skippedSection(grades),
    ...notGradedSection(grades),
    ...classTable(grades),
    ...unchargedSection(grades),
    ...decisionsSection(grades),
    markup`<footer><p>${describeTimeLimits(Math.max(1, ...grades.map(({ widening }) => widening)))}</p><p>Machine-readable results: <a href="grades.csv">grades.csv</a>, <a href="junit.xml">junit.xml</a>, and results for Gradescope, PrairieLearn and Autolab next to each submission’s page.</p></footer>`,
    markup`</main>`,
    moduleScript(pageScript('grades')),
  ];
  const heading = { headline: info.title, below: [markup`<p class="soft">${facts.join(' · ')}</p>`] };
  return htmlPage({ title: info.title, toolbar: 'Grades', heading, css, body, allows: [inlineScripts] });
}

function reviewSection(marked: readonly PublishedGrade[]): Markup[] {
  if (marked.length === 0) return [];
  return [
    markup`<section class="begin doubt" id="review"><h2>Needs review: ${marked.length} ${marked.length === 1 ? 'grade' : 'grades'}</h2>`,
    notesOn(marked, (grade) => [...describeDoubts(grade), ...grade.atStake]),
    markup`<details id="settle"><summary>How to settle a review</summary>`,
    markup`<p>Until then, the submission has no score. Add these entries to your <code>overrides.yaml</code>, write a comment after each <code>review</code>, and repeat the command with <code>--overrides overrides.yaml</code>. That accepts the lab’s result. To give other points, add <code>items: { PART/${marked[0]?.parts[0]?.items[0]?.isWholePart === true ? wholePart : 'ITEM'}: { points: 0, comment: … } }</code>.</p>`,
    markup`<pre>${overridesTemplate(marked)}</pre></details></section>`,
  ];
}

function decisionsSection(grades: readonly PublishedGrade[]): Markup[] {
  const decided = grades.filter((grade) => describeDecision(grade).length > 0);
  if (decided.length === 0) return [];
  return [
    markup`<section class="begin void" id="decisions"><h2>Your decisions</h2>${notesOn(decided, describeReview)}</section>`,
  ];
}

function unchargedSection(grades: readonly PublishedGrade[]): Markup[] {
  const describe = ({ parts }: PublishedGrade): string[] =>
    parts.flatMap(({ name, items }) =>
      items
        .flatMap(feedbackOf)
        .filter(({ isUncharged }) => isUncharged)
        .map((finding) => `${name}: ${finding.property} ${describeUncharged(finding)}.`),
    );
  const affected = grades.filter((grade) => describe(grade).length > 0);
  if (affected.length === 0) return [];
  return [
    markup`<section class="begin void" id="uncharged"><h2>Bugs that cost no points</h2>${notesOn(affected, describe)}`,
    markup`<p>To deduct points for one, use <code>--overrides</code>.</p></section>`,
  ];
}

function notesOn(grades: readonly PublishedGrade[], describe: (grade: PublishedGrade) => string[]): Markup {
  const notes = grades.map(
    (grade) =>
      markup`<li><a href="${partLink(grade)}">${grade.id}</a>: ${joined(describe(grade), markup`<br>`)}</li>`,
  );
  return markup`<ul>${notes}</ul>`;
}

const lossesMax = 5;
/** A rubric item is listed as commonly failed only if at least this many submissions failed it. */
const lostByMin = 2;

/**
 * Returns the rubric items that the most submissions failed, most frequent first, so that the instructor can
 * cover them in the next lecture.
 */
export function mostLost(grades: readonly PublishedGrade[]) {
  const losses = (grades[0]?.parts ?? []).flatMap((part, at) =>
    part.items.map((item, i) => {
      const having = (state: GradedStatus['state']): PublishedGrade[] =>
        grades.filter((grade) => {
          const own = grade.parts[at]?.items[i];
          return own?.status.state === state && isFinal(own.score);
        });
      const lostBy = having('lost');
      // Submissions that did not run the item, or have no final result for it, are not counted.
      const graded = lostBy.length + having('earned').length;
      return { part: part.name, item, lostBy, graded };
    }),
  );
  return losses
    .filter(({ lostBy }) => lostBy.length >= lostByMin)
    .toSorted((a, b) => b.lostBy.length - a.lostBy.length)
    .slice(0, lossesMax);
}

function mostLostSection(grades: readonly PublishedGrade[]): Markup[] {
  const losses = mostLost(grades);
  if (losses.length === 0) return [];
  return [
    markup`<section class="losses"><h2>Most often failed</h2><ol>`,
    ...losses.map(lossLine),
    markup`</ol></section>`,
  ];
}

/**
 * Renders one commonly failed rubric item with two links. The first link filters the table to the submissions
 * that failed the item, and needs JavaScript. The second link opens one such submission as an example.
 */
function lossLine({ part, item, lostBy, graded }: ReturnType<typeof mostLost>[number]): Markup {
  // The best-scoring submission is the clearest example, because it has the fewest other bugs.
  const [example] = lostBy.toSorted((a, b) => (finalScore(b) ?? -1) - (finalScore(a) ?? -1));
  return joined([
    markup`<li><a class="filter" href="#lost=${part}.${item.name}">${titleOf(part, item)}</a>`,
    markup`<b>${lostBy.length} of ${graded}</b> <span>${item.says}</span>`,
    example === undefined
      ? nothing
      : markup` <span>such as <a href="${partLink(example, part)}">${example.id}</a></span>`,
    markup`</li>`,
  ]);
}

/**
 * Lists why rubric items were skipped. Each reason appears once, since it usually applies to all students.
 */
function skippedSection(grades: readonly PublishedGrade[]): Markup[] {
  const reasons = describeSkips(grades).map((line) => markup`<p>${line}</p>`);
  if (reasons.length === 0) return [];
  return [
    markup`<section class="begin doubt" id="skipped"><h2>Grading is incomplete</h2>${reasons}`,
    markup`<p>A submission has no score until these points are graded or overridden. Each reason above says how to grade them.</p></section>`,
  ];
}

/** Lists the rubric items that were inconclusive, for each submission. */
function notGradedSection(grades: readonly PublishedGrade[]): Markup[] {
  const lines = grades.flatMap((grade) => grade.parts.flatMap((part) => linesOf(grade, part)));
  if (lines.length === 0) return [];
  return [
    markup`<details class="begin doubt" id="not-graded"><summary><h2>Not graded: ${lines.length} ${lines.length === 1 ? 'item' : 'items'}</h2></summary>`,
    markup`<p>The lab or this machine is at fault, so these submissions have no score yet. Run the same command to retry them.</p>`,
    markup`<ul>${lines}</ul></details>`,
  ];
}

function linesOf(grade: PublishedGrade, { name: part, items }: PublishedPart): Markup[] {
  return items.flatMap(({ name, points, status }) =>
    status.state === 'not-graded'
      ? [
          markup`<li><a href="${partLink(grade, part)}">${grade.id}</a>, ${part}: ${name} (${points}): ${status.why.split('\n')[0] ?? ''}</li>`,
        ]
      : [],
  );
}

/** Renders a row for each submission and a column for each rubric part. */
function classTable(grades: readonly PublishedGrade[]): Markup[] {
  const parts = grades[0]?.parts ?? [];
  return [
    filterForm(parts, grades.length),
    markup`<table class="class" style="--parts:${parts.length}">`,
    markup`<thead><tr><th scope="col"><span>submission</span></th><th scope="col" class="total"><span>score</span></th>${parts.map(({ name, points }) => markup`<th scope="col" class="part"><span>${name} <i>${points}</i></span></th>`)}</tr></thead>`,
    markup`<tbody>`,
    ...grades.map(row),
    markup`</tbody></table>`,
  ];
}

/** The form needs JavaScript, and is hidden without it. */
function filterForm(parts: readonly PublishedPart[], count: number): Markup {
  const choices = parts.map(({ name, items }) => {
    if (items[0]?.isWholePart === true) return markup`<option value="${name}">${name}</option>`;
    const each = items.map(
      (item) => markup`<option value="${name}.${item.name}">${name}: ${item.name}</option>`,
    );
    return markup`<optgroup label="${name}"><option value="${name}">${name}</option>${each}</optgroup>`;
  });
  return joined([
    markup`<form class="scripted" id="filter">`,
    markup`<label>Name <input type="search" id="name" autocomplete="off"></label>`,
    markup`<label>Lost points in <select id="lost"><option value="">any part or none</option>${choices}</select></label>`,
    markup`<output>${count} of ${count}</output>`,
    markup`</form>`,
  ]);
}

function row(grade: PublishedGrade): Markup {
  const lost = grade.parts.flatMap(lostIn).join(' ');
  const name = grade.name === grade.id ? nothing : markup` <small class="name">${grade.name}</small>`;
  const notes = [
    grade.score === 'provisional' ? markup`<b class="word doubt">needs review</b>` : undefined,
    grade.labScore === undefined ? undefined : `overridden; the lab gave ${grade.labScore}`,
    grade.blocker?.why.split('\n')[0],
  ].flatMap((note) => (note === undefined ? [] : markup` <small>${note}</small>`));
  return joined([
    markup`<tr${lost === '' ? '' : markup` data-lost="${lost}"`}>`,
    markup`<th scope="row"><a href="${partLink(grade)}">${grade.id}</a>${name}${notes}</th>`,
    markup`<td class="total"><span class="score ${scoreClass(grade)}">${renderScore(grade)}</span></td>`,
    ...grade.parts.map((part) => cell(grade, part)),
    markup`</tr>`,
  ]);
}

function cell(grade: PublishedGrade, part: PublishedPart): Markup {
  const title = isFinal(part.score) ? '' : markup` title="${withheldLabels[part.score]}"`;
  return markup`<td class="part ${scoreClass(part)}"${title}><a href="${partLink(grade, part.name)}">${formatScore(part)}</a></td>`;
}

/**
 * Returns the keys by which a table row can be filtered. If the submission lost points in this rubric part,
 * one key is the part's name, such as `reads`. Each failed item adds a key such as `reads.deposed`.
 */
function lostIn({ name, items }: PublishedPart): string[] {
  const losses = items.filter(({ hasLoss, score }) => hasLoss && isFinal(score));
  const failed = losses.filter(({ status }) => status.state === 'lost');
  return [...(losses.length > 0 ? [name] : []), ...failed.map((item) => `${name}.${item.name}`)];
}

/**
 * Returns the URL of a submission's page, relative to the overview page. With `part`, the URL points
 * to the section for that rubric part.
 */
function partLink({ id }: PublishedGrade, part?: string): string {
  const page = `submissions/${encodeURIComponent(id)}/index.html`;
  return part === undefined ? page : `${page}#${part}`;
}

function describeUncharged({ rule, provesInstead, isChargedEarlier }: ItemFinding): string {
  if (isChargedEarlier === true) return 'fails, but the same harm has already cost points without snapshots';
  if (rule === undefined) return 'fails, but that is attributed to the student’s Raft';
  if (provesInstead === undefined) return `violates ${rule}, which can lose data, but no run showed harm`;
  return `${provesInstead === null ? 'fails' : `violates ${provesInstead}`}, but no run showed harm`;
}
