/** A grade in the formats of Gradescope, PrairieLearn and Autolab. */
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
import { asText, gradeWords, states } from './standing-words.ts';

/** `results.json` as Gradescope's autograder takes it. The shape is in `testdata/gradescope.schema.json`. */
export function renderGradescope(grade: Grade): string {
  // Gradescope adds points up, so staff can add those of skipped items later. A rerun there would skip them again.
  const isFinal = hasGradedItem(grade) && itemsOf(grade).filter(isUngraded).every(isSkipped);
  const score = isFinal ? grade.earned : undefined;
  const tests = grade.parts.flatMap((part, at) =>
    part.items.map((item, i) => testOf(part, item, `${at + 1}.${i + 1}`)),
  );
  const results = {
    // Without a score the autograder has failed there, and can be run again.
    score,
    execution_time: Math.round(grade.ms / 1_000),
    output: gradeWords(grade).join('\n'),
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
  const { state } = item.standing;
  const open = isUngraded(item) || state === 'pending';
  return {
    number,
    name: `${part.name}: ${item.name}`,
    score: item.earned,
    // Items that could not be graded are out of the maximum too.
    max_score: isUngraded(item) ? 0 : item.points,
    ...(open ? {} : { status: state === 'earned' ? 'passed' : 'failed' }),
    output: `${states[state].words}. ${asText(item)}`,
    output_format: 'text',
    tags: [part.name, state],
    visibility: 'visible',
    extra_data: { part: part.name, item: item.name, state, points: item.points },
  };
}

/** `results.json` as PrairieLearn takes it from an external grader (docs/externalGrading.md in its repository). */
export function renderPrairieLearn(grade: Grade): string {
  const points = pointsOfTotal(grade);
  const results = {
    // An attempt that is not gradable does not count, so the student loses no points.
    gradable: points !== undefined,
    ...(points === undefined ? {} : { score: points / grade.points }),
    message: gradeWords(grade).join('\n'),
    tests: grade.parts.flatMap((part) =>
      part.items
        .filter(({ standing }) => standing.state !== 'not-graded')
        .map((item) => ({
          name: `${part.name}: ${item.name}`,
          description: item.says,
          points: item.earned,
          max_points: isSkipped(item) ? 0 : item.points,
          message: states[item.standing.state].words,
          output: asText(item),
        })),
    ),
  };
  return `${JSON.stringify(results, null, 2)}\n`;
}

/**
 * The output of an Autolab autograder: text for the student, and in the last line the points of each problem
 * (docs/lab.md in its repository). A part of the rubric is a problem. `null` leaves it open there; a line without
 * any problem would give 0 points for all (`saveAutograde` in assessment_autograde_core.rb).
 */
export function renderAutolab(grade: Grade): string {
  const items = grade.parts.flatMap(({ name, items: some }) =>
    some.flatMap((item) => ['', `${name}: ${item.name}, ${states[item.standing.state].words}`, asText(item)]),
  );
  const scores = Object.fromEntries(grade.parts.map((part) => [part.name, pointsOfTotal(part) ?? null]));
  return [...gradeWords(grade), ...items, '', JSON.stringify({ scores }), ''].join('\n');
}
