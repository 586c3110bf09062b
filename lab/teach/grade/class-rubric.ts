/** Reads the choices with which grading into an output folder began. */
import { join } from 'node:path';
import { usage } from '../../support/lab-error.ts';
import type { RubricChoice } from './rubric/chosen-rubric.ts';
import type { Rubric } from './rubric/rubric.ts';
import { keyForJournal } from './work/journal-key.ts';
import { contentOf, type ClassOutline, type JournalContent } from './work/journal-lines.ts';
import { journalName } from './work/journal.ts';
import { readSignedLines } from './work/signed-lines.ts';

export interface ClassRubricOptions {
  readonly out: string;
  readonly logLine: (line: string) => void;
}

/** Returns the content of the journal in `out`. `isCutOff` says whether invalid lines follow the last valid one. */
export async function gradedSoFar(out: string): Promise<JournalContent & { readonly isCutOff: boolean }> {
  const path = join(out, journalName);
  // If there is no journal, nothing was graded yet. Other read errors can be ignored here too, because they
  // are reported when the journal is opened for writing.
  const journal = await readSignedLines(path, await keyForJournal(path)).catch(() => undefined);
  return { ...contentOf(journal?.lines ?? [], path), isCutOff: journal?.isCutOff ?? false };
}

export function waiversIn({ rubric }: ClassOutline): string[] {
  return [...new Set(rubric.parts.flatMap(({ items }) => items.flatMap(({ waived = [] }) => waived)))];
}

/** Returns the value of `--waive` for a class that is graded by steps. Without the flag, it keeps its waivers. */
export async function classWaivers({ step, waive }: RubricChoice, out: string): Promise<string | undefined> {
  if (step === undefined || waive !== undefined) return waive;
  const { outline } = await gradedSoFar(out);
  return (outline === undefined ? '' : waiversIn(outline).join()) || 'none';
}

/** @throws LabError `usage` if the rubric would replace the grades in `out` by those of something else */
export async function requireSameLab({ skeleton, service }: Rubric, out: string): Promise<void> {
  const earlier = (await gradedSoFar(out)).outline?.rubric;
  if (earlier?.skeleton !== undefined && skeleton === undefined)
    throw usage(
      `${out} was graded with the tests of a skeleton. Pass --skeleton again, or choose a new --out.`,
    );
  if (earlier !== undefined && earlier.service !== service)
    throw usage(`${out} has the grades of another lab. Choose a new --out.`);
}
