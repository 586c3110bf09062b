/**
 * Renders JUnit XML with one test case per rubric item. An item that lost its points is a JUnit failure. An
 * item that the lab could not grade is an error. An item that was not run is skipped.
 */
import { junitXml, type JunitCase, type TestSuite } from '../../results/report/junit-xml.ts';
import type { Grade, ItemGrade } from '../score/grade.ts';
import type { ClassInfo } from './class-page.ts';
import { formatItem, states, reasonOf } from './describe-grade.ts';

export function renderJunit(grade: Grade): string {
  return junitXml(grade.name, grade.ms, suitesOf(grade));
}

export function renderClassJunit(grades: readonly Grade[], { title }: ClassInfo): string {
  const suites = grades.flatMap((grade) => suitesOf(grade, `${grade.id}.`));
  const allMs = grades.reduce((sum, { ms }) => sum + ms, 0);
  return junitXml(title, allMs, suites);
}

function suitesOf({ parts }: Grade, prefix = ''): TestSuite[] {
  return parts.map(({ name, items }) => ({ name: `${prefix}${name}`, cases: items.map(testCase) }));
}

function testCase(item: ItemGrade): JunitCase {
  const { name, status } = item;
  const { state } = status;
  return {
    name,
    outcome: states[state].outcome,
    type: state,
    message: reasonOf(status),
    text: formatItem(item),
  };
}
