/** Renders how each part's score follows from its tests and its cap. */
import { markup, type Markup } from '../../../support/escape.ts';
import type { ReviewedGrade, ReviewedItem } from '../review/reviewed-grade.ts';
import { describeCalculation } from '../score/calculation.ts';
import { itemsOf } from '../score/grade.ts';
import { labelOf } from './describe-grade.ts';

export function calculationSection(grade: ReviewedGrade): Markup[] {
  if (itemsOf(grade).every(({ calculation }) => calculation === undefined)) return [];
  const rows = grade.parts.map(
    ({ name, items }) =>
      markup`<tr><th scope="row"><a href="#${name}">${name}</a></th>${items.map(cells)}</tr>`,
  );
  const headings = ['part', 'functional tests', 'worst failure', 'points × min(share, cap)'];
  const rule = grade.isByHarm
    ? 'Only a counterexample sets a cap: a run of your own nodes that ends in harm, such as two leaders or a lost write. It counts against the earliest part in which that run can happen.'
    : 'A failure limits the score of one part: a second vote in a term counts against elections, whichever test found it. If no Raft rule is named, it counts against the part whose test failed.';
  return [
    markup`<section class="calculation"><table><thead><tr>${headings.map((text) => markup`<th scope="col">${text}</th>`)}</tr></thead>`,
    markup`<tbody>${rows}</tbody></table>`,
    markup`<p class="soft">${rule}</p></section>`,
  ];
}

function cells(item: ReviewedItem): Markup {
  const { calculation, override, earned, maximum } = item;
  if (calculation === undefined)
    return markup`<td colspan="2">${labelOf(item)}</td><td>${maximum === 0 ? '?' : earned}</td>`;
  const { works, cap, score } = describeCalculation(calculation);
  return markup`<td>${works}</td><td>${cap}</td><td>${score}${override === undefined ? '' : `; the instructor gave ${earned}`}</td>`;
}
