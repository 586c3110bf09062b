/** Renders `grades.csv`, with a row for each student and a column for each part of the rubric. */
import { stringify } from 'csv-stringify/sync';
import { finalScore, type PublishedGrade, type PublishedPart } from './published-grade.ts';
import { describeFallbacks } from './describe-clock.ts';
import { describeSkips } from './describe-grade.ts';
import { describeDecision, describeDoubts, describeReview } from './describe-review.ts';

const ownColumns = {
  first: ['submission', 'name', 'score', 'maximum', 'not graded', 'finished'],
  last: ['note', 'digest'],
  student: ['student id', 'student email'],
  review: ['review status', 'review reason', 'at stake', 'lab score', 'instructor comment'],
};

/** A part that is named like one of the lab's columns gets a prefix. No part has a space in its name. */
function columnOf({ name }: PublishedPart): string {
  return Object.values(ownColumns).flat().includes(name) ? `part ${name}` : name;
}

/** Says what could not be tested. */
export function noteOf(grade: PublishedGrade): string {
  return (
    grade.blocker?.why ?? [...describeSkips([grade]), ...grade.notes, ...describeFallbacks(grade)].join(' ')
  );
}

export function renderGradebook(grades: readonly PublishedGrade[]): string {
  const parts = grades[0]?.parts.map(columnOf) ?? [];
  const credits = grades.flatMap((grade) =>
    (grade.students ?? [undefined]).map((student) => ({ grade, student })),
  );
  const rows = credits.map(({ grade, student }) => ({
    submission: grade.id,
    name: student?.name ?? grade.name,
    'student id': student?.id,
    'student email': student?.email,
    score: finalScore(grade),
    maximum: grade.points,
    'not graded': grade.ungraded,
    finished: grade.finished ? 'yes' : 'no',
    ...Object.fromEntries(grade.parts.map((part) => [columnOf(part), finalScore(part)])),
    note: noteOf(grade),
    digest: grade.digest,
    'review status': grade.review?.state,
    'review reason': describeDoubts(grade).join(' '),
    'at stake': grade.atStake.join(' '),
    'lab score': grade.labScore,
    'instructor comment': describeDecision(grade).join(' '),
  }));
  const hasReview = grades.some((grade) => describeReview(grade).length > 0);
  return stringify(rows, {
    header: true,
    columns: [
      ...ownColumns.first,
      ...parts,
      ...ownColumns.last,
      ...(hasReview ? ownColumns.review : []),
      ...(grades.some(({ students }) => students !== undefined) ? ownColumns.student : []),
    ],
    // A name that starts with "=" must not be evaluated as a formula by a spreadsheet.
    escape_formulas: true,
  });
}
