/** Renders the HTML page of one submission: its score, the rubric items that it failed, and the evidence. */
import { tryAgainLabel } from '../../../results/report/failure-screen.ts';
import { joined, markup, nothing, stacked, type Markup } from '../../../support/escape.ts';
import { excerptHtml } from '../../../results/report/finding-html.ts';
import { htmlPage, notationHelp, type Heading } from '../../../results/report/html-page.ts';
import { styleSheet } from '../../../results/report/page-script.ts';
import type { JobFinding } from '../work/job-outcome.ts';
import type { ItemEvidence, ItemFinding } from '../score/item-status.ts';
import {
  finalScore,
  isFinal,
  type PublishedGrade,
  type PublishedItem,
  type PublishedPart,
} from './published-grade.ts';
import { calculationSection } from './calculation-table.ts';
import type { ClassInfo } from './class-page.ts';
import { renderScore, scoreClass, describeScore, formatScore } from './points.ts';
import { describeClock, describeHosts } from './describe-clock.ts';
import {
  describeTimeLimits,
  evidenceOf,
  describeUnchecked,
  describeSkips,
  states,
  labelOf,
  provisionalNotice,
  reasonOf,
} from './describe-grade.ts';
import { describeOverride, describeReview } from './describe-review.ts';
import {
  describeCost,
  factsOf,
  feedbackHeading,
  feedbackOf,
  lossesOf,
  type Fact,
  type Loss,
} from './feedback.ts';

const css = styleSheet('teach/grade/outputs/page.css');

export function renderSubmissionPage(grade: PublishedGrade, info: ClassInfo): string {
  return htmlPage({
    title: `${grade.id}: ${describeScore(grade)}`,
    toolbar: markup`<a href="../../index.html">${info.title}</a>`,
    heading: pageHeading(grade, info),
    css,
    body: [
      markup`<main>`,
      ...reviewSection(grade),
      ...lossesOf(grade).map(lossSection),
      ...calculationSection(grade),
      ...notGradedSection(grade),
      ...skippedSection(grade),
      ...selectionSection(grade),
      ...grade.parts.map((part) => partSection(part, grade)),
      markup`<footer><p>${lines([...describeClock(grade), describeTimeLimits(grade.widening)].join('\n'))}</p><p>Points are earned by runs that pass. Items that were inconclusive because of the lab are neither awarded nor deducted.</p><p>${notationHelp}</p><p class="soft">submission ${grade.id}, content ${grade.digest}</p></footer>`,
      markup`</main>`,
    ],
  });
}

function pageHeading(grade: PublishedGrade, { cluster }: ClassInfo): Heading {
  const facts = [
    ...(grade.name === grade.id ? [] : [grade.name]),
    describeHosts([grade], cluster),
    `${Math.round(grade.ms / 1_000)} s of tests`,
    ...(isFinal(grade.score) ? [] : [describeScore(grade)]),
  ];
  return {
    headline: grade.id,
    beside: markup`<p class="score ${scoreClass(grade)}">${renderScore(grade)}</p>`,
    below: [
      markup`<p class="soft">${facts.join(' · ')}</p>`,
      markup`<nav class="strip">${grade.parts.map(segment)}</nav>`,
    ],
  };
}

/**
 * Renders the segment of the score bar for one rubric part. The segment's width is proportional to the part's
 * points. Earned points are green, and a part without a score is grey.
 */
function segment(part: PublishedPart): Markup {
  const { name, points } = part;
  const share = Math.round(((finalScore(part) ?? 0) / points) * 100);
  return markup`<a href="#${name}" class="${scoreClass(part)}" style="flex-grow:${points};--share:${share}%"><span>${name}</span><em>${formatScore(part)} / ${points}</em></a>`;
}

function reviewSection(grade: PublishedGrade): Markup[] {
  const text = describeReview(grade).join('\n');
  if (text === '') return [];
  return [
    grade.review?.state === 'needed'
      ? markup`<section class="begin doubt"><h2>This grade is provisional</h2><p>${lines(text)}</p><p>${provisionalNotice}</p></section>`
      : markup`<section class="begin void"><h2>The instructor’s decision</h2><p>${lines(text)}</p></section>`,
  ];
}

function lossSection(loss: Loss): Markup {
  const { title, part, bugs, details = [] } = loss;
  const heading = part === undefined ? title : markup`<a href="#${part}">${title}</a>`;
  return markup`<section class="begin broken"><h2>${heading} <small>${describeCost(loss)}</small></h2>${bugs.map(factList)}${detailsBlock(details)}</section>`;
}

function factList(facts: readonly Fact[]): Markup {
  const rows = facts.map(([label, text]) => markup`<dt>${label}</dt><dd>${factHtml(label, text)}</dd>`);
  return markup`<dl>${rows}</dl>`;
}

function factHtml(label: string, text: string): Markup {
  if (label === 'code') return markup`<pre>${excerptHtml(text.split('\n'))}</pre>`;
  if (label === 'view') return markup`<a href="./${urlOf(text)}">Step through this failure</a>`;
  return label === 'replay' || label === tryAgainLabel ? markup`<code>${text}</code>` : lines(text);
}

function urlOf(path: string): string {
  return path.split('/').map(encodeURIComponent).join('/');
}

function notGradedSection({ blocker }: PublishedGrade): Markup[] {
  if (blocker?.cause !== 'lab') return [];
  return [
    markup`<section class="begin doubt"><h2>Not graded</h2><p>${lines(blocker.why)}</p>${detailsBlock(blocker.details)}</section>`,
  ];
}

function skippedSection(grade: PublishedGrade): Markup[] {
  const skipped = describeSkips([grade]);
  if (skipped.length === 0) return [];
  return [
    markup`<section class="begin doubt"><h2>Grading is incomplete</h2><p>${lines(skipped.join('\n'))}</p><p>These points are neither awarded nor deducted.</p></section>`,
  ];
}

function selectionSection({ selection }: PublishedGrade): Markup[] {
  if (selection.length === 0) return [];
  return [
    markup`<section class="begin doubt"><h2>What was graded</h2><p>${lines(selection.join('\n'))}</p></section>`,
  ];
}

function partSection(part: PublishedPart, grade: PublishedGrade): Markup {
  return stacked([
    markup`<section class="part" id="${part.name}">`,
    markup`<h2><span>${part.name}</span><span class="score ${scoreClass(part)}">${renderScore(part)}</span></h2>`,
    markup`<p class="soft">${part.says}</p>`,
    ...part.items.map((item) => itemBlock(item, grade)),
    markup`</section>`,
  ]);
}

function itemBlock(item: PublishedItem, { blocker }: PublishedGrade): Markup {
  const { status } = item.override?.lab ?? item;
  const state = item.score === 'provisional' ? 'not-graded' : item.status.state;
  // A problem that blocks all items, such as a failed build, is shown once at the top of the page instead.
  const why = status.state === 'out-of-reach' && blocker !== undefined ? '' : reasonOf(status);
  const unchecked = describeUnchecked(status, item.isWholePart);
  return stacked([
    markup`<article class="item ${state}">`,
    item.isWholePart === true
      ? nothing
      : markup`<div class="line"><span class="mark">${states[state].mark}</span><span class="name">${item.name}</span><span class="says">${item.says}</span><span class="word">${labelOf(item)}</span><span class="points">${formatScore(item)} / ${item.points}</span></div>`,
    ...describeOverride(item).map((line) => markup`<p class="shown">${lines(line)}</p>`),
    ...(why === '' ? [] : [markup`<p class="why">${lines(why)}</p>`]),
    ...(unchecked === ''
      ? []
      : [markup`<details class="why"><summary>What was not checked</summary>${lines(unchecked)}</details>`]),
    ...evidenceOf(status).flatMap((evidence) => evidenceBlock(evidence, item)),
    ...feedbackBlock(item),
    markup`</article>`,
  ]);
}

function feedbackBlock(item: PublishedItem): Markup[] {
  const blocks = feedbackOf(item).map((finding) => findingBlock(finding, item));
  return blocks.length === 0
    ? []
    : [markup`<div class="shown"><p class="remark">${feedbackHeading}</p>${blocks}</div>`];
}

function evidenceBlock(evidence: ItemEvidence, item: PublishedItem): Markup[] {
  const blocks = [...findingBlocks(evidence.findings, item), ...evidence.remarks.map(remarkBlock)];
  if (blocks.length === 0) return [];
  return [markup`<div class="shown">`, ...blocks, runLinks(evidence), markup`</div>`];
}

/** One bug can fail dozens of test cases, so all but its first are folded. */
function findingBlocks(findings: readonly ItemFinding[], item: PublishedItem): Markup[] {
  return [
    ...Map.groupBy(findings, ({ harm, violated, property }) => harm ?? violated ?? property).values(),
  ].map((ofBug) => {
    const [first = nothing, ...others] = ofBug.map((finding) => findingBlock(finding, item));
    if (others.length === 0) return first;
    const shared = ofBug[0]?.harm === undefined ? 'rule' : 'harm';
    return markup`${first}<details><summary>${others.length} more with the same ${shared}</summary>${others}</details>`;
  });
}

function findingBlock(finding: ItemFinding, item: PublishedItem): Markup {
  const { property, why, details } = finding;
  const cause = why === undefined ? '' : markup`<p><b>Rule to check:</b> ${lines(why)}</p>`;
  return markup`<div class="finding"><p><b>${property}</b></p>${factList(factsOf(finding, item))}${cause}${detailsBlock(details)}</div>`;
}

function remarkBlock({ property, summary }: JobFinding): Markup {
  return markup`<p class="remark">Also found, but not graded in this part: <b>${property}</b>. ${lines(summary)}</p>`;
}

/**
 * Renders the link to the run's report, and the replay command. The link starts with `../../` because this
 * page is two levels below the output folder.
 */
function runLinks({ run, replay, seed, findings }: ItemEvidence): Markup {
  const folder = run && urlOf(run);
  const parts = [
    ...(folder === undefined ? [] : [markup`<a href="../../${folder}/report.html">timeline of the run</a>`]),
    ...(seed === undefined ? [] : [`seed ${seed}`]),
    ...(replay === undefined || findings.length > 0 ? [] : [markup`replay: <code>${replay}</code>`]),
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
