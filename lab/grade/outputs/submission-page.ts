/** Renders the HTML page of one submission: its score, the rubric items that it failed, and the evidence. */
import { readFileSync } from 'node:fs';
import { joined, markup, nothing, stacked, type Markup } from '../../support/escape.ts';
import { htmlPage, notationHelp } from '../../results/report/html-page.ts';
import { describeProperty } from '../../check/verdict.ts';
import { linearizableWrites, linearizableWritesDescription } from '../score/linearizable-writes.ts';
import type { JobFinding } from '../work/job.ts';
import type { ItemEvidence } from '../score/item-status.ts';
import { isUngraded, ungradedPoints, type Grade, type ItemGrade, type PartGrade } from '../score/grade.ts';
import type { ClassInfo } from './class-page.ts';
import { renderScore, isPending, scoreClass, formatEarned } from './points.ts';
import { describeClock } from './describe-clock.ts';
import {
  describeTimeLimits,
  evidenceOf,
  describeChecked,
  describeSkips,
  states,
  reasonOf,
} from './describe-grade.ts';
import type { ReproducerInfo } from '../../results/report/run-info.ts';

const css = readFileSync(new URL('./page.css', import.meta.url), 'utf8');

export function renderSubmissionPage(grade: Grade, info: ClassInfo): string {
  return htmlPage(`${formatEarned(grade)} of ${grade.maximum}: ${grade.name}`, css, [
    pageHeader(grade, info),
    markup`<main>`,
    ...firstProblemSection(grade),
    ...skippedSection(grade),
    ...selectionSection(grade),
    ...grade.parts.map((part) => partSection(part, grade)),
    markup`<footer><p>${lines([...describeClock(grade), describeTimeLimits(grade.widening)].join('\n'))}</p><p>Points are earned by runs that pass. Items that were inconclusive because of the lab are neither awarded nor deducted.</p><p>${notationHelp}</p><p class="soft">submission ${grade.id}, content ${grade.digest}</p></footer>`,
    markup`</main>`,
  ]);
}

function pageHeader(grade: Grade, { title, cluster }: ClassInfo): Markup {
  const notGraded = ungradedPoints(grade);
  const facts = [
    cluster === 'docker' ? 'in containers' : 'in processes',
    `${Math.round(grade.ms / 1_000)} s of tests`,
    ...(grade.finished ? [] : ['grading is not finished']),
    ...(notGraded > 0 ? [`${notGraded} points not graded`] : []),
  ];
  return stacked([
    markup`<header><div class="wide">`,
    markup`<p class="soft"><a href="../../index.html">${title}</a></p>`,
    markup`<div class="headline"><h1>${grade.name}</h1><p class="score ${scoreClass(grade)}">${renderScore(grade)}</p></div>`,
    markup`<p class="soft">${facts.join(' · ')}</p>`,
    markup`<nav class="strip">${grade.parts.map(segment)}</nav>`,
    markup`</div></header>`,
  ]);
}

/**
 * Renders the segment of the score bar for one rubric part. The segment's width is proportional to the part's
 * points. Earned points are green, and ungraded points are grey.
 */
function segment(part: PartGrade): Markup {
  const { name, earned, maximum, points } = part;
  const percent = (some: number): number => Math.round((some / points) * 100);
  return markup`<a href="#${name}" class="${scoreClass(part)}" style="flex-grow:${points};--share:${percent(earned)}%;--graded:${percent(maximum)}%"><span>${name}</span><em>${formatEarned(part)} / ${maximum}</em></a>`;
}

/**
 * Renders the problem that the student should fix first. The rubric's parts build on each other, so the first
 * failure often causes the later ones.
 */
function firstProblemSection({ blocker, parts }: Grade): Markup[] {
  if (blocker !== undefined)
    return [
      markup`<section class="begin ${blocker.cause === 'lab' ? 'doubt' : 'broken'}"><h2>${blocker.cause === 'lab' ? 'Not graded' : 'Begin here'}</h2><p>${lines(blocker.why)}</p>${detailsBlock(blocker.details)}</section>`,
    ];
  const first = parts.flatMap((part) =>
    part.items.filter(({ status }) => status.state === 'lost').map((item) => ({ part, item })),
  )[0];
  if (first === undefined) return [];
  return [
    markup`<section class="begin broken"><h2>Begin here</h2><p><a href="#${first.part.name}">${first.part.name}: ${first.item.name}</a>. ${first.item.says} Parts build on each other, so this may also cause later failures.</p></section>`,
  ];
}

function skippedSection(grade: Grade): Markup[] {
  const skipped = describeSkips([grade]);
  if (skipped.length === 0) return [];
  return [
    markup`<section class="begin doubt"><h2>Grading is incomplete</h2><p>${lines(skipped.join('\n'))}</p><p>These points are neither awarded nor deducted.</p></section>`,
  ];
}

function selectionSection({ selection }: Grade): Markup[] {
  if (selection.length === 0) return [];
  return [
    markup`<section class="begin doubt"><h2>What was graded</h2><p>${lines(selection.join('\n'))}</p></section>`,
  ];
}

function partSection(part: PartGrade, grade: Grade): Markup {
  return stacked([
    markup`<section class="part" id="${part.name}">`,
    markup`<h2><span>${part.name}</span><span class="score ${scoreClass(part)}">${renderScore(part)}</span></h2>`,
    markup`<p class="soft">${part.says}</p>`,
    ...part.items.map((item) => itemBlock(item, grade)),
    markup`</section>`,
  ]);
}

function itemBlock(item: ItemGrade, { blocker }: Grade): Markup {
  const { status, points, earned } = item;
  // A problem that blocks all items, such as a failed build, is shown once at the top of the page instead.
  const why = status.state === 'out-of-reach' && blocker !== undefined ? '' : reasonOf(status);
  const examined = describeChecked(status);
  const score = isUngraded(item) ? '?' : earned;
  return stacked([
    markup`<article class="item ${status.state}">`,
    markup`<div class="line"><span class="mark">${states[status.state].mark}</span><span class="name">${item.name}</span><span class="says">${item.says}</span><span class="word">${states[status.state].label}</span><span class="points">${isPending(item) ? '…' : score} / ${points}</span></div>`,
    ...(why === '' ? [] : [markup`<p class="why">${lines(why)}</p>`]),
    ...(examined === ''
      ? []
      : [markup`<details class="why"><summary>What was examined</summary>${lines(examined)}</details>`]),
    ...evidenceOf(status).flatMap((evidence) => evidenceBlock(evidence, status.state === 'lost')),
    markup`</article>`,
  ]);
}

function evidenceBlock(evidence: ItemEvidence, lost: boolean): Markup[] {
  const blocks = [
    ...(lost ? evidence.findings.map(findingBlock) : []),
    ...(evidence.reproducer === undefined ? [] : [reproducerBlock(evidence.reproducer)]),
    ...(evidence.reproducerError === undefined
      ? []
      : [markup`<p class="remark">${lines(evidence.reproducerError)}</p>`]),
    ...evidence.remarks.map(remarkBlock),
  ];
  if (blocks.length === 0) return [];
  return [markup`<div class="shown">`, ...blocks, runLinks(evidence), markup`</div>`];
}

function findingBlock({ property, summary, why, details }: JobFinding): Markup {
  const cause = why === undefined ? '' : markup`<p><b>Probable cause:</b> ${lines(why)}</p>`;
  const description =
    property === linearizableWrites ? linearizableWritesDescription : describeProperty(property);
  return markup`<div class="finding"><p><b>${property}</b>${description === '' ? '' : markup` <span class="soft">${description}</span>`}</p><p>${lines(summary)}</p>${cause}${detailsBlock(details)}</div>`;
}

function reproducerBlock({ steps, seen, again }: ReproducerInfo): Markup {
  return markup`<div class="finding"><p><b>Minimal reproducer with a single node</b></p><ol>${steps.map((step) => markup`<li>${step}</li>`)}</ol><p>${seen}</p><p>To replay these steps: <code>${again}</code></p></div>`;
}

function remarkBlock({ property, summary }: JobFinding): Markup {
  return markup`<p class="remark">Also found, but not graded in this part: <b>${property}</b>. ${lines(summary)}</p>`;
}

/**
 * Renders the link to the run's report, and the replay command. The link starts with `../../` because this
 * page is two levels below the output folder.
 */
function runLinks({ run, replay, seed }: ItemEvidence): Markup {
  const folder = run?.split('/').map(encodeURIComponent).join('/');
  const parts = [
    ...(folder === undefined ? [] : [markup`<a href="../../${folder}/report.html">timeline of the run</a>`]),
    ...(seed === undefined ? [] : [`seed ${seed}`]),
    ...(replay === undefined ? [] : [markup`replay: <code>${replay}</code>`]),
  ];
  return parts.length === 0 ? nothing : markup`<p class="where">${joined(parts, ' · ')}</p>`;
}

const openLinesMax = 8;

function detailsBlock(details: readonly string[]): Markup {
  if (details.length === 0) return nothing;
  const text = markup`<pre>${details.join('\n')}</pre>`;
  return details.length <= openLinesMax
    ? text
    : markup`<details><summary>${details.length} lines</summary>${text}</details>`;
}

function lines(text: string): Markup {
  return joined(text.split('\n'), markup`<br>`);
}
