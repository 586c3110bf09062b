/** Merges output folders that another version of the lab has graded, by their recorded grades. */
import { cp, realpath, rm } from 'node:fs/promises';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import type { RecordedGrade } from '../../../formats/recorded-grade.ts';
import { usage } from '../../../support/lab-error.ts';
import { recordedGrades } from '../class-version.ts';
import { showGrades } from '../show-grades.ts';
import { currentDecisions } from '../review/decision.ts';
import type { ReviewedGrade } from '../review/reviewed-grade.ts';
import { openJournal } from '../work/journal.ts';
import type { GradesLine } from '../work/journal-lines.ts';

/** If several folders have a submission, the last one that has finished it counts. */
export async function mergeRecorded(
  [firstFolder, ...others]: readonly [string, ...string[]],
  out: string,
  logLine: (line: string) => void,
  overridesFile: string | undefined,
): Promise<readonly ReviewedGrade[]> {
  const first = await recordedGrades(firstFolder);
  const parts: [string, GradesLine][] = [[firstFolder, first]];
  for (const folder of others) parts.push([folder, await recordedGrades(folder)]);
  const chosen = new Map<string, { folder: string; grade: RecordedGrade }>();
  for (const [folder, { class: outline, grades }] of parts) {
    if (!isDeepStrictEqual(settingsOf(outline), settingsOf(first.class)))
      throw usage(`${firstFolder} and ${folder} were graded with different rubrics, clusters or clocks.`);
    for (const grade of grades)
      if (grade.finished || chosen.get(grade.id)?.grade.digest !== grade.digest)
        chosen.set(grade.id, { folder, grade });
  }
  const decisions = currentDecisions(parts.flatMap(([, line]) => line.class.decisions ?? []));
  const grades = [...chosen.values()]
    .map(({ grade }) => grade)
    .toSorted((a, b) => Buffer.compare(Buffer.from(a.id), Buffer.from(b.id)));
  const merged = { class: { ...first.class, decisions }, grades };
  {
    await using cleanup = new AsyncDisposableStack();
    const journal = await openJournal(
      cleanup,
      out,
      { cluster: first.class.cluster, jobs: new Map() },
      logLine,
    );
    await journal.recordGrades(merged);
    for (const [id, { folder }] of chosen)
      await copyOutputs(join(folder, 'submissions', id), join(out, 'submissions', id));
    // The class report may list other submissions than before, so it must be written again.
    await rm(join(out, 'index.html'), { force: true });
  }
  return showGrades(merged, { out, logLine, overridesFile });
}

async function copyOutputs(from: string, to: string): Promise<void> {
  if (!existsSync(from) || (existsSync(to) && (await realpath(from)) === (await realpath(to)))) return;
  await rm(to, { recursive: true, force: true });
  await cp(from, to, { recursive: true, verbatimSymlinks: true });
}

function settingsOf({ cluster, clock, rubric }: GradesLine['class']): unknown[] {
  return [cluster, clock, rubric.parts, rubric.skeleton];
}
