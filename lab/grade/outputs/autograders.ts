/** Renders a grade in the formats of Gradescope, PrairieLearn and Autolab. */
import {
  hasGradedItem,
  isSkipped,
  isUngraded,
  itemsOf,
  pointsOfTotal,
  type Grade,
  type ItemGrade,
  type PartGrade,
} from '../score/grade.ts';
import { formatItem, describeGrade, states } from './describe-grade.ts';

/** Renders `results.json` for Gradescope's autograder. The schema is in `testdata/gradescope.schema.json`. */
export function renderGradescope(grade: Grade): string {
  // A score is reported even if some rubric items were skipped, because rerunning the autograder would only
  // skip them again. Course staff can add the points of those items manually.
  const isFinal = hasGradedItem(grade) && itemsOf(grade).filter(isUngraded).every(isSkipped);
  const score = isFinal ? grade.earned : undefined;
  const tests = grade.parts.flatMap((part, at) =>
    part.items.map((item, i) => testOf(part, item, `${at + 1}.${i + 1}`)),
  );
  const results = {
    // If the score is undefined, Gradescope shows the autograder as failed and allows a rerun.
    score,
    execution_time: Math.round(grade.ms / 1_000),
    output: describeGrade(grade).join('\n'),
    output_format: 'text',
    visibility: 'visible',
    stdout_visibility: 'hidden',
    extra_data: {
      submission: grade.id,
      digest: grade.digest,
      maximum: grade.maximum,
      finished: grade.finished,
      selection: grade.selection,
    },
    tests: score === undefined ? undefined : tests,
  };
  return `${JSON.stringify(results, null, 2)}\n`;
}

function testOf(part: PartGrade, item: ItemGrade, number: string) {
  const { state } = item.status;
  const open = isUngraded(item) || state === 'pending';
  return {
    number,
    name: `${part.name}: ${item.name}`,
    score: item.earned,
    // A rubric item that could not be graded has a maximum of 0, so that it does not look like lost points.
    max_score: isUngraded(item) ? 0 : item.points,
    ...(open ? {} : { status: state === 'earned' ? 'passed' : 'failed' }),
    output: `${states[state].label}. ${formatItem(item)}`,
    output_format: 'text',
    tags: [part.name, state],
    visibility: 'visible',
    extra_data: { part: part.name, item: item.name, state, points: item.points },
  };
}

/** Renders `results.json` for a PrairieLearn external grader (docs/externalGrading.md in its repository). */
export function renderPrairieLearn(grade: Grade): string {
  const points = pointsOfTotal(grade);
  const results = {
    // PrairieLearn does not count an attempt with `gradable: false`, so the student loses no points.
    gradable: points !== undefined,
    ...(points === undefined ? {} : { score: points / grade.points }),
    message: describeGrade(grade).join('\n'),
    tests: grade.parts.flatMap((part) =>
      part.items
        .filter(({ status }) => status.state !== 'not-graded')
        .map((item) => ({
          name: `${part.name}: ${item.name}`,
          description: item.says,
          points: item.earned,
          max_points: isSkipped(item) ? 0 : item.points,
          message: states[item.status.state].label,
          output: formatItem(item),
        })),
    ),
  };
  return `${JSON.stringify(results, null, 2)}\n`;
}

/**
 * Renders the output of an Autolab autograder: text for the student, then a line of JSON with the scores
 * (docs/lab.md in Autolab's repository). Each part of the rubric is one Autolab "problem".
 *
 * An ungraded part gets the score `null` and is never left out. If every part were left out, Autolab would
 * give 0 points for all of them (`saveAutograde` in assessment_autograde_core.rb).
 */
export function renderAutolab(grade: Grade): string {
  const items = grade.parts.flatMap(({ name, items: some }) =>
    some.flatMap((item) => [
      '',
      `${name}: ${item.name}, ${states[item.status.state].label}`,
      formatItem(item),
    ]),
  );
  const scores = Object.fromEntries(grade.parts.map((part) => [part.name, pointsOfTotal(part) ?? null]));
  return [...describeGrade(grade), ...items, '', JSON.stringify({ scores }), ''].join('\n');
}
