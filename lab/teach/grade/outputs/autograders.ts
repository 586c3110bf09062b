/** Renders a grade in the formats of Gradescope, PrairieLearn and Autolab. */
import { basename } from 'node:path';
import { savedTestText } from '../../../results/run-store/saved-test.ts';
import { shellWord } from '../../../support/shell-word.ts';
import { hasGradedItem, isUngraded, itemsOf, pointsOfTotal, rounded } from '../score/grade.ts';
import {
  needsReview,
  type ReviewedGrade,
  type ReviewedItem,
  type ReviewedPart,
} from '../review/reviewed-grade.ts';
import { formatItem, describeGrade, labelOf, openStatusOf } from './describe-grade.ts';
import { titleOf } from './feedback.ts';

/** A platform shows the student only text, so that ends with the small reproducers that it names. */
function describeForPlatform(grade: ReviewedGrade): string[] {
  const lines = describeGrade(grade);
  const commands = Object.entries(grade.reproducers ?? {})
    .filter(([file]) => lines.some((line) => line.includes(`/reproducers/${basename(file)}`)))
    .map(
      ([file, tests]) =>
        `  printf '%s\\n' ${shellWord(savedTestText({ tests }, 0).trim())} > ${basename(file)}`,
    );
  const advice =
    'To replay a failure on your machine, write its reproducer, and pass that and your own folder to replay:';
  return commands.length === 0 ? lines : [...lines, '', advice, ...commands];
}

/** Renders `results.json` for Gradescope's autograder. The schema is in `testdata/gradescope.schema.json`. */
export function renderGradescope(grade: ReviewedGrade): string {
  // A score is reported even if some rubric items were skipped, because rerunning the autograder would only
  // skip them again. Course staff can add the points of those items manually.
  const isFinal =
    hasGradedItem(grade) && itemsOf(grade).every((item) => openStatusOf(item).state !== 'not-graded');
  const tests = grade.parts.flatMap((part, at) =>
    part.items.map((item, i) => testOf(part, item, `${at + 1}.${i + 1}`)),
  );
  const score = isFinal ? rounded(tests.reduce((sum, test) => sum + test.score, 0)) : undefined;
  const results = {
    // If the score is undefined, Gradescope shows the autograder as failed and allows a rerun.
    score,
    execution_time: Math.round(grade.ms / 1_000),
    output: describeForPlatform(grade).join('\n'),
    output_format: 'text',
    visibility: 'visible',
    stdout_visibility: 'hidden',
    extra_data: {
      submission: grade.id,
      digest: grade.digest,
      maximum: grade.maximum,
      finished: grade.finished,
      selection: grade.selection,
      review: grade.review,
      provisional_score: needsReview(grade) ? grade.earned : undefined,
      lab_score: grade.labEarned,
    },
    tests: score === undefined ? undefined : tests,
  };
  return `${JSON.stringify(results, null, 2)}\n`;
}

function testOf(part: ReviewedPart, item: ReviewedItem, number: string) {
  const { state } = item.status;
  // Gradescope has no provisional scores, so such points are withheld like those of a skipped item.
  const { isProvisional = false, override } = item;
  const open = isProvisional || isUngraded(item) || state === 'pending';
  return {
    number,
    name: titleOf(part.name, item),
    score: isProvisional ? 0 : item.earned,
    // A rubric item that could not be graded has a maximum of 0, so that it does not look like lost points.
    max_score: isProvisional ? 0 : item.maximum,
    ...(open ? {} : { status: state === 'earned' ? 'passed' : 'failed' }),
    output: `${labelOf(item)}. ${formatItem(item)}`,
    output_format: 'text',
    tags: [part.name, state],
    visibility: 'visible',
    extra_data: {
      part: part.name,
      item: item.name,
      state,
      points: item.points,
      provisional_score: isProvisional ? item.earned : undefined,
      override: override && { lab_score: override.lab.earned, comment: override.comment },
    },
  };
}

/** Renders `results.json` for a PrairieLearn external grader (docs/externalGrading.md in its repository). */
export function renderPrairieLearn(grade: ReviewedGrade): string {
  const points = needsReview(grade) ? undefined : pointsOfTotal(grade);
  const results = {
    // PrairieLearn does not count an attempt with `gradable: false`, so the student loses no points.
    gradable: points !== undefined,
    ...(points === undefined ? {} : { score: points / grade.points }),
    message: describeForPlatform(grade).join('\n'),
    tests: grade.parts.flatMap((part) =>
      part.items
        .filter(({ status }) => status.state !== 'not-graded')
        .map((item) => ({
          name: titleOf(part.name, item),
          description: item.says,
          points: item.isProvisional === true ? 0 : item.earned,
          max_points: item.isProvisional === true ? 0 : item.maximum,
          message: labelOf(item),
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
 * An ungraded or provisional part gets the score `null`. If every part were left out instead, Autolab would
 * give 0 points for all of them (`saveAutograde` in assessment_autograde_core.rb).
 */
export function renderAutolab(grade: ReviewedGrade): string {
  const items = grade.parts.flatMap(({ name, items: some }) =>
    some.flatMap((item) => ['', `${titleOf(name, item)}, ${labelOf(item)}`, formatItem(item)]),
  );
  const scores = Object.fromEntries(
    grade.parts.map((part) => [part.name, needsReview(part) ? null : (pointsOfTotal(part) ?? null)]),
  );
  return [...describeForPlatform(grade), ...items, '', JSON.stringify({ scores }), ''].join('\n');
}
