/** Renders a grade in the formats of Gradescope, PrairieLearn and Autolab. */
import { basename } from 'node:path';
import { savedTestText } from '../../../results/run-store/saved-test.ts';
import { shellWord } from '../../../support/shell-word.ts';
import {
  finalScore,
  isFinal,
  type PublishedGrade,
  type PublishedItem,
  type PublishedPart,
} from './published-grade.ts';
import { formatItem, describeGrade, labelOf } from './describe-grade.ts';
import { titleOf } from './feedback.ts';

/** A platform shows the student only text, so that ends with the small reproducers that it names. */
function describeForPlatform(grade: PublishedGrade): string[] {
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

/** The same, followed by the result of each item, for a platform that gets no list of tests. */
function describeWithItems(grade: PublishedGrade): string[] {
  const items = grade.parts.flatMap(({ name, items: some }) =>
    some.flatMap((item) => ['', `${titleOf(name, item)}, ${labelOf(item)}`, formatItem(item)]),
  );
  return [...describeForPlatform(grade), ...items];
}

/** Renders `results.json` for Gradescope's autograder. The schema is in `testdata/gradescope.schema.json`. */
export function renderGradescope(grade: PublishedGrade): string {
  const score = finalScore(grade);
  const tests = grade.parts.flatMap((part, at) =>
    part.items.map((item, i) => testOf(part, item, `${at + 1}.${i + 1}`)),
  );
  const results = {
    // If the score is undefined, Gradescope shows the autograder as failed and allows a rerun.
    score,
    execution_time: Math.round(grade.ms / 1_000),
    output: (score === undefined ? describeWithItems : describeForPlatform)(grade).join('\n'),
    output_format: 'text',
    visibility: 'visible',
    stdout_visibility: 'hidden',
    extra_data: {
      submission: grade.id,
      digest: grade.digest,
      maximum: grade.points,
      finished: grade.finished,
      selection: grade.selection,
      review: grade.review,
      lab_score: grade.labScore,
    },
    // Gradescope would add up the scores of the tests.
    tests: score === undefined ? undefined : tests,
  };
  return `${JSON.stringify(results, null, 2)}\n`;
}

function testOf(part: PublishedPart, item: PublishedItem, number: string) {
  const { status, points, override } = item;
  const { state } = status;
  return {
    number,
    name: titleOf(part.name, item),
    score: finalScore(item),
    max_score: points,
    status: state === 'earned' ? 'passed' : 'failed',
    output: `${labelOf(item)}. ${formatItem(item)}`,
    output_format: 'text',
    tags: [part.name, state],
    visibility: 'visible',
    extra_data: {
      part: part.name,
      item: item.name,
      state,
      points,
      override: override && { lab_score: finalScore(override.lab), comment: override.comment },
    },
  };
}

/** Renders `results.json` for a PrairieLearn external grader (docs/externalGrading.md in its repository). */
export function renderPrairieLearn(grade: PublishedGrade): string {
  const points = finalScore(grade);
  const results = {
    // PrairieLearn does not count an attempt with `gradable: false`, so the student loses no points.
    gradable: points !== undefined,
    ...(points === undefined ? {} : { score: points / grade.points }),
    message: describeForPlatform(grade).join('\n'),
    tests: grade.parts.flatMap((part) =>
      part.items.map((item) => ({
        name: titleOf(part.name, item),
        description: item.says,
        ...(isFinal(item.score) && { points: item.score, max_points: item.points }),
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
 * A part without a score gets `null`. If every part were left out instead, Autolab would
 * give 0 points for all of them (`saveAutograde` in assessment_autograde_core.rb).
 */
export function renderAutolab(grade: PublishedGrade): string {
  const scores = Object.fromEntries(grade.parts.map((part) => [part.name, finalScore(part) ?? null]));
  return [...describeWithItems(grade), '', JSON.stringify({ scores }), ''].join('\n');
}
