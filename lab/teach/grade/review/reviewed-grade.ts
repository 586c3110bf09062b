/** Applies the lab's doubts and the instructor's decision to a score. Pure, like the score itself. */
import { gradeOf, rounded, type Grade, type ItemGrade, type PartGrade } from '../score/grade.ts';
import type { SubmissionRecord } from '../submission/submission.ts';
import type { SubmissionProgress } from '../work/job.ts';
import type { GradedClass } from '../work/journal-lines.ts';
import type { Decision, DecisionRecord } from './decision.ts';
import type { Doubt } from './doubt.ts';
import { doubtfulChoice } from './doubtful-choice.ts';
import { doubtsOf } from './doubts.ts';
import { courseTestsJob } from './low-grade.ts';
import { listCommand, replayCommands, withReplays } from './replay-commands.ts';

export interface ReviewedItem extends ItemGrade {
  /** Set if the instructor chose the points. `lab` is the lab's own result. */
  readonly override?: { readonly comment: string; readonly lab: ItemGrade };
  /** Whether the points await the instructor's decision. */
  readonly isProvisional?: boolean;
  /** The command that repeats the item's test, for a failure that has no command of its own. */
  readonly replay?: string | undefined;
}

interface ReviewedPart extends PartGrade {
  readonly items: ReviewedItem[];
}

interface Review {
  readonly state: 'needed' | 'settled';
  readonly doubts: readonly Doubt[];
  readonly comment?: string | undefined;
}

export interface ReviewedGrade extends Grade {
  readonly parts: ReviewedPart[];
  readonly review?: Review | undefined;
  /** The score without the overrides, if there are any. */
  readonly labEarned?: number | undefined;
  /** The command that builds and starts the submission again. */
  readonly replay?: string | undefined;
  /** Takes the place of `replay` if the submission has no node. */
  readonly tryAgain?: string | undefined;
  /** The tests of the reproducers that the commands name, by their paths in the folder of the grades. */
  readonly reproducers?: Readonly<Record<string, string>>;
}

export function reviewedGrade(
  { rubric, cluster, decisions = [], out }: Omit<GradedClass, 'submissions'> & { readonly out?: string },
  submission: SubmissionRecord,
  progress: SubmissionProgress,
): ReviewedGrade {
  const grade = gradeOf(rubric, submission, progress);
  const commands = replayCommands(submission, { cluster, out }, rubric.service);
  const doubts = [...doubtsOf(rubric, submission, progress, grade), ...doubtfulChoice(submission, grade)];
  const parts = grade.parts.map((part) => ({
    ...part,
    items: part.items.map((item) => withReplays(item, commands)),
  }));
  return {
    ...withDecision({ ...grade, parts }, doubts, decisions),
    // The second opinion on a very low grade can still put it in doubt.
    finished: grade.finished && courseTestsJob(rubric, submission, progress) === undefined,
    replay: grade.earned < grade.maximum ? commands.start() : undefined,
    tryAgain: listCommand(submission),
    reproducers: commands.reproducers,
  };
}

export function withDecision(
  grade: Grade,
  labDoubts: readonly Doubt[],
  decisions: readonly DecisionRecord[],
): ReviewedGrade {
  const recorded = decisions.find((record) => record.submission === grade.id)?.decision;
  const outdated = recorded === undefined ? [] : outdatedOverrides(recorded, grade);
  const decision = recorded?.digest === grade.digest && outdated.length === 0 ? recorded : undefined;
  const doubts = [...labDoubts, ...outdated];
  const comment = decision?.review;
  const unsettled = comment === undefined ? doubts.flatMap(({ items }) => items) : [];
  const open = unsettled.filter((key) => decision?.items[key] === undefined);

  const parts = grade.parts.map((part): ReviewedPart => {
    const items = part.items.map((item) => {
      const key = `${part.name}/${item.name}`;
      return open.includes(key) ? { ...item, isProvisional: true } : overridden(item, decision?.items[key]);
    });
    return { ...part, items, earned: sumOf(items, 'earned'), maximum: sumOf(items, 'maximum') };
  });
  const review: Review = { state: open.length > 0 ? 'needed' : 'settled', doubts, comment };
  const hasOverride = parts.some(({ items }) => items.some(({ override }) => override !== undefined));
  return {
    ...grade,
    parts,
    earned: sumOf(parts, 'earned'),
    maximum: sumOf(parts, 'maximum'),
    review: doubts.length > 0 || comment !== undefined ? review : undefined,
    labEarned: hasOverride ? grade.earned : undefined,
  };
}

/** Overrides for other code or another rubric do not apply, but they must not lapse unnoticed either. */
function outdatedOverrides({ digest, items }: Decision, grade: Grade): Doubt[] {
  const fits = ([key, { points }]: [string, Decision['items'][string]]): boolean =>
    grade.parts.some((part) =>
      part.items.some((item) => key === `${part.name}/${item.name}` && points <= item.points),
    );
  const overrides = Object.entries(items);
  if (overrides.every((override) => digest === grade.digest && fits(override))) return [];
  const other = digest === grade.digest ? 'another rubric' : `another version of the code (${digest})`;
  const reason = `The instructor's overrides are for ${other}, and were not applied.`;
  return [{ kind: 'outdated-override', reason, items: Object.keys(items) }];
}

function overridden(lab: ReviewedItem, override: Decision['items'][string] | undefined): ReviewedItem {
  if (override === undefined || lab.status.state === 'pending') return lab;
  const { points: earned, comment } = override;
  const shown = 'shown' in lab.status ? lab.status.shown : [];
  const status: ItemGrade['status'] =
    earned === lab.points ? { state: 'earned', shown } : { state: 'lost', why: comment, shown };
  return { ...lab, earned, maximum: lab.points, status, override: { comment, lab } };
}

function sumOf<Field extends string>(all: readonly Record<Field, number>[], field: Field): number {
  return rounded(all.reduce((sum, each) => sum + each[field], 0));
}
