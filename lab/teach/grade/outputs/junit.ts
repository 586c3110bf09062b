/**
 * Renders JUnit XML with one test case per rubric item. An item that lost its points is a JUnit failure. An
 * item that the lab could not grade, or that awaits review, is an error. An item that was not run is skipped.
 */
import { junitXml, type JunitCase, type JunitSuite } from '../../../results/report/junit-xml.ts';
import type { ReviewedGrade, ReviewedItem } from '../review/reviewed-grade.ts';
import type { ClassInfo } from './class-page.ts';
import { formatItem, states, reasonOf } from './describe-grade.ts';
import { describeReview } from './describe-review.ts';

export function renderJunit(grade: ReviewedGrade): string {
  return junitXml(grade.id, grade.ms, suitesOf(grade));
}

export function renderClassJunit(grades: readonly ReviewedGrade[], { title }: ClassInfo): string {
  const suites = grades.flatMap((grade) => suitesOf(grade, `${grade.id}.`));
  const allMs = grades.reduce((sum, { ms }) => sum + ms, 0);
  return junitXml(title, allMs, suites);
}

function suitesOf(grade: ReviewedGrade, prefix = ''): JunitSuite[] {
  return grade.parts.map(({ name, items }) => ({
    name: `${prefix}${name}`,
    cases: items.map((item) => testCase(item, grade)),
  }));
}

function testCase(item: ReviewedItem, grade: ReviewedGrade): JunitCase {
  const { name, status } = item;
  const { state } = status;
  if (item.isProvisional === true)
    return {
      name,
      outcome: 'error',
      type: 'provisional',
      message: describeReview(grade).join(' '),
      text: formatItem(item),
    };
  return {
    name,
    outcome: states[state].outcome,
    type: state,
    message: reasonOf(status),
    text: formatItem(item),
  };
}
