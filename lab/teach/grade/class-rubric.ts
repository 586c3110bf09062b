/** Determines the rubric to use for a class of students, some of whom may already have been graded. */
import { join } from 'node:path';
import { usage } from '../../support/lab-error.ts';
import type { RubricChoice } from './rubric/chosen-rubric.ts';
import { leftOutBy, pinRubric } from './rubric/pin-rubric.ts';
import { courseRubric, defaultRubric, predecessorOf, readRubric } from './rubric/read-rubric.ts';
import { waiversOf, type Rubric } from './rubric/rubric.ts';
import { keyForJournal } from './work/journal-key.ts';
import { contentOf } from './work/journal-lines.ts';
import { journalName } from './work/journal.ts';
import { readSignedLines } from './work/signed-lines.ts';

export interface ClassRubricOptions {
  readonly out: string;
  /** If true, use the current release's test cases instead of the ones that grading was started with. */
  readonly regrade?: boolean;
  readonly logLine: (line: string) => void;
}

/** The digest of the default rubric of version 0.6.0. */
const restartsInElections = '0cd4f6a9d47b0a8a';

/** Returns the content of the journal in `out`. */
export async function gradedSoFar(out: string): Promise<ReturnType<typeof contentOf>> {
  const path = join(out, journalName);
  // If there is no journal, nothing was graded yet. Other read errors can be ignored here too, because they
  // are reported when the journal is opened for writing.
  const journal = await readSignedLines(path, await keyForJournal(path)).catch(() => undefined);
  return contentOf(journal?.lines ?? [], path);
}

/** Returns the value of `--waive` for a class that is graded by steps. Without the flag, it keeps its waivers. */
export async function classWaivers({ step, waive }: RubricChoice, out: string): Promise<string | undefined> {
  if (step === undefined || waive !== undefined) return waive;
  const last = (await gradedSoFar(out)).rubrics.at(-1);
  return waiversOf(last ?? { parts: [] }).join() || 'none';
}

/**
 * Returns the rubric, restricted to the test cases that existed when grading of these students began. The
 * journal in `out` records those test cases. Logs any test cases that the lab has gained since.
 */
export async function classRubric(
  requested: Rubric,
  { out, regrade = false, logLine }: ClassRubricOptions,
): Promise<Rubric> {
  const { rubrics } = await gradedSoFar(out);
  if (rubrics.at(-1)?.skeleton !== undefined && requested.skeleton === undefined)
    throw usage(
      `${out} was graded with the tests of a skeleton. Pass --skeleton again, or choose a new --out.`,
    );
  if (rubrics.some(({ service }) => service !== requested.service))
    throw usage(`${out} has the grades of another lab. Choose a new --out.`);
  const outline = ({ title, parts }: Rubric): string => [title, ...parts.map(({ name }) => name)].join();
  const last = rubrics.findLast((earlier) => outline(earlier) === outline(requested));
  if (
    !regrade &&
    last?.digest === restartsInElections &&
    requested.digest === (await readRubric(defaultRubric)).digest
  ) {
    logLine(
      'This class keeps the rubric with which it was first graded. Its part election restarts nodes, which can fail a node without persistence. To use the corrected plans, add --regrade.',
    );
    return last;
  }
  const rubric = (await formerBuiltIn(requested, last, logLine)) ?? requested;
  const pinned = pinRubric(rubric, rubrics);
  const added = [...leftOutBy(pinned, rubric)].map(([item, names]) => `  ${item}: ${names.join(', ')}`);
  if (regrade) {
    const none = '--regrade: no test case was added since this class was first graded.';
    logLine(added.length === 0 ? none : ['Regrading with these new test cases:', ...added].join('\n'));
    return rubric;
  }
  if (added.length > 0)
    logLine(
      [
        'The lab has new test cases since this class was first graded:',
        ...added,
        'The new test cases are not run. To grade all students with them, add --regrade.',
      ].join('\n'),
    );
  return pinned;
}

/** If `requested` is a built-in rubric and the class was graded with its predecessor, returns that predecessor. */
async function formerBuiltIn(
  requested: Rubric,
  last: Rubric | undefined,
  logLine: ClassRubricOptions['logLine'],
): Promise<Rubric | undefined> {
  if (last === undefined || last.caps !== undefined) return undefined;
  for (const builtIn of [defaultRubric, courseRubric]) {
    if ((await readRubric(builtIn)).digest !== requested.digest) continue;
    const file = predecessorOf(builtIn, last.deductions === undefined ? 'all-or-nothing' : 'deductions');
    logLine(
      `This class keeps the rubric with which it was first graded, ${file}. The current one tests more, and scores whole parts. To use it, choose another --out.`,
    );
    return readRubric(file);
  }
  return undefined;
}
