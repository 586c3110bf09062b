/** Shows a class that another version of the lab has graded. */
import { existsSync } from 'node:fs';
import { copyFile } from 'node:fs/promises';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import type { RecordedGrade } from '../../formats/recorded-grade.ts';
import { updatedDecisions } from './class-decisions.ts';
import type { ClassRubricOptions } from './class-rubric.ts';
import { outputsIn } from './outputs/outputs.ts';
import type { DecisionRecord } from './review/decision.ts';
import { readOverrides, type OverriddenClass } from './review/read-overrides.ts';
import { gradeFromRecord } from './review/recorded-grade.ts';
import type { ReviewedGrade } from './review/reviewed-grade.ts';
import { describeVersion, ownVersion, type GradesLine } from './work/journal-lines.ts';
import { openJournal } from './work/journal.ts';

/** The page that the grading version wrote, once this version has had to replace it. */
const feedbackPage = 'feedback.html';

interface ShowOptions extends ClassRubricOptions, Partial<Pick<OverriddenClass, 'submissions' | 'uploads'>> {
  readonly overridesFile?: string | undefined;
}

/**
 * Applies the instructor's decisions to recorded grades. Only the outputs that those change, or that are missing, are
 * written, because the others have evidence that this version cannot render.
 */
export async function showGrades(recorded: GradesLine, options: ShowOptions): Promise<ReviewedGrade[]> {
  const { out, overridesFile, logLine } = options;
  const { lab, cluster, rubric, decisions: earlier = [] } = recorded.class;
  const overrides =
    overridesFile === undefined
      ? undefined
      : await readOverrides(overridesFile, {
          ...{ submissions: recorded.grades, ...options },
          scoresOf: (id) => scoresIn(recorded.grades.find((grade) => grade.id === id)),
        });
  const decisions = updatedDecisions(earlier, overrides, logLine);
  logLine(
    `${out} was graded by ${describeVersion(lab)}, and this is ${ownVersion()}. The grades are shown as they were, and no test runs. To grade the class with this version, add --regrade.`,
  );
  const grades = recorded.grades.map((record) => gradeFromRecord(record, decisions));
  const pageOf = ({ id }: ReviewedGrade, name = 'index.html'): string => join(out, 'submissions', id, name);
  const decisionOf = (all: readonly DecisionRecord[], { id }: ReviewedGrade) =>
    all.find(({ submission }) => submission === id)?.decision;
  const outdated = grades.filter(
    (grade) =>
      !isDeepStrictEqual(decisionOf(earlier, grade), decisionOf(decisions, grade)) ||
      !existsSync(pageOf(grade)),
  );
  const isComplete = ['grades.csv', 'junit.xml', 'index.html'].every((name) => existsSync(join(out, name)));
  if (outdated.length === 0 && isComplete) return grades;

  await using cleanup = new AsyncDisposableStack();
  const journal = await openJournal(cleanup, out, { cluster, jobs: new Map() }, logLine);
  await journal.recordGrades({ ...recorded, class: { ...recorded.class, decisions } });
  const [outputs, info] = [outputsIn(out), { title: rubric.title, cluster, workers: [] }];
  for (const grade of outdated) {
    if (existsSync(pageOf(grade)) && !existsSync(pageOf(grade, feedbackPage)))
      await copyFile(pageOf(grade), pageOf(grade, feedbackPage));
    const note = existsSync(pageOf(grade, feedbackPage))
      ? [`The tests' evidence is in ${feedbackPage}.`]
      : [];
    await outputs.writeSubmission({ ...grade, selection: [...grade.selection, ...note] }, info);
  }
  await outputs.writeClass(grades, info);
  return grades;
}

function scoresIn(grade: RecordedGrade | undefined): Map<string, number> | undefined {
  const scores = grade?.parts.flatMap((part) =>
    part.lines.map(({ name, points }) => [`${part.name}/${name}`, points] as const),
  );
  return scores && new Map(scores);
}
