/**
 * Renders JUnit XML with one test case per rubric item. An item that lost its points is a JUnit failure. An
 * item that is unfinished, inconclusive or under review is an error. An item that cannot be tested is skipped.
 */
import { junitXml, type JunitCase, type JunitSuite } from '../../../results/report/junit-xml.ts';
import type { PublishedGrade, PublishedItem } from './published-grade.ts';
import type { ClassInfo } from './class-page.ts';
import { formatItem, states, reasonOf } from './describe-grade.ts';
import { describeReview } from './describe-review.ts';

export function renderJunit(grade: PublishedGrade): string {
  return junitXml(grade.id, grade.ms, suitesOf(grade));
}

export function renderClassJunit(grades: readonly PublishedGrade[], { title }: ClassInfo): string {
  const suites = grades.flatMap((grade) => suitesOf(grade, `${grade.id}.`));
  const allMs = grades.reduce((sum, { ms }) => sum + ms, 0);
  return junitXml(title, allMs, suites);
}

function suitesOf(grade: PublishedGrade, prefix = ''): JunitSuite[] {
  return grade.parts.map(({ name, items }) => ({
    name: `${prefix}${name}`,
    cases: items.map((item) => testCase(item, grade)),
  }));
}

function testCase(item: PublishedItem, grade: PublishedGrade): JunitCase {
  const { name, status, score } = item;
  const { state } = status;
  if (score === 'provisional' || score === 'unfinished') {
    const message = score === 'provisional' ? describeReview(grade).join(' ') : 'Grading is not finished.';
    return { name, outcome: 'error', type: score, message, text: formatItem(item) };
  }
  return {
    name,
    outcome: states[state].outcome,
    type: state,
    message: reasonOf(status),
    text: formatItem(item),
  };
}
