/** Renders how each part's score follows from its tests and its cap. */
import { markup, type Markup } from '../../../support/escape.ts';
import type { PublishedGrade, PublishedItem } from './published-grade.ts';
import { formatScore } from './points.ts';
import { titleOf } from './feedback.ts';
import { labelOf } from './describe-grade.ts';

export function calculationSection(grade: PublishedGrade): Markup[] {
  if (grade.parts.every(({ items }) => items.every(({ calculation }) => calculation === undefined)))
    return [];
  const rows = grade.parts.flatMap(({ name, items }) =>
    items.map(
      (item) =>
        markup`<tr><th scope="row"><a href="#${name}">${titleOf(name, item)}</a></th>${cells(item)}</tr>`,
    ),
  );
  const headings = ['part', 'functional tests', 'worst failure', 'points × min(share, cap)'];
  return [
    markup`<section class="calculation"><table><thead><tr>${headings.map((text) => markup`<th scope="col">${text}</th>`)}</tr></thead>`,
    markup`<tbody>${rows}</tbody></table>`,
    markup`<p class="soft">${describeCaps(grade)}</p></section>`,
  ];
}

function describeCaps({ isByHarm, isStepped }: PublishedGrade): string {
  const counterexample = 'a run of your own nodes that ends in harm, such as two leaders or a lost write';
  const part = 'It counts against the earliest part in which that run can happen.';
  if (isByHarm) return `Only a counterexample sets a cap: ${counterexample}. ${part}`;
  if (isStepped === true)
    return `A counterexample is ${counterexample}. ${part} A stale read counts against reads, and any other failure against the part whose test failed.`;
  return 'A failure limits the score of one part: a second vote in a term counts against elections, whichever test found it. If no Raft rule is named, it counts against the part whose test failed.';
}

function cells(item: PublishedItem): Markup {
  const { calculation, override } = item;
  const score = formatScore(item);
  if (calculation === undefined) return markup`<td colspan="2">${labelOf(item)}</td><td>${score}</td>`;
  const { works, cap, formula = '?' } = calculation;
  return markup`<td>${works}</td><td>${cap}</td><td>${formula}${override === undefined ? '' : `; the instructor gave ${score}`}</td>`;
}
