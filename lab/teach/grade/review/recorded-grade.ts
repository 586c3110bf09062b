/** Converts a grade to the form in which the journal keeps it for other versions of the lab, and back. */
import type { RecordedGrade, RecordedLine } from '../../../formats/recorded-grade.ts';
import { sum } from '../../../support/sum.ts';
import { noteOf } from '../outputs/gradebook.ts';
import { publish } from '../outputs/published-grade.ts';
import { wholePart } from '../rubric/rubric.ts';
import { partGrade, rounded, type Grade, type GradedStatus, type ItemGrade } from '../score/grade.ts';
import type { DecisionRecord } from './decision.ts';
import { withDecision, type ReviewedGrade } from './reviewed-grade.ts';

export function recordOf(grade: ReviewedGrade): RecordedGrade {
  const { id, digest, name, students, finished, selection, review } = grade;
  const parts = grade.parts.map((part) => ({
    name: part.name,
    says: part.says,
    lines: part.items
      .map((item) => item.override?.lab ?? item)
      .map((lab) => ({
        name: lab.name,
        says: lab.says,
        points: lab.points,
        ...(lab.maximum === lab.points && { earned: lab.earned }),
      })),
  }));
  const doubts = (review?.doubts ?? [])
    .filter(({ kind }) => kind !== 'outdated-override')
    .map(({ reason, items }) => ({ reason, items }));
  return { id, digest, name, students, finished, note: noteOf(publish(grade)), selection, parts, doubts };
}

export function gradeFromRecord(record: RecordedGrade, decisions: readonly DecisionRecord[]): ReviewedGrade {
  const { id, digest, name, students, finished, note, selection } = record;
  const parts = record.parts.map((part) => partGrade(part, part.lines.map(lineGrade)));
  const total = (field: 'earned' | 'maximum' | 'points'): number =>
    rounded(sum(parts.map((part) => part[field])));
  const grade: Grade = {
    ...{ id, digest, name, students, finished, parts },
    selection: [...selection],
    notes: note === '' ? [] : [note],
    ...{ earned: total('earned'), maximum: total('maximum'), points: total('points') },
    ...{ isByHarm: false, clock: undefined, starterClock: undefined, blocker: undefined, ms: 0, widening: 1 },
  };
  const doubts = record.doubts.map((doubt) => ({ kind: 'of-another-version', ...doubt }) as const);
  return withDecision(grade, doubts, decisions);
}

function lineGrade({ name, says, points, earned }: RecordedLine): ItemGrade {
  return {
    ...{ name, says, points, ...(name === wholePart && { isWholePart: true }) },
    status: statusOf(points, earned),
    earned: earned ?? 0,
    maximum: earned === undefined ? 0 : points,
  };
}

function statusOf(points: number, earned: number | undefined): GradedStatus {
  if (earned === undefined)
    return { state: 'not-graded', why: 'The version that graded the class had no result.' };
  return earned === points
    ? { state: 'earned', shown: [] }
    : { state: 'lost', why: 'The version that graded the class deducted points.', shown: [] };
}
